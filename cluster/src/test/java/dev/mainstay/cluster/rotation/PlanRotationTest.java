package dev.mainstay.cluster.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.rotation.RotationRequest.Goal;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class PlanRotationTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 2);
  private static final List<String> ASPECTS = List.of("trust", "signer", "kubelet");

  /** Mutable: what the scripts would leave on the nodes. */
  private static final class Nodes {
    final Map<NodeSpec, Map<String, String>> states = new LinkedHashMap<>();

    Nodes() {
      SPEC.nodes().forEach(node -> states.put(node, new HashMap<>(Map.of("ca", "old"))));
    }

    Map<String, String> of(NodeSpec node) {
      return Objects.requireNonNull(states.get(node));
    }

    List<Step<Action>> plan(Goal goal) {
      Map<NodeName, NodeRotation> seen = new HashMap<>();
      states.forEach((node, state) ->
          seen.put(
              node.name(),
              NodeRotation.parse(
                  state.entrySet().stream()
                      .map(entry -> entry.getKey() + " " + entry.getValue())
                      .collect(Collectors.joining("\n")))));
      return PlanRotation.of(SPEC, seen, new RotationRequest(goal, false)).steps();
    }

    /** {@code prefix} is "to-" for a step that is interrupted. */
    void run(Step<Action> step, String prefix) {
      if (!(step.action() instanceof RotationAction action)) {
        return;
      }
      switch (action) {
        case RotationAction.Generate generate -> prepare(generate.master());
        case RotationAction.Prepare prepare -> prepare(prepare.node());
        case RotationAction.ChangeMaster change ->
            of(change.master()).put(change.aspect().word(), prefix + change.state());
        case RotationAction.ChangeWorker change ->
            of(change.worker()).put("trust", prefix + change.state());
        case RotationAction.ReissueKubelet reissue ->
            of(reissue.node()).put("kubelet", prefix + reissue.generation());
        case RotationAction.Finish(NodeSpec node) ->
            states.put(node, new HashMap<>(Map.of("ca", of(node).getOrDefault("trust", ""))));
        case RotationAction.Publish _,
            RotationAction.UploadBackup _,
            RotationAction.RefreshTokens _ -> {}
      }
    }

    private void prepare(NodeSpec node) {
      of(node).put("new", "new");
      ASPECTS.forEach(aspect -> of(node).put(aspect, "old"));
    }

    String state(NodeSpec node, String aspect) {
      return of(node).getOrDefault(aspect, of(node).getOrDefault("ca", ""));
    }

    /** Every certificate that may be in use is trusted by every node. */
    void checkTrust() {
      for (NodeSpec holder : SPEC.nodes()) {
        for (String aspect :
            holder.isMaster() ? List.of("signer", "kubelet") : List.of("kubelet")) {
          String issuer = state(holder, aspect);
          for (NodeSpec node : SPEC.nodes()) {
            String trust = state(node, "trust");
            // on its way to or from both, a node still trusts the generation that is in use
            assertThat(
                    trust.equals("both")
                        || (!issuer.startsWith("to-")
                            && (trust.endsWith(issuer) || trust.equals("to-both"))))
                .as(
                    "%s trusts %s, and the %s of %s is %s",
                    node.name(), trust, aspect, holder.name(), issuer)
                .isTrue();
          }
        }
      }
    }
  }

  @Test
  void everyCertificateStaysTrustedThroughAnyInterruptionsAndRollbacks() {
    for (int seed = 0; seed < 60; seed++) {
      Random random = new Random(seed);
      Nodes nodes = new Nodes();
      for (int run = 0;
          run < 6
              && SPEC.nodes().stream()
                  .noneMatch(node -> nodes.state(node, "trust").endsWith("new"));
          run++) {
        List<Step<Action>> steps = nodes.plan(List.of(Goal.values()).get(random.nextInt(3)));
        int done = random.nextInt(steps.size() + 1);
        for (int index = 0; index <= done && index < steps.size(); index++) {
          nodes.run(steps.get(index), index == done ? "to-" : "");
          nodes.checkTrust();
        }
      }
      if (SPEC.nodes().stream().anyMatch(node -> !nodes.of(node).equals(Map.of("ca", "new")))) {
        nodes
            .plan(Goal.FINISH)
            .forEach(step -> {
              nodes.run(step, "");
              nodes.checkTrust();
            });
      }
      assertThat(nodes.states.values()).as("seed %d", seed).containsOnly(Map.of("ca", "new"));
    }
  }

  @Test
  void mastersChangeOneAtATimeAndAStageWaitsForTheOneBefore() {
    Map<String, Set<String>> after =
        new Nodes().plan(Goal.FINISH).stream().collect(Collectors.toMap(Step::id, Step::after));
    assertThat(after.get("ca/trust/m3")).contains("ca/trust/m2", "ca/prepare/w2");
    assertThat(after.get("ca/masters/m1")).contains("ca/trust/m3", "ca/trust/w1", "ca/trust/w2");
    assertThat(after.get("ca/drop/w2")).contains("ca/drop/w1", "ca/kubelets/m3", "ca/kubelets/w2");
  }

  @Test
  void anInterruptedMasterIsResumedFirst() {
    Nodes nodes = new Nodes();
    SPEC.nodes().forEach(nodes::prepare);
    nodes.of(Fixture.node(SPEC, "m3")).put("trust", "to-both");
    assertThat(nodes.plan(Goal.FINISH).getFirst().id()).isEqualTo("ca/trust/m3");
  }

  @Test
  void aPausedRotationAndARollbackWithoutARotationHaveNothingToDo() {
    Nodes nodes = new Nodes();
    assertThat(nodes.plan(Goal.ROLL_BACK)).isEmpty();
    nodes.plan(Goal.KEEP_OLD_CA).forEach(step -> nodes.run(step, ""));
    assertThat(nodes.plan(Goal.KEEP_OLD_CA)).isEmpty();
  }
}
