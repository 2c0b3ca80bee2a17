package dev.mainstay.cluster.failover;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.controller.fencing.Budget;
import dev.mainstay.controller.report.Fencing;
import dev.mainstay.controller.report.NodeReport;
import dev.mainstay.controller.verdict.State;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Says what the masters have done about each missing node, what they will do, and what they will
 * not.
 */
record Verdicts(ClusterSpec spec, FailoverRecords records, ControllerReports reports) {
  private static final String FENCED = "node.kubernetes.io/out-of-service=mainstay:NoExecute";

  static Stream<ClusterApi.KubeNode> tainted(ClusterFacts facts) {
    return facts.api().stream()
        .flatMap(api -> api.nodes().stream())
        .filter(ClusterApi.KubeNode::isDeclaredDead);
  }

  static boolean isFenced(ClusterApi.KubeNode node) {
    return node.marks().taints().orElse(List.of()).contains(FENCED);
  }

  /** {@code unreachable} has the nodes that Mainstay cannot reach. */
  List<Problem> problems(Set<NodeName> unreachable) {
    List<Problem> problems = new ArrayList<>();
    records
        .states()
        .forEach((node, state) -> {
          ofState(node, state).ifPresent(problems::add);
          withheld(node, state).ifPresent(problems::add);
        });
    new TreeSet<>(unreachable)
        .stream()
            .filter(node -> !records.states().getOrDefault(node, State.NONE).isVerdict())
            .forEach(node -> ignored(node).ifPresent(problems::add));
    records
        .budget()
        .filter(_ -> failover().fences())
        .ifPresent(budget -> problems.addAll(ofBudget(budget)));
    return problems;
  }

  private FailoverSpec failover() {
    return spec.get(FailoverKeys.FAILOVER);
  }

  private Optional<Problem> ofState(NodeName name, State state) {
    String node = name.value();
    return switch (state) {
      case NONE -> Optional.empty();
      case RETURNED ->
          Optional.of(
              Problem.warning(
                  FailoverError.NODE_RETURNED,
                  node,
                  "was declared dead, and has returned in the last 10 minutes",
                  "If you did not expect that, check the node's power and network. If it is a"
                      + " virtual machine that pauses, increase `failover.deadAfter`."));
      case FENCED ->
          Optional.of(
              Problem.error(
                  FailoverError.NODE_FENCED,
                  node,
                  "is fenced, so its stateful pods can run on other nodes",
                  failover().isFast()
                      ? Message.from(
                          "Power the machine on when it is repaired. The masters then remove its"
                              + " taints.")
                      : Message.of(
                          "Power the machine on when it is repaired, then run %s.",
                          mainstay("apply"))));
      case FENCE_FAILED ->
          Optional.of(
              Problem.error(
                  FailoverError.FENCING_FAILED,
                  node,
                  "is dead, and fencing has failed, so its stateful pods cannot move",
                  Message.of(
                      "Read /var/lib/mainstay/log/fence.log on the masters. Or power the machine"
                          + " off yourself, then run %s.",
                      mainstay("fence " + node))));
      case DEAD, SHUTDOWN ->
          Optional.of(
              Problem.error(
                  FailoverError.NODE_DECLARED_DEAD,
                  node,
                  (state == State.SHUTDOWN ? "has shut down" : "is dead")
                      + " according to a majority of the masters"
                      + outlook(name),
                  Message.of(
                      "Bring the node back. To move its stateful pods instead, power the machine"
                          + " off, then run %s.",
                      mainstay("fence " + node))));
    };
  }

  /** The reports of the masters that act on the verdict. */
  private List<NodeReport> acting(NodeName node) {
    return reports.about(node).stream()
        .filter(report ->
            report.contact() == NodeReport.Contact.SUSPECTED
                && !report.progress().state().isEmpty())
        .toList();
  }

  private String outlook(NodeName node) {
    List<NodeReport.Progress> all = reports.about(node).stream().map(NodeReport::progress).toList();
    List<NodeReport> acting = acting(node);
    boolean hasLeft = all.stream().anyMatch(NodeReport.Progress::hasLeftServices);
    String services =
        hasLeft
            ? ", so its pods have left their Services"
            : acting.isEmpty() ? "" : ", but its pods have not left their Services yet";
    if (all.stream().anyMatch(progress -> progress.eviction() == NodeReport.Eviction.DONE)) {
      return services
          + "; its stateless pods were evicted if another node can run them"
          + fencing(node, "next");
    }
    if (acting.size() < Quorum.of(spec.masters().size())) {
      return services + "; Kubernetes evicts its pods after five minutes";
    }
    if (all.stream().anyMatch(progress -> progress.eviction() == NodeReport.Eviction.OVER_BUDGET)) {
      return services
          + "; too many nodes are unreachable, so Kubernetes evicts its pods after five minutes"
          + fencing(node, "next");
    }
    long seconds = failover().evictAfter().toSeconds() - acting.getFirst().silentSeconds();
    return services
        + "; its stateless pods will be evicted "
        + (seconds > 0 ? "in " + seconds + " s" : "shortly")
        + fencing(node, "then");
  }

  private String fencing(NodeName node, String when) {
    return result(node)
        .filter(result -> result != Fencing.NO_SCRIPT && !result.isWithheld())
        .map(result ->
            result == Fencing.WAITING
                ? "; it will be fenced " + when + " if it has stateful pods"
                : "; it is not fenced, because " + result.reason())
        .orElse("");
  }

  /** The masters may differ for a moment. Any result says more than that a master is waiting. */
  private Optional<Fencing> result(NodeName node) {
    return acting(node).stream()
        .map(report -> report.progress().fencing())
        .max(Comparator.naturalOrder());
  }

  private Optional<Problem> withheld(NodeName node, State state) {
    return result(node)
        .filter(result -> result.isWithheld() && state == State.DEAD)
        .map(result ->
            Problem.warning(
                FailoverError.FENCING_WITHHELD,
                node.value(),
                "is not fenced, because " + result.reason() + "; its stateful pods cannot move",
                Message.of(
                    "Bring the node back. Or power the machine off yourself, then run %s.",
                    mainstay("fence " + node))));
  }

  /** Empty if every master hears the node. */
  private Optional<Problem> ignored(NodeName node) {
    List<NodeReport.Contact> contacts =
        reports.about(node).stream()
            .map(NodeReport::contact)
            .filter(NodeReport.Contact::isSilent)
            .toList();
    if (contacts.isEmpty()) {
      return Optional.empty();
    }
    String why;
    if (contacts.contains(NodeReport.Contact.MASS_FAILURE)) {
      why = "it has failed together with many other nodes";
    } else if (contacts.contains(NodeReport.Contact.NEVER_HEARD)) {
      why = "it may be booting: a master has not heard it since its own start";
    } else if (contacts.size() < Math.max(2, Quorum.of(spec.masters().size()))) {
      why =
          "only %d of %d masters report it as unreachable"
              .formatted(contacts.size(), spec.masters().size());
    } else {
      why = "the vote has not finished, or its Lease was deleted";
    }
    return Optional.of(
        Problem.warning(
            FailoverError.NODE_WITHOUT_VERDICT,
            node.value(),
            "is not declared dead, because "
                + why
                + "; Kubernetes evicts its pods after five minutes without a renewal of its Lease",
            Message.of(
                "Bring the node back. To move its stateful pods instead, power the machine off,"
                    + " then run %s.",
                mainstay("fence " + node))));
  }

  private List<Problem> ofBudget(Budget budget) {
    List<Problem> problems = new ArrayList<>();
    budget
        .pausedBy()
        .ifPresent(by ->
            problems.add(
                Problem.warning(
                    FailoverError.FENCING_PAUSED,
                    "failover.fence",
                    "was paused by " + by + ", so no node is powered off",
                    Message.of("Run %s to end the pause.", mainstay("fence --resume")))));
    Set<String> nodes = budget.nodes().keySet();
    if (nodes.size() >= failover().fence().orElseThrow().maxNodes()) {
      problems.add(
          Problem.warning(
              FailoverError.FENCING_LIMIT_REACHED,
              "failover.fence",
              "powers off no other node, because the fence script has run for "
                  + String.join(", ", nodes),
              Message.of(
                  "Bring that node back. Or find out why it has failed, then run %s.",
                  mainstay("fence --acknowledge " + nodes.iterator().next()))));
    }
    return problems;
  }
}
