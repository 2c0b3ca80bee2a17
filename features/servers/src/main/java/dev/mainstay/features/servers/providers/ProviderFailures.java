package dev.mainstay.features.servers.providers;

import dev.mainstay.model.Failure;
import java.util.List;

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

  public static Failure quotaReached(String why) {
    return new Failure.Failed(
        ProviderError.PROVIDER_REFUSED,
        "a quota of the account is used up: " + why,
        "Ask the provider to raise it, delete what you no longer need, or lower a count. A"
            + " replacement needs room for one more server. Then run the same command again.");
  }

  /** The result of {@link Provider#verify}, with a phrase for each problem. */
  public static Failure notPrepared(List<String> problems) {
    return new Failure.Failed(
        ProviderError.PROVIDER_REFUSED,
        "the provider cannot create the servers: " + String.join("; ", problems),
        "Correct `provider` and `machine`, or prepare the account. See"
            + " docs/reference/providers.md.");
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
