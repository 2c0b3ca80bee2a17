package dev.mainstay.cluster.failover;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.FailoverKeys;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Reports the nodes that the masters have declared dead. */
final class Verdicts {

  private static final String FENCED = "node.kubernetes.io/out-of-service=mainstay:NoExecute";
  private static final Duration DEADLINE = Duration.ofSeconds(6);

  private Verdicts() {}

  static Stream<ClusterApi.KubeNode> tainted(ClusterFacts facts) {
    return facts.api().stream()
        .flatMap(api -> api.nodes().stream())
        .filter(ClusterApi.KubeNode::isDeclaredDead);
  }

  static boolean isFenced(ClusterApi.KubeNode node) {
    return node.marks().taints().orElse(List.of()).contains(FENCED);
  }

  static List<Problem> query(Queries queries, ClusterSpec spec, ClusterFacts facts) {
    if (facts.api().isEmpty()
        || (!spec.get(FailoverKeys.FAILOVER).isFast() && tainted(facts).findAny().isEmpty())) {
      return List.of();
    }
    try {
      return problems(
          spec,
          queries.require(
              Observe.ready(spec, facts.hosts()),
              "the verdicts on dead nodes",
              "failover/verdicts",
              List.of(),
              DEADLINE));
    } catch (Failure unknown) {
      return List.of(unknown.asProblem().asWarning());
    }
  }

  /** Reads the output of {@code verdicts.sh}. */
  static List<Problem> problems(ClusterSpec spec, String output) {
    return output
        .lines()
        .map(line -> line.split(" ", 2))
        .filter(words -> words.length == 2)
        .flatMap(words ->
            spec.nodeNameOf(words[0]).stream().map(name -> problem(spec, name.value(), words[1])))
        .toList();
  }

  private static Problem problem(ClusterSpec spec, String node, String state) {
    return switch (state) {
      case "returned" ->
          Problem.warning(
              FailoverError.NODE_RETURNED,
              node,
              "was declared dead, and has returned in the last 10 minutes",
              "If you did not expect that, check the node's power and network.");
      case "fenced" ->
          Problem.error(
              FailoverError.NODE_FENCED,
              node,
              "is fenced, so its stateful pods can run on other nodes",
              spec.get(FailoverKeys.FAILOVER).isFast()
                  ? Message.from(
                      "Power the machine on when it is repaired. The masters then remove its"
                          + " taints.")
                  : Message.of(
                      "Power the machine on when it is repaired, then run %s.", mainstay("apply")));
      case "fence-failed" ->
          Problem.error(
              FailoverError.FENCING_FAILED,
              node,
              "is dead, and fencing has failed, so its stateful pods cannot move",
              Message.of(
                  "Read /var/lib/mainstay/log/fence.log on the masters. Or power the machine off"
                      + " yourself, then run %s.",
                  mainstay("fence " + node)));
      default ->
          Problem.error(
              FailoverError.NODE_DECLARED_DEAD,
              node,
              (state.equals("shutdown") ? "has shut down" : "is dead")
                  + " according to a majority of the masters, so its pods have left their Services",
              Message.of(
                  "Bring the node back. To move its stateful pods instead, power the machine off,"
                      + " then run %s.",
                  mainstay("fence " + node)));
    };
  }
}
