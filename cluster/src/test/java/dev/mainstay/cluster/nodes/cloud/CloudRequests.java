package dev.mainstay.cluster.nodes.cloud;

import dev.mainstay.cluster.api.KubeClient;
import java.util.List;
import java.util.Set;

/** Gives tests in other packages the API requests of this one. */
public final class CloudRequests {
  private CloudRequests() {}

  public static Set<String> initialized(KubeClient api, String... nodes)
      throws InterruptedException {
    return AwaitCloudController.initialized(api, List.of(nodes));
  }
}
