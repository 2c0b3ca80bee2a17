package dev.mainstay.cli.text;

import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.upkeep.RenewalRun;
import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.Role;
import dev.mainstay.operations.StatusOperation;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The report of {@code status}. */
public final class StatusText {
  private static final int MAX_NODES_LISTED = 50;

  private StatusText() {}

  /** The report; a summary for a large cluster, unless {@code everyNode} is set. */
  public static Message of(ClusterStatus status, Clock clock, boolean everyNode) {
    StringBuilder text = new StringBuilder();
    ClusterSpec spec = status.spec();
    List<KubernetesVersion> newer = StatusOperation.upgrades(spec);
    text.append(
        "%s %s   Kubernetes %s%s\nendpoint: https://%s\n"
            .formatted(
                spec.name(),
                status.isUnreachable()
                    ? "cannot be reached from this machine"
                    : status.state() == ClusterStatus.State.UNKNOWN
                        ? "is in an unknown state"
                        : "is " + status.state().word(),
                status.versions(),
                newer.isEmpty() ? "" : " (" + newer.getLast() + " is available)",
                spec.endpoint()));
    status.addresses().forEach(address -> text.append(line(address)));
    text.append("etcd: ").append(status.etcd().text()).append('\n');
    text.append("certificate renewal: ").append(renewal(status)).append("\n\n");
    Map<String, String> pools = spec.poolsByNode();
    Function<ClusterStatus.NodeStatus, String> poolOf =
        node -> pools.getOrDefault(node.name(), "-");
    Table table =
        new Table(
            cells(
                pools,
                "POOL",
                "NODE",
                "ROLE",
                "ADDRESS",
                "STATE",
                "KUBELET",
                "PROXY",
                "HOSTS",
                "CERTIFICATES"));
    boolean isSummary = !everyNode && status.nodes().size() > MAX_NODES_LISTED;
    Map<Object, List<ClusterStatus.NodeStatus>> rows = new LinkedHashMap<>();
    Comparator<ClusterStatus.NodeStatus> mastersFirst =
        Comparator.comparing(node -> !node.role().equals(Role.MASTER.word()));
    for (ClusterStatus.NodeStatus node :
        status.nodes().stream().sorted(mastersFirst.thenComparing(poolOf)).toList()) {
      Object row =
          isSummary && !node.role().equals(Role.MASTER.word())
              ? List.of(
                  poolOf.apply(node), state(node), node.kubelet(), proxy(node), node.hostsBlock())
              : node.name();
      rows.computeIfAbsent(row, _ -> new ArrayList<>()).add(node);
    }
    rows.values()
        .forEach(
            nodes -> table.row(cells(pools, poolOf.apply(nodes.getFirst()), row(nodes, clock))));
    text.append(table);
    if (rows.size() < status.nodes().size()) {
      text.append(
          "A row named NAME+N stands for the worker NAME and N other workers in the same state.\n");
    }
    if (!status.spares().isEmpty()) {
      Table spares = new Table("SPARE", "ADDRESS", "STATE");
      status.spares().forEach(spare -> spares.row(spare.name(), spare.address(), spare.state()));
      text.append('\n').append(spares);
    }
    CauseText causes = new CauseText(status, clock.instant(), everyNode);
    Message report =
        Message.join("\n\n", List.of(text.toString().stripTrailing(), causes.report()));
    return isSummary || causes.isSummary()
        ? Message.of(
            "%s\n\nThis is a summary. Add -v or -o json to list every node and problem.", report)
        : report;
  }

  private static String line(ClusterStatus.ApiAddress address) {
    return "%s: %s %s%s\n"
        .formatted(
            address.key(),
            address.url(),
            address.responds() ? "responds" : "does not respond to this machine",
            address.holders().isEmpty()
                ? ""
                : ", held by " + String.join(" and ", address.holders()));
  }

  /** The node with the worst result stands for all. Among equals, it is the one that ran first. */
  private static String renewal(ClusterStatus status) {
    CertificateSpec.Renewal mode = status.spec().certificates().renewal();
    return mode.word()
        + status.nodes().stream()
            .flatMap(node -> node.renewal().stream())
            .max(Comparator.comparing(RenewalRun::result).thenComparing(RenewalRun::age))
            .map(run ->
                ", last ran %s ago, result %s"
                    .formatted(GoDuration.text(run.age()), run.result().word()))
            .orElse(mode == CertificateSpec.Renewal.AUTOMATIC ? ", no run reported" : "");
  }

  /** Adds the cell for the pool after the node's name, if any node has a pool. */
  private static String[] cells(Map<String, String> pools, String pool, String... others) {
    List<String> cells = new ArrayList<>(List.of(others));
    if (!pools.isEmpty()) {
      cells.add(1, pool);
    }
    return cells.toArray(String[]::new);
  }

  /** One row for nodes that are in the same state, with the earliest expiry among them. */
  private static String[] row(List<ClusterStatus.NodeStatus> nodes, Clock clock) {
    ClusterStatus.NodeStatus node = nodes.getFirst();
    boolean isOne = nodes.size() == 1;
    return new String[] {
      isOne ? node.name() : node.name() + "+" + (nodes.size() - 1),
      node.role(),
      isOne ? node.address() : "-",
      state(node),
      node.kubelet().isEmpty() ? "-" : node.kubelet(),
      proxy(node),
      node.hostsBlock(),
      certificates(
          nodes.stream().flatMap(one -> one.earliestExpiry().stream()).min(Instant::compareTo),
          clock)
    };
  }

  static String state(ClusterStatus.NodeStatus node) {
    return !node.reachable()
        ? "no ssh"
        : node.ready() ? "ready" : node.kubelet().isEmpty() ? "unknown" : "not ready";
  }

  private static String proxy(ClusterStatus.NodeStatus node) {
    if (!node.reachable()) {
      return "-";
    }
    if (!node.proxyActive()) {
      return "stopped";
    }
    long up = node.backends().stream().filter(ClusterStatus.BackendStatus::up).count();
    return node.backends().size() == 1 && node.backends().getFirst().name().equals(node.name())
        ? up == 1 ? "itself" : "itself down"
        : up + " of " + node.backends().size() + " up";
  }

  private static String certificates(Optional<Instant> expiry, Clock clock) {
    return expiry.map(end -> Duration.between(clock.instant(), end).toDays() + " days").orElse("-");
  }
}
