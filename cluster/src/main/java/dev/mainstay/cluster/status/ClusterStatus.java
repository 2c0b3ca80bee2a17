package dev.mainstay.cluster.status;

import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.upkeep.RenewalRun;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Worded;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The health of a cluster.
 *
 * @param addresses the API addresses that the cluster file specifies
 */
public record ClusterStatus(
    ClusterSpec spec,
    State state,
    Etcd etcd,
    List<NodeStatus> nodes,
    List<Problem> problems,
    List<ApiAddress> addresses,
    List<SpareStatus> spares,
    Causes causes) {
  public ClusterStatus {
    spares = List.copyOf(spares);
    addresses = List.copyOf(addresses);
    nodes = List.copyOf(nodes);
    problems = List.copyOf(problems);
  }

  ClusterStatus with(List<StatusProbe.Findings> findings) {
    List<ApiAddress> probed =
        findings.stream()
            .flatMap(part -> part.endpoints().stream())
            .map(one -> new ApiAddress(one.key(), one.url(), one.responds(), one.holders()))
            .toList();
    List<SpareStatus> inspected =
        findings.stream()
            .flatMap(part -> part.spares().stream())
            .map(one ->
                new SpareStatus(
                    one.spec().name().value(), one.spec().address().value(), one.state()))
            .toList();
    return new ClusterStatus(spec, state, etcd, nodes, problems, probed, inspected, causes);
  }

  /**
   * One spare.
   *
   * @param state {@code ready}, {@code unprepared}, {@code unfit}, {@code in-use} or {@code
   *     unreachable}
   */
  public record SpareStatus(String name, String address, String state) {}

  /**
   * An API address for people.
   *
   * @param key its key in the cluster file
   * @param responds whether an API server of this cluster responded there to the control machine
   * @param holders the masters that hold the address, if it moves between them
   */
  public record ApiAddress(String key, String url, boolean responds, List<String> holders) {
    public ApiAddress {
      holders = List.copyOf(holders);
    }
  }

  /** The versions that nodes run, as a phrase; that of the file where none says. */
  public String versions() {
    return nodes.stream()
        .flatMap(node -> KubernetesVersion.parse(node.kubelet()).stream())
        .distinct()
        .sorted()
        .map(KubernetesVersion::tag)
        .reduce((older, newer) -> older + " and " + newer)
        .orElse(spec.kubernetes().tag());
  }

  /**
   * Whether it is healthy, or is degraded only by errors that {@linkplain
   * ErrorCode#concernsOnlyWorkloads concern only workloads}.
   */
  public boolean isHealthyExceptForWorkloads() {
    List<Problem> errors = problems.stream().filter(Problem::isError).toList();
    return state == State.HEALTHY
        || (state == State.DEGRADED
            && !errors.isEmpty()
            && errors.stream().allMatch(error -> error.code().concernsOnlyWorkloads())
            && problems.stream()
                .noneMatch(problem -> problem.code() == StatusError.PROXY_HEALTH_CHECK_BLOCKED));
  }

  /** Whether no host accepts a login, as opposed to hosts that are only slow. */
  public boolean isUnreachable() {
    return etcd.members() == 0
        && nodes.stream().noneMatch(NodeStatus::reachable)
        && problems.stream().map(Problem::code).noneMatch(StatusError::isInconclusive);
  }

  /** The overall health. */
  public enum State implements Worded {
    HEALTHY,
    DEGRADED,
    DOWN,
    /** The API could not be queried, and nothing shows that it is down. */
    UNKNOWN
  }

  /**
   * The health of etcd. It has no members if etcd could not be queried.
   *
   * @param leader the leader's short name; empty without one
   * @param canLose how many more voting members, whichever they are, can fail without a loss of
   *     quorum
   */
  public record Etcd(int members, int healthy, String leader, int canLose) {
    /** In a line. */
    public String text() {
      return members == 0
          ? "unknown"
          : "%d of %d members healthy, %s, can lose %d"
              .formatted(
                  healthy,
                  members,
                  leader.isEmpty() ? "no leader" : leader + " is the leader",
                  canLose);
    }
  }

  /**
   * One node.
   *
   * @param kubelet its version, such as {@code v1.36.3}; empty if the host is not a node
   * @param hostsBlock {@code current}, {@code old}, {@code missing} or {@code unknown}
   * @param earliestExpiry the earliest expiry of its certificates, excluding CAs
   * @param renewal the last run of automatic renewal; empty if there was none since the node booted
   */
  public record NodeStatus(
      String name,
      String role,
      String address,
      boolean reachable,
      boolean ready,
      String kubelet,
      boolean proxyActive,
      List<BackendStatus> backends,
      String hostsBlock,
      Optional<Instant> earliestExpiry,
      Optional<RenewalRun> renewal) {

    public NodeStatus {
      backends = List.copyOf(backends);
    }
  }

  /** A local proxy's view of one backend. */
  public record BackendStatus(String name, boolean up) {}
}
