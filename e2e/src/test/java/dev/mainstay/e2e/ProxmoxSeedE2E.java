package dev.mainstay.e2e;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.providers.Machines;
import dev.mainstay.e2e.providers.ProxmoxStandIn;
import dev.mainstay.e2e.providers.StandIn;
import dev.mainstay.model.Address;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundHome;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundProvider;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * The worker is a virtual machine that boots from the seed that Mainstay uploads to Proxmox.
 * Emulation is too slow for a master, so that is a playground host.
 */
@Tag("long")
final class ProxmoxSeedE2E implements Machines {
  private static final String NAME = "seeded";
  private static final NodeName MASTER = new NodeName("m1");

  private final Cluster cluster = new Cluster(NAME, Program.here());
  private final PlaygroundProvider playground =
      new PlaygroundProvider(PlaygroundHome.ofUser(System.getenv()), NAME);
  private @Nullable ProxmoxStandIn proxmox;
  private @Nullable SeededMachine worker;
  private String address = "";
  @TempDir Path folder;

  @AfterEach
  void stop() {
    cluster.down();
  }

  @Test
  void aVirtualMachineBootsFromTheSeedJoinsAndRebootsWithoutIt() throws Exception {
    cluster.down();
    playground.up(PlaygroundSpec.DEFAULT, Optional.empty(), PlaygroundProgress.SILENT);
    String subnet =
        cluster
            .playground
            .add(Role.WORKER, new NodeName("foreign"), HostOptions.DEFAULT)
            .address()
            .value()
            .replaceFirst("\\d+$", "");
    try (ProxmoxStandIn account = new ProxmoxStandIn(this);
        SeededMachine machine = new SeededMachine(cluster, folder)) {
      proxmox = account;
      worker = machine;
      Path file = cluster.playground.clusterFile();
      Files.writeString(
          file,
          Files.readString(file).replaceFirst("(?s)provider:.*", "")
              + """
              provider:
                proxmox: {url: '%s', token: '%s', network: %3$s0/24, addresses: %3$s150-%3$s159}
                machine:
                  type: 2cpu-4gb-40gb
                  locations: a
                  image: local:import/debian-12-genericcloud-amd64.qcow2
              masters: 1
              workers: 1
              """
                  .formatted(account.url(), StandIn.TOKEN, subnet));
      cluster.set("ssh", "{user: admin, port: 2222, key: id_ed25519}");

      Program.Result created = cluster.mainstay("apply", "--yes", "--only", "servers/create");
      assertThat(created.exit()).as("%s%n%s", created, machine.console()).isZero();
      String hostKey = onWorker("cut -d ' ' -f 2 /etc/ssh/mainstay_host_ed25519_key.pub").strip();
      assertThat(folder.resolve("known")).content().contains(hostKey);
      assertThat(new String(account.seed("w1"), StandardCharsets.ISO_8859_1))
          .contains(address + "/24")
          .doesNotContain(hostKey);
      assertThat(onWorker("cat /var/lib/cloud/instance/datasource")).contains("seed=/dev/sr0");
      assertThat(onWorker("systemctl is-active ssh.socket; ss -Hltn"))
          .contains(":2222 ")
          .doesNotContain("inactive", ":22 ");
      assertThat(account.contents()).containsExactly("m1", "w1");

      // On an emulated host, a single run could exceed the time limit for a command.
      cluster.succeeds("apply", "--yes", "--only", "hosts");
      cluster.succeeds("apply", "--yes");
      assertThat(cluster.kubectl("get nodes w1.seeded.internal -o wide"))
          .contains(" Ready ", address, "-cloud-amd64");

      String before = bootId();
      onWorker(
          "sudo systemd-run -q --on-active 1 --timer-property AccuracySec=1s systemctl reboot");
      await()
          .atMost(Duration.ofMinutes(10))
          .pollInterval(Duration.ofSeconds(3))
          .until(() -> !bootId().equals(before));
      assertThat(onWorker("ls /run/cloud-init; sudo blkid; ip -o address; ip route; hostname"))
          .contains(address + "/24", "default via " + subnet + "1 ", "w1")
          .doesNotContain("CIDATA", "status.json");
      cluster.kubectl(
          "run there --image registry.k8s.io/pause:3.10.2 --overrides"
              + " '{\"spec\":{\"nodeName\":\"w1.seeded.internal\"}}'");
      cluster.kubectl("wait --for condition=Ready pod/there --timeout 5m");
    }
  }

  private String bootId() {
    return cluster.kubectl("get nodes w1.seeded.internal -o jsonpath={.status.nodeInfo.bootID}");
  }

  /** The first login pins the host key for the later ones. */
  private String onWorker(String script) {
    return Program.local(
        "ssh",
        "-p2222",
        "-oLogLevel=ERROR",
        "-oStrictHostKeyChecking=accept-new",
        "-oUserKnownHostsFile=" + folder.resolve("known"),
        "-i",
        cluster.playground.keyFile().toString(),
        "admin@" + address,
        script);
  }

  @Override
  public String boot(String name, String userData, String assigned) throws IOException {
    if (name.startsWith("w1.")) {
      address = assigned;
      ProxmoxStandIn account = requireNonNull(proxmox);
      requireNonNull(worker)
          .boot(account.seed("w1"), account.option("w1", "net0").split("[=,]", -1)[1]);
      return assigned;
    }
    playground.handle(
        JsonMapper.shared()
            .valueToTree(
                Map.of(
                    "operation",
                    "create",
                    "name",
                    name,
                    "image",
                    "debian-12",
                    "userData",
                    userData)));
    cluster.playground.start(MASTER);
    cluster.playground.move(Map.of(MASTER, new Address(assigned)), false);
    return assigned;
  }

  @Override
  public void eject(String name) throws IOException {
    if (name.startsWith("w1.")) {
      requireNonNull(worker).eject();
    }
  }

  @Override
  public void stop(String name) {
    throw new AssertionError("no server should be powered off");
  }

  @Override
  public void delete(String name) {
    throw new AssertionError("no server should be deleted");
  }
}
