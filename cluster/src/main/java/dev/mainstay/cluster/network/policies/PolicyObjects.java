package dev.mainstay.cluster.network.policies;

import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.objects.LiveObject;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.model.ClusterSpec;
import java.util.List;

/**
 * The permissions of the NetworkPolicy controller. {@link PlanPolicies} installs a controller that
 * is missing.
 */
final class PolicyObjects implements ObjectGroup {
  private static final List<KubeObject> OBJECTS =
      LiveObject.declaredIn(
          Scripts.resource("network/policies/controller.yaml")
              .replace("@NAME@", PolicyManifest.NAME));

  @Override
  public String name() {
    return "network-policies";
  }

  @Override
  public String harm(KubeObject object) {
    return "changes of NetworkPolicies and pods are not enforced";
  }

  @Override
  public List<KubeObject> declared() {
    return OBJECTS;
  }

  @Override
  public List<KubeObject> required(ClusterSpec spec, ClusterFacts facts, ApiResponses live) {
    return live.object(LiveObject.read(OBJECTS.getLast())).isPresent()
        ? LiveObject.inUse(OBJECTS, live)
        : List.of();
  }

  @Override
  public List<KubeObject> generate(StepContext context, List<KubeObject> lost) {
    // The declared DaemonSet has placeholders.
    return OBJECTS.subList(0, OBJECTS.size() - 1);
  }
}
