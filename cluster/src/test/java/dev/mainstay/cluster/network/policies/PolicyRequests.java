package dev.mainstay.cluster.network.policies;

import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.model.ClusterSpec;
import java.util.List;

/** Gives tests in other packages the API requests of this one. */
public final class PolicyRequests {
  public static final String NAME = PolicyManifest.NAME;

  private PolicyRequests() {}

  public static PolicyManifest manifest(ClusterSpec spec) {
    return PolicyManifest.of(spec, "image");
  }

  public static List<String> waiting(ApiLists api, ClusterSpec spec, PolicyManifest manifest) {
    return new AwaitController(manifest, spec.nodes()).waiting(api, spec);
  }

  public static RunnableAction removal() {
    return new RemoveController();
  }
}
