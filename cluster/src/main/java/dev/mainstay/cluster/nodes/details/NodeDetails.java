package dev.mainstay.cluster.nodes.details;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One node, as the API and its host see it. An empty optional value is unknown. The REST API
 * returns this record.
 *
 * @param errors why parts are unknown
 */
public record NodeDetails(
    Optional<NodeObject> kubernetes,
    Optional<HostUsage> host,
    Optional<List<NodePod>> pods,
    List<String> errors) {
  /** The Node in the API. {@code allocatable} has Kubernetes quantities by resource. */
  public record NodeObject(
      List<NodeCondition> conditions,
      boolean isCordoned,
      List<String> taints,
      Map<String, String> allocatable) {}

  /** A condition of the Node. */
  public record NodeCondition(
      String type, String status, String message, Optional<Instant> since) {}

  /** {@code load} is the average of five minutes. */
  public record HostUsage(
      String kernel, long uptimeSeconds, long cpus, double load, Space memory, List<Space> disks) {}

  /** The memory, or the file system that is mounted at {@code name}. */
  public record Space(String name, long usedBytes, long totalBytes) {}

  /**
   * A pod that the API or containerd knows.
   *
   * @param status from the API, where it is outdated if the kubelet cannot report
   * @param runningContainers from containerd
   */
  public record NodePod(
      String namespace,
      String name,
      Optional<String> status,
      Optional<Long> runningContainers,
      long restarts) {}
}
