package dev.mainstay.controller.http;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.Event;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.api.Lease;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.NodeApi;
import dev.mainstay.controller.http.Transport.Request;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Translates the operations on a node into requests. */
public sealed class HttpNodeApi implements NodeApi permits HttpKubernetes {
  public static final String LEASES =
      "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";

  static final String NODES = "/api/v1/nodes";

  static final String MERGE = "merge-patch+json";

  static final String STRATEGIC = "strategic-merge-patch+json";

  /** Carries the requests to an API server. */
  public interface Sender {
    /** Returns the body of a successful response, or throws {@link ApiException}. */
    byte[] send(Request request);
  }

  private final Sender sender;

  public HttpNodeApi(Sender sender) {
    this.sender = sender;
  }

  @Override
  public Optional<Lease> lease(String node) {
    return find("read a Lease", LEASES + "/" + node, Lease.class);
  }

  @Override
  public Lease change(Lease lease, Map<String, String> labels, Map<String, String> annotations) {
    Map<String, Object> metadata =
        Map.of(
            "resourceVersion", lease.metadata().resourceVersion(),
            "labels", removingEmpty(labels),
            "annotations", removingEmpty(annotations));
    return GoJson.read(
        sender.send(
            patch(
                "change a Lease",
                LEASES + "/" + lease.metadata().name(),
                MERGE,
                Map.of("metadata", metadata))),
        Lease.class);
  }

  @Override
  public Optional<Node> node(String node) {
    return find("read a Node", NODES + "/" + node, Node.class);
  }

  @Override
  public void setTaints(Node node, List<Node.Taint> taints) {
    sender.send(
        patch(
            "change the taints of a Node",
            NODES + "/" + node.metadata().name(),
            MERGE,
            Map.of(
                "metadata", Map.of("resourceVersion", node.metadata().resourceVersion()),
                "spec", Map.of("taints", taints))));
  }

  @Override
  public void setCondition(Node node, Condition condition) {
    String path = NODES + "/" + node.metadata().name() + "/status";
    sender.send(
        patch(
            "change the status of a Node",
            path,
            STRATEGIC,
            status(node.metadata().uid(), condition)));
  }

  @Override
  public void create(Event event) {
    String time = event.at().truncatedTo(ChronoUnit.SECONDS).toString();
    Map<String, Object> body =
        Map.of(
            "metadata", Map.of("name", event.name()),
            "involvedObject", Map.of("kind", "Node", "name", event.node(), "uid", event.node()),
            "type", event.type(),
            "reason", event.reason(),
            "message", event.message(),
            "source", Map.of("component", "mainstay-failover"),
            "count", 1,
            "firstTimestamp", time,
            "lastTimestamp", time);
    ignoring(
        Set.of(ApiException.CONFLICT),
        new Request(
            "create an Event",
            "POST",
            "/api/v1/namespaces/default/events",
            "json",
            Json.write(body)));
  }

  static Map<String, Object> status(String uid, Condition condition) {
    return Map.of(
        "metadata", Map.of("uid", uid), "status", Map.of("conditions", List.of(condition)));
  }

  static Request patch(String what, String path, String mediaType, Object body) {
    return new Request(what, "PATCH", path, mediaType, Json.write(body));
  }

  static Map<String, @Nullable String> removingEmpty(Map<String, String> values) {
    Map<String, @Nullable String> patch = new TreeMap<>();
    values.forEach((key, value) -> patch.put(key, value.isEmpty() ? null : value));
    return patch;
  }

  <T> Optional<T> find(String what, String path, Class<T> type) {
    return ignoring(Set.of(ApiException.NOT_FOUND), Request.get(what, path))
        .map(body -> GoJson.read(body, type));
  }

  Optional<byte[]> ignoring(Set<Integer> statuses, Request request) {
    try {
      return Optional.of(sender.send(request));
    } catch (ApiException failed) {
      if (statuses.contains(failed.status())) {
        return Optional.empty();
      }
      throw failed;
    }
  }
}
