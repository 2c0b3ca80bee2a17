package dev.mainstay.e2e.providers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.storage.WholeFile;
import dev.mainstay.operations.InitOperation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What Hetzner does to a first cluster. */
@Timeout(60)
final class HetznerFirstApplyIT {
  private final SimulatedHosts hosts = new SimulatedHosts();
  private final HetznerStandIn account;
  @TempDir Path directory;

  HetznerFirstApplyIT() throws IOException {
    account = new HetznerStandIn(hosts);
  }

  @AfterEach
  void close() {
    account.close();
  }

  private ControlMachine user(String nodes) throws IOException {
    return new ControlMachine(directory, hosts)
        .with(account.key(directory), "type: small, locations: [a, b], image: debian-12", nodes);
  }

  @Test
  void aQuotaHasItsOwnAdvice() throws Exception {
    account.limit = 0;
    assertThat(user("masters: 1").create())
        .contains("resource_limit_exceeded", "room for one more server", "[provider-refused]")
        .doesNotContain("credentials");
  }

  @Test
  void theTrialLeavesRoomForItsReplacementInAQuotaOfFive() throws Exception {
    Path file = directory.resolve("cluster.yaml");
    new InitOperation(file)
        .writeForProvider(
            "hetzner", Map.of("url", account.url(), "token", StandIn.TOKEN), directory);
    Path program = directory.resolve("mainstay");
    WholeFile.write(
        program,
        """
        #!/bin/sh
        for file; do :; done
        case $1 in plan) echo 'The ingress listens at 192.0.2.7, 2001:db8::7' ;; init) cp '%1$s' "$file" ;; destroy) cp "$file" '%1$s' ;; esac
        """
            .formatted(file),
        "rwx------");
    // No server exists, so the script must not send its request.
    WholeFile.write(
        directory.resolve("curl"),
        "#!/bin/sh\ncase $* in *http://192.0.2.7/) echo 404 ;; esac\n",
        "rwx------");
    ProcessBuilder trial = new ProcessBuilder("../examples/providers/try.sh", "hetzner");
    trial
        .environment()
        .putAll(
            Map.of(
                "MAINSTAY",
                program.toString(),
                "TMPDIR",
                "" + directory,
                "PATH",
                directory + ":" + System.getenv("PATH")));
    assertThat(trial.start().waitFor()).isZero();
    assertThat(new ControlMachine(directory, hosts).cluster().spec().nodes()).hasSize(4);
    assertThat(IngressSpec.of(new ControlMachine(directory, hosts).cluster().spec()).expose())
        .contains(IngressSpec.Exposure.PROVIDER);
  }

  @Test
  void attachesTheNetworkAgainAndThenAdvisesAReplacement() throws Exception {
    ControlMachine user = user("masters: 1");
    account.failingAttachments.set(2);
    assertThat(user.create())
        .contains("cannot be attached to the private network", "apply --replace m1");
    assertThat(user.create()).isEmpty();
    Server server = user.servers().provider().servers("demo").getFirst();
    assertThat(server.address()).isEqualTo("10.0.0.2");
    assertThat(server.providerId()).isEqualTo("hcloud://" + account.vm("m1").id);
    assertThat(hosts.withoutCloudInit).isEmpty();
  }

  @Test
  void rebootsAServerWithoutItsInterfaceOnceAndThenAdvisesAReplacement() throws Exception {
    hosts.missingInterfaces.putAll(Map.of("m1", 1, "w1", 2));
    assertThat(user("masters: 1\nworkers: 1").create())
        .contains("no interface has the address", "apply --replace w1", "[server-not-ready]")
        .doesNotContain("m1");
    assertThat(hosts.reboots).containsExactlyInAnyOrder("m1", "w1");
  }

  @Test
  void takesTheNextOfferIfAnAcceptedOrderSellsOut() throws Exception {
    account.sellsOutLate = vm -> vm.location.equals("a");
    assertThat(user("masters: 1").create()).isEmpty();
    assertThat(account.names()).containsExactly("m1");
    assertThat(account.vm("m1").location).isEqualTo("b");
  }

  @Test
  void destroyWaitsForANetworkThatStillListsADeletedServer() throws Exception {
    ControlMachine user = user("masters: 1");
    assertThat(user.create()).isEmpty();
    account.networkLag.set(2);
    assertThat(user.destroy()).isEmpty();
    assertThat(account.contents()).isEmpty();
  }

  @Test
  void theFirewallAcceptsTheSshPortThatTheUserDataConfigures() throws Exception {
    assertThat(user("masters: 1\nssh: {port: 2222}").create()).isEmpty();
    assertThat(account.resources.values().toString()).contains("\"port\":\"2222\"");
    assertThat(account.vm("m1").userData).contains("scripts/per-instance/", "set -- 2222\\n");
  }

  @Test
  void findsAMissingImageAndOneOfAnotherArchitecture() throws Exception {
    Provider provider = ProviderTypes.of(user("masters: 1").cluster().spec());
    provider.verify(machine("debian-12", "small", "retired"));
    provider.verify(machine("3", "small"));
    for (String image : List.of("debian-1", "4")) {
      assertThatThrownBy(() -> provider.verify(machine(image, "small")))
          .hasMessageContaining("the project has no image " + image);
    }
    for (String image : List.of("debian-13", "3")) {
      assertThatThrownBy(() -> provider.verify(machine(image, "small", "retired")))
          .hasMessageContaining("does not exist for arm, the architecture of the type retired");
    }
    assertThat(account.requests).allMatch(request -> request.method().equals("GET"));
  }

  private static MachineSpec machine(String image, String... types) {
    return new MachineSpec(List.of(types), List.of("a"), image);
  }
}
