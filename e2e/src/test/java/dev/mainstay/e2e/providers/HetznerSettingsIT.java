package dev.mainstay.e2e.providers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.features.servers.providers.JsonApi;
import dev.mainstay.operations.InitOperation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

final class HetznerSettingsIT {
  private final SimulatedHosts hosts = new SimulatedHosts();
  @TempDir Path directory;

  @Test
  void initWritesWhatIsOnSaleAndALockedOutUserCanChangeTheFirewall() throws Exception {
    try (HetznerStandIn account = new HetznerStandIn(hosts)) {
      Path file = directory.resolve("cluster.yaml");
      new InitOperation(file)
          .writeForProvider(
              "hetzner", Map.of("url", account.url(), "token", StandIn.TOKEN), directory);
      assertThat(file).content().contains("type: [small, large]", "locations: [a, b, c]");
      ControlMachine user = new ControlMachine(directory, hosts);
      assertThat(directory.resolve("backup.key"))
          .content()
          .contains(user.cluster().spec().etcdBackup().recipients().getFirst());
      assertThat(user.create()).isEmpty();
      JsonNode firewall =
          account.resources.values().stream()
              .filter(resource -> resource.has("rules"))
              .findFirst()
              .orElseThrow();
      firewall.withArrayProperty("rules").addObject().put("port", "443");
      hosts.keys.clear();

      Files.writeString(file, Files.readString(file).replace("# allow", "allow"));

      assertThat(user.create()).isEmpty();
      assertThat(
              firewall
                  .path("rules")
                  .valueStream()
                  .skip(1)
                  .map(rule ->
                      JsonApi.text(rule, "port") + " " + JsonApi.text(rule, "source_ips/0")))
          .containsExactly("22 203.0.113.0/24", "6443 203.0.113.0/24", "443 ");
      assertThat(user.creation().plan().plan().isEmpty()).isTrue();
    }
  }
}
