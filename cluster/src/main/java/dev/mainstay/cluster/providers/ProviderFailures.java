package dev.mainstay.cluster.providers;

import dev.mainstay.model.Failure;

/** The failures that all providers report in the same words. */
public final class ProviderFailures {
  private ProviderFailures() {}

  public static Failure unavailable(String why) {
    return new Failure.Failed(
        ProviderError.PROVIDER_UNAVAILABLE,
        "the provider is unavailable: " + why,
        "Check its status and your network, then run the same command again.");
  }

  public static Failure refused(String why) {
    return new Failure.Failed(
        ProviderError.PROVIDER_REFUSED,
        "the provider reports an error: " + why,
        "Check the credentials, the quotas and the key `provider`, then run the same command"
            + " again.");
  }

  public static Failure soldOut(String what) {
    return new Failure.Failed(
        ProviderError.SERVER_SOLD_OUT,
        "no matching server is available: " + what,
        "List other types or locations in `machine`, or try again later.");
  }

  public static Failure nameTaken(String name) {
    return new Failure.Refused(
        ProviderError.SERVER_NAME_TAKEN,
        "the name " + name + " is taken at the provider",
        "Mainstay left its owner alone. If another run is creating this cluster, wait for it."
            + " Otherwise, rename the owner, or choose another name for a new cluster.");
  }
}
