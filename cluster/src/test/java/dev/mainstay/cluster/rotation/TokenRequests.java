package dev.mainstay.cluster.rotation;

import dev.mainstay.cluster.api.KubeClient;

/** Gives tests in other packages the API requests of this one. */
public final class TokenRequests {
  private TokenRequests() {}

  public static void reissue(KubeClient api) throws InterruptedException {
    TokenSecrets.reissue(api);
  }
}
