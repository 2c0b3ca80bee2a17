package dev.mainstay.features.autopilot.replacement;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.failover.ControllerReports;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.Removal;
import dev.mainstay.cluster.gate.RemovalGate;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.spares.SpareChoice;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.report.NodeReport;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.model.autopilot.AutopilotSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: the conditions for replacing nodes with spares. Every condition that is not met becomes
 * part of an {@link Outlook}, so a replacement never fails to happen without a reason.
 *
 * <pre>
 * 1. Mainstay cannot log in to the node.
 * 2. A majority of the masters has seen no sign of life for `after`. This needs no verdict.
 * 3. Nobody is working on the node, and it has no data of its own.
 * 4. For a worker: this is no mass failure. A lost master must be replaced even then.
 * 5. The daily limit of its role allows it, and a suitable spare is ready.
 * 6. All other members of etcd are healthy, or are replaced in the same action.
 * </pre>
 */
public final class Replacements {
  /** More missing nodes than this are a mass failure in a cluster of any size. */
  private static final int MOST_MISSING = 10;

  private static final String CORDON = "node.kubernetes.io/unschedulable:NoSchedule";

  private final ClusterSpec spec;
  private final Logbook logbook;
  private final Evidence seen;
  private final Instant now;
  private final AutopilotSpec.Replace limits;
  private final List<NodeSpec> missing;
  private final Set<NodeName> takenSpares = new HashSet<>();

  /** Whether a run holds the cluster lock. A spare that it is working on does not look ready. */
  private boolean isBusy;

  private Replacements(ClusterSpec spec, Logbook logbook, Evidence seen, Instant now) {
    this.spec = spec;
    this.logbook = logbook;
    this.seen = seen;
    this.now = now;
    this.limits = spec.get(AutopilotKeys.AUTOPILOT).replace().orElse(AutopilotSpec.Replace.DEFAULT);
    this.missing =
        spec.nodes().stream()
            .filter(node -> seen.presence().missing().contains(node.name()))
            .toList();
  }

  /**
   * The outlook of each missing node, masters first. Only a replacement that is almost due is
   * planned, so the texts change rarely.
   *
   * @param spec the applied configuration with the logbook's pending changes
   */
  public static List<Outlook> due(ClusterSpec spec, Logbook logbook, Evidence seen, Instant now)
      throws InterruptedException {
    Replacements replacements = new Replacements(spec, logbook, seen, now);
    return replacements.assess(replacements.limits.lead());
  }

  /** The same for a person. It checks all conditions, however early it is. */
  public static List<Problem> explain(
      ClusterSpec spec, LogbookStore.Reading reading, Evidence seen, Instant now)
      throws InterruptedException {
    Logbook logbook = reading.logbook();
    boolean isPaused = reading.pause().paused();
    boolean isHeld = isPaused || logbook.halt() == Logbook.Halt.ALL;
    Replacements replacements = new Replacements(spec, logbook, seen, now);
    replacements.isBusy = reading.isLocked() && !isHeld;
    return replacements.assess(ChronoUnit.FOREVER.getDuration()).stream()
        .map(outlook ->
            isHeld && outlook instanceof Outlook.Planned
                ? new Outlook.Blocked(
                    outlook.node(),
                    isPaused ? "autopilot is paused" : "autopilot has stopped",
                    Message.of("Run %s.", mainstay("autopilot resume")))
                : outlook)
        .map(Outlook::problem)
        .toList();
  }

  /** The next action among {@code outlooks}: all planned masters, or else one worker. */
  public static List<Change> choose(List<Outlook> outlooks) {
    List<Change> changes = new ArrayList<>();
    for (Outlook outlook : outlooks) {
      if (outlook instanceof Outlook.Planned(NodeSpec node, _, Optional<NodeName> spare)
          && (node.isMaster() || changes.isEmpty())) {
        if (spare.isEmpty()) {
          return List.of(new Change(Change.Kind.CREATE, node.name().value(), "", ""));
        }
        changes.add(Change.replace(node, spare.get()));
      }
    }
    return changes;
  }

  /** How long it takes at least until all {@code nodes} have been absent for long enough. */
  public static Duration untilAllAreDue(
      ClusterSpec spec, List<NodeSpec> nodes, ControllerReports reports) {
    Duration after = spec.get(AutopilotKeys.AUTOPILOT).replace().orElseThrow().after();
    return nodes.stream()
        .map(
            node -> reports.untilAbsentFor(after, node.name(), spec.masters().size()).orElse(after))
        .reduce(Duration.ZERO, (one, other) -> one.compareTo(other) > 0 ? one : other);
  }

  private List<Outlook> assess(Duration horizon) throws InterruptedException {
    List<Outlook> outlooks = new ArrayList<>();
    for (NodeSpec node : Stream.concat(spec.masters().stream(), spec.workers().stream()).toList()) {
      if (spec.get(AutopilotKeys.AUTOPILOT).replace().isPresent()) {
        assess(node, horizon).ifPresent(outlooks::add);
      } else if (missing.contains(node)) {
        outlooks.add(blocked(node, "`autopilot.replace` is not set"));
      }
    }
    // If one master cannot be replaced, its member keeps all others from being replaced.
    Set<NodeName> planned =
        outlooks.stream()
            .filter(outlook -> outlook instanceof Outlook.Planned)
            .map(outlook -> outlook.node().name())
            .collect(Collectors.toSet());
    if (planned.isEmpty()) {
      return outlooks;
    }
    ClusterApi api = seen.api().orElseThrow();
    outlooks.replaceAll(outlook ->
        planned.contains(outlook.node().name())
            ? otherMember(api, outlook.node().isMaster() ? planned : Set.of())
                .<Outlook>map(why -> blocked(outlook.node(), why))
                .orElse(outlook)
            : outlook);
    return outlooks;
  }

  /** Empty if the node is not missing in any way. */
  private Optional<Outlook> assess(NodeSpec node, Duration horizon) throws InterruptedException {
    Optional<Duration> remaining =
        seen.reports().untilAbsentFor(limits.after(), node.name(), spec.masters().size());
    if (!missing.contains(node)) {
      String why =
          seen.presence().present().containsKey(node.name())
              ? "its machine responds to SSH, although its kubelet does not renew its Lease"
              : "its machine may be running: the login fails, but something responds";
      // A machine that has just booted responds to SSH before its kubelet starts.
      return remaining
          .filter(time -> time.compareTo(limits.lead()) <= 0 || !horizon.equals(limits.lead()))
          .map(_ ->
              new Outlook.Blocked(
                  node,
                  why,
                  Message.of(
                      "Run %s to find the cause, and repair the node. Or power the machine off, so"
                          + " that autopilot replaces it.",
                      mainstay("status"))));
    }
    if (!spec.isReplaceable(node)) {
      return Optional.of(blocked(node, "it has `replace: false`"));
    }
    if (remaining.isEmpty()) {
      return Optional.of(withoutEvidence(node));
    }
    if (remaining.get().compareTo(horizon) > 0) {
      return Optional.of(new Outlook.Waiting(node, limits.after()));
    }
    try {
      Optional<Outlook> obstacle = obstacle(node);
      return obstacle.isPresent() ? obstacle : Optional.of(withSpare(node, remaining.get()));
    } catch (Failure unknown) {
      return Optional.of(
          new Outlook.Blocked(node, "a check has failed: " + unknown.what(), unknown.remedy()));
    }
  }

  private Outlook withoutEvidence(NodeSpec node) throws InterruptedException {
    int reporting = seen.reports().size();
    if (reporting < Math.max(2, Quorum.of(spec.masters().size()))) {
      return new Outlook.Blocked(
          node,
          "only %d of %d masters have a running node controller"
              .formatted(reporting, spec.masters().size()),
          Message.of(
              "Replacement needs three masters and `failover.fast`. Run %s to check the masters.",
              mainstay("status")));
    }
    return new Outlook.Blocked(
        node,
        "only Mainstay cannot reach it: a majority of the masters does not miss it",
        Message.from("Check its SSH server, and the network between it and the control machine."));
  }

  private Optional<Outlook> obstacle(NodeSpec node) throws InterruptedException {
    if (!node.isMaster() && missing.size() > Math.clamp(spec.nodes().size() / 3, 1, MOST_MISSING)) {
      return Optional.of(
          blocked(
              node,
              "%d nodes are missing, which looks like a failure of the network or the power"
                  .formatted(missing.size())));
    }
    ClusterApi api = seen.api().filter(found -> new Quorum(found.members()).isThere()).orElse(null);
    if (api == null) {
      return Optional.of(
          new Outlook.Blocked(
              node,
              "etcd has no quorum, or could not be queried",
              Message.of("Run %s to find the cause.", mainstay("status"))));
    }
    String name = spec.kubernetesName(node).value();
    if (api.node(spec.kubernetesName(node)).filter(Replacements::isCordonedByOthers).isPresent()) {
      return Optional.of(
          new Outlook.Blocked(
              node,
              "it is cordoned, so a person may be working on it",
              Message.of(
                  "Bring the node back. To let autopilot replace it, run `kubectl uncordon %s`.",
                  name)));
    }
    if (api.members().stream().anyMatch(member -> member.name().equals(name) && member.healthy())) {
      return Optional.of(blocked(node, "its etcd member responds"));
    }
    if (!node.isMaster() && isZoneDown(api, node)) {
      return Optional.of(blocked(node, "its whole zone is unreachable"));
    }
    if (!node.isMaster()
        && seen.reports().about(node.name()).stream()
            .anyMatch(report -> report.contact() == NodeReport.Contact.KUBELET)
        && !seen.hasLostAddress(node)) {
      return Optional.of(
          blocked(node, "its kubelet accepts connections, so its pods may be running"));
    }
    // A spare that was lost before it has joined continues a replacement that is already counted.
    boolean isLostSpare =
        api.node(spec.kubernetesName(node)).isEmpty()
            && Change.adds(logbook.pending(), node.name().value());
    if (!isLostSpare
        && replacedToday(node.role())
            >= (node.isMaster() ? limits.mastersPerDay() : limits.perDay())) {
      return Optional.of(
          blocked(
              node,
              "the limit `autopilot.replace.%s` is reached for the last 24 hours"
                  .formatted(node.isMaster() ? "mastersPerDay" : "perDay")));
    }
    List<String> data = seen.localData(node);
    // The action checks the inventory of the servers when it starts.
    List<Loss> losses = data.stream().map(what -> Loss.ofNode(node.name(), "data", what)).toList();
    return RemovalGate.ofAutopilot(false)
            .allows(new Removal(node.name(), Removal.Cause.DEAD, false, losses))
        ? Optional.empty()
        : Optional.of(blocked(node, "it has local data: " + String.join(", ", data)));
  }

  private Outlook withSpare(NodeSpec node, Duration remaining) throws InterruptedException {
    if (isBusy && !spec.spares().isEmpty()) {
      return new Outlook.Busy(node);
    }
    Optional<NodeGroup> group = NodeGroups.groupOf(spec, node.name());
    // A new server gets its artifacts during the replacement.
    List<NodeName> ready =
        (group.isPresent()
                ? spec.spares().stream().map(NodeSpec::name).filter(group.get()::has)
                : seen.readySpares().stream())
            .filter(spare -> !takenSpares.contains(spare))
            .toList();
    if (group.isPresent() && ready.isEmpty()) {
      return new Outlook.Planned(node, remaining, Optional.empty());
    }
    Optional<NodeName> spare = SpareChoice.of(spec, node, ready);
    if (group.isPresent() && spare.filter(seen.presence().missing()::contains).isPresent()) {
      return blocked(node, "its new server " + spare.get() + " does not respond either");
    }
    spare.ifPresent(takenSpares::add);
    return spare
        .<Outlook>map(name -> new Outlook.Planned(node, remaining, Optional.of(name)))
        .orElseGet(() ->
            blocked(
                node,
                ready.isEmpty()
                    ? "no spare is ready"
                    : "no ready spare is meant for its role and its pool"));
  }

  /** Mainstay's own drain does not count, unless the node was already cordoned before it. */
  private static boolean isCordonedByOthers(ClusterApi.KubeNode node) {
    return node.marks().taints().orElse(List.of()).contains(CORDON)
        && (!node.drained()
            || "cordoned".equals(node.marks().annotations().get(ClusterApi.KubeNode.LEAVING)));
  }

  /** A zone with a single node cannot be told from that node. */
  private boolean isZoneDown(ClusterApi api, NodeSpec node) {
    Function<NodeSpec, Optional<String>> zone =
        one ->
            api.node(spec.kubernetesName(one)).map(found -> found.marks().labels().get(Node.ZONE));
    Optional<String> own = zone.apply(node).filter(label -> !label.isEmpty());
    List<NodeSpec> members =
        own.isEmpty()
            ? List.of()
            : spec.nodes().stream().filter(other -> zone.apply(other).equals(own)).toList();
    return members.size() > 1 && missing.containsAll(members);
  }

  /**
   * kubeadm adds no member while another one is unhealthy. An unfinished replacement handles its
   * own members.
   */
  private Optional<String> otherMember(ClusterApi api, Set<NodeName> leaving) {
    Set<String> handled = new HashSet<>();
    leaving.forEach(name -> handled.add(name.value()));
    logbook.pending().stream()
        .filter(change -> change.kind() == Change.Kind.REPLACE)
        .forEach(change -> handled.add(change.node()));
    return api.members().stream()
        .filter(member -> !member.healthy() && !member.learner())
        .filter(member ->
            spec.nodeNameOf(member.name()).filter(name -> handled.contains(name.value())).isEmpty())
        .map(member ->
            "the etcd member " + member.name() + " is also unhealthy, and cannot be replaced yet")
        .findFirst()
        .or(() ->
            api.members().stream()
                .filter(member -> member.learner() && logbook.pending().isEmpty())
                .map(member -> "the etcd member " + member.name() + " is still joining")
                .findFirst());
  }

  /** A replacement whose spare has left the cluster counts for both roles. */
  private long replacedToday(Role role) {
    List<Change> changes = logbook.replacementsSince(now.minus(Duration.ofDays(1)));
    return changes.stream()
        .filter(change -> roleOf(change.to(), changes).map(role::equals).orElse(true))
        .count();
  }

  private Optional<Role> roleOf(String spare, List<Change> later) {
    String name = spare;
    for (Change change : later) {
      name = change.node().equals(name) ? change.to() : name;
    }
    return spec.node(new NodeName(name)).map(NodeSpec::role);
  }

  private Outlook blocked(NodeSpec node, String why) {
    return new Outlook.Blocked(
        node,
        why,
        Message.of(
            NodeGroups.isInGroup(spec, node.name())
                ? "Bring the node back, or run %s."
                : "Bring the node back. Or give it the address of a new machine in the cluster"
                    + " file, and run %s.",
            mainstay("apply --replace " + node.name())));
  }
}
