package dev.mainstay.cluster.observe;

import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Node.Taint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The fields that an observation reads from a Kubernetes object or list. The kinds share these
 * records, and a field that a kind does not have is empty.
 */
record ApiJson(
    String kind,
    Metadata metadata,
    Spec spec,
    Status status,
    Map<String, String> data,
    List<Endpoint> endpoints,
    Optional<List<ApiJson>> items) {

  record Spec(
      List<Taint> taints,
      boolean unschedulable,
      List<String> podCIDRs,
      String providerID,
      Optional<Integer> replicas,
      Optional<ApiJson> template,
      String nodeName,
      Map<String, String> nodeSelector,
      Map<String, Object> affinity,
      List<Container> containers) {}

  record Status(
      List<Condition> conditions,
      List<NodeAddress> addresses,
      NodeInfo nodeInfo,
      int desiredNumberScheduled,
      int numberReady,
      int readyReplicas) {}

  record Container(String name, Resources resources) {}

  record Resources(Map<String, String> requests, Map<String, String> limits) {}

  record NodeAddress(String type, String address) {}

  record NodeInfo(String kubeletVersion, String machineID) {}

  record Endpoint(List<String> addresses) {}

  String name() {
    return metadata.name();
  }

  String label(String key) {
    return metadata.labels().getOrDefault(key, "");
  }

  String annotation(String key) {
    return metadata.annotations().getOrDefault(key, "");
  }

  /** The items of a list. */
  Stream<ApiJson> stream() {
    return items.orElse(List.of()).stream();
  }

  /** Whether a Node or a Pod is Ready. */
  boolean isReady() {
    return Condition.isReady(status.conditions());
  }
}
