package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The first step of the removal of an idle node. The scheduler prefers empty nodes, so a pod that
 * must not be evicted may have arrived since the decision. Only a cordon makes the check final.
 */
public record BeginRemoval(NodeSpec node) implements RunnableAction {
  private static final String PHASE = "autopilot/cordon";

  /** {@code plan}, in which all steps follow this one. */
  public Plan<Action> addTo(Plan<Action> plan) {
    Step<Action> first =
        Steps.onNode(
            PHASE,
            node,
            StepReason.NODE_UNWANTED,
            "cordon the node, and check its pods again",
            Disruption.NONE,
            Set.of(),
            this);
    List<Phase<Action>> phases =
        new ArrayList<>(List.of(new Phase<>(PHASE, "check the idle node", List.of(first))));
    for (Phase<Action> phase : plan.phases()) {
      phases.add(
          new Phase<>(
              phase.path(),
              phase.title(),
              phase.steps().stream().map(step -> step.alsoAfter(Set.of(first.id()))).toList()));
    }
    return new Plan<>(phases);
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    DrainNode drain = DrainNode.of(context);
    drain.cordon(node);
    try {
      ApiRequest pods =
          ApiRequest.get(ApiKind.POD.path(""))
              .with(
                  "fieldSelector", "spec.nodeName=" + context.spec().kubernetesName(node).value());
      for (Pod pod : GoJson.items(context.api("listing the pods").get(pods), Pod.class)) {
        Optional<String> why =
            Shrink.whyPinned(pod)
                .filter(_ -> !pod.isAgent() && !pod.hasExited() && !pod.isTerminating());
        if (why.isPresent()) {
          throw new Failure.Refused(
              ServerError.SERVER_IN_USE,
              node.name().value(),
              "the node was kept, because the new pod " + pod.qualifiedName() + " " + why.get(),
              "No action is needed.");
        }
      }
      context.runOn(node, "preparing the removal", "autopilot/scaling/keep-keys", List.of());
      return true;
    } catch (Failure failure) {
      drain.undrain(node);
      throw failure;
    }
  }
}
