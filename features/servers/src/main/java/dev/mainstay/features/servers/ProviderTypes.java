package dev.mainstay.features.servers;

import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.features.servers.providers.ProviderSettings;
import dev.mainstay.features.servers.providers.ProviderType;
import dev.mainstay.features.servers.providers.command.CommandProvider;
import dev.mainstay.features.servers.providers.hetzner.HetznerProvider;
import dev.mainstay.features.servers.providers.proxmox.ProxmoxProvider;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.ProviderAccess;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The one list of providers. */
public final class ProviderTypes {
  public static final List<ProviderType> ALL =
      List.of(HetznerProvider.TYPE, ProxmoxProvider.TYPE, CommandProvider.TYPE);

  private ProviderTypes() {}

  public static ProviderType named(String name) {
    return ALL.stream()
        .filter(type -> type.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new Failure.InvalidFile(
                ProviderError.PROVIDER_SETTING_INVALID,
                "there is no provider \"" + name + "\"",
                "Use one of: "
                    + ALL.stream().map(ProviderType::name).collect(Collectors.joining(", "))
                    + "."));
  }

  /** The provider of a cluster that has one. It contacts nobody yet. */
  public static Provider of(ClusterSpec spec) {
    ProviderAccess access = spec.get(ProviderAccess.KEY).orElseThrow();
    return named(access.kind()).open().apply(new ProviderSettings(access));
  }

  /** The error in the provider's settings, if there is one. */
  public static Optional<Problem> problem(ClusterSpec spec) {
    try {
      spec.get(ProviderAccess.KEY).ifPresent(_ -> of(spec));
      return Optional.empty();
    } catch (Failure invalid) {
      return Optional.of(invalid.asProblem());
    }
  }
}
