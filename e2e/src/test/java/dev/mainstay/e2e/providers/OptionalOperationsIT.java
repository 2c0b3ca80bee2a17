package dev.mainstay.e2e.providers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.MachineSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operations that a provider program need not implement. */
final class OptionalOperationsIT {
  @TempDir Path directory;

  @Test
  void onlyAnEmptyResponseStandsForNoProblemsAndNoDisks() throws Exception {
    SimulatedHosts hosts = new SimulatedHosts();
    try (CommandStandIn account = new CommandStandIn(hosts)) {
      ControlMachine user =
          new ControlMachine(directory, hosts)
              .with(account.key(directory), "type: small, locations: a, image: x", "masters: 1");
      assertThat(user.create()).isEmpty();
      Provider provider = ProviderTypes.of(user.cluster().spec());
      Server server = provider.servers("demo").getFirst();
      MachineSpec machine = new MachineSpec(List.of("small"), List.of("a"), "x");
      assertThat(server.providerId()).isEqualTo("own://" + server.id());
      provider.verify(machine);
      assertThat(provider.addedDisks(server)).isEmpty();

      account.optional.put("verify", Map.of("problems", List.of("there is no image x")));
      assertThatThrownBy(() -> provider.verify(machine))
          .hasMessageContaining("cannot create the servers: there is no image x");
      account.optional.put("disks", Map.of("disks", List.of("the volume data")));
      assertThat(provider.addedDisks(server)).containsExactly("the volume data");
      account.optional.put("disks", Map.of("disks", "the volume data"));
      assertThatThrownBy(() -> provider.addedDisks(server))
          .hasMessageContaining("its response has no list \"disks\"");
    }
  }
}
