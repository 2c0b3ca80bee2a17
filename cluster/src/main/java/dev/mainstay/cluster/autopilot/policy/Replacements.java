package dev.mainstay.cluster.autopilot.policy;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.autopilot.AutopilotError;
import dev.mainstay.cluster.autopilot.logbook.Logbook;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.AutopilotSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.file.AutopilotKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The conditions for replacing a node with a spare. */
record Replacements(
    ClusterSpec spec, Logbook logbook, Observations seen, Consumer<Problem> alerts) {
  /** More missing nodes than this are a mass failure in a cluster of any size. */
  private static final int MOST_MISSING = 10;

  private Optional<AutopilotSpec.Replace> limits() {
    return spec.get(AutopilotKeys.AUTOPILOT).replace();
  }

  /**
   * Those of {@code missing} that have been dead for long enough to plan; none in a mass failure.
   */
  List<NodeSpec> dead(List<NodeSpec> missing) throws InterruptedException {
    List<NodeSpec> dead = new ArrayList<>();
    if (limits().isPresent()
        && missing.size() <= Math.clamp(spec.nodes().size() / 3, 1, MOST_MISSING)) {
      for (NodeSpec node : missing) {
        if (seen.votes(node)
            .agreeOn(limits().orElseThrow().plannedAfter(), spec.masters().size())) {
          dead.add(node);
        }
      }
    }
    return dead;
  }

  /** Masters come first in {@code dead}, and so get the spares first. */
  Optional<Change> choose(List<NodeSpec> dead, Instant now) throws InterruptedException {
    for (NodeSpec node : dead) {
      Optional<String> obstacle = obstacle(node, now);
      Optional<NodeName> spare =
          obstacle.isPresent() ? Optional.empty() : seen.readySpares().stream().findFirst();
      if (spare.isPresent()) {
        return spare.map(name -> Change.replace(node, name));
      }
      alerts.accept(
          Problem.warning(
              AutopilotError.AUTOPILOT_CANNOT_REPLACE,
              node.label(),
              "is dead, and is not replaced because " + obstacle.orElse("no spare is ready"),
              Message.of(
                  "Bring the node back. Or give it the address of a new machine in the cluster"
                      + " file, and run %s.",
                  mainstay("apply --replace " + node.name()))));
    }
    return Optional.empty();
  }

  private Optional<String> obstacle(NodeSpec node, Instant now) throws InterruptedException {
    if (logbook.withdraw().startedSince(now.minus(Duration.ofDays(1)), Change.Kind.REPLACE)
        >= limits().orElseThrow().perDay()) {
      return Optional.of("the limit `autopilot.replace.perDay` is reached");
    }
    List<ClusterApi.Member> members = seen.members();
    if (!new Quorum(members).isThere()) {
      return Optional.of("etcd has no quorum, or could not be queried");
    }
    String name = spec.kubernetesName(node).value();
    for (ClusterApi.Member member : members) {
      // kubeadm adds no member while another one is unhealthy.
      if (member.learner() || member.healthy() == member.name().equals(name)) {
        return Optional.of(
            member.name().equals(name)
                ? "its etcd member responds"
                : "the etcd member " + member.name() + " is not a healthy voter");
      }
    }
    List<String> volumes = seen.localVolumes(node);
    return volumes.isEmpty()
        ? Optional.empty()
        : Optional.of("it has local volumes: " + String.join(", ", volumes));
  }
}
