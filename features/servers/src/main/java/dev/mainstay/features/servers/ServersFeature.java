package dev.mainstay.features.servers;

import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.ProviderAccess;
import java.util.List;

/** Warns of servers that a cluster file abandons. */
public final class ServersFeature implements Feature {
  @Override
  public List<Problem> warnings(PlanInput input) {
    if (input.spec().get(ProviderAccess.KEY).isEmpty()
        && input.facts().recorded().flatMap(stored -> stored.get(ProviderAccess.KEY)).isPresent()) {
      return List.of(
          Problem.warning(
              ServerError.NO_PROVIDER,
              "provider",
              "the key was removed, so Mainstay no longer manages the servers that it created",
              "They keep running and may cost money. Delete them at the provider when you no longer"
                  + " need them."));
    }
    return List.of();
  }
}
