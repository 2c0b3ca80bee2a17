package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundHost;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.ssh.config.SshConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster file as translated from another installer, whose hosts have DNS names. */
@Tag("long")
final class OwnNetworkE2E {
  private static final String NAME = "own";
  private static final Cluster HOSTS = new Cluster(NAME);
  private static final String METRICS =
      "etcd: {flags: {listen-metrics-urls: 'http://0.0.0.0:2381'}}\n";

  @TempDir private Path work = Path.of("");

  @BeforeEach
  @AfterEach
  void removeHosts() {
    HOSTS.down();
  }

  private void nameHosts(String hostNameOfWorker) throws IOException {
    Files.writeString(
        work.resolve("ssh_config"),
        "Host first\nHostName %s\nHost second\nHostName %s\nHost *\nIdentityFile %s\n"
            .formatted(
                address("m1"),
                hostNameOfWorker,
                HOSTS.playground.clusterFile().resolveSibling("id_ed25519")));
  }

  private static String address(String host) {
    return HOSTS.playground.hosts().stream()
        .filter(one -> one.name().equals(new NodeName(host)))
        .map(PlaygroundHost::address)
        .findFirst()
        .orElseThrow()
        .value();
  }

  private Result mainstay(int exit, String command) {
    Result result =
        Program.here(Map.of(SshConfig.VARIABLE, work.resolve("ssh_config").toString()))
            .run(
                command,
                "--yes",
                "--accept-new-host-keys",
                "-f",
                work.resolve("cluster.yaml").toString());
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result;
  }

  @Test
  void createsAClusterWithoutAPodNetworkAndFollowsANameToANewAddress() throws IOException {
    HOSTS.playground.up(PreparedHost.SPEC.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
    nameHosts(address("w1"));
    String file =
        """
        name: own
        kubernetes: @VERSION@
        masters: {m1: first}
        workers: {w1: second}
        network: {plugin: none, pods: 10.244.0.0/24, dnsDomain: lab}
        certificates: {certSANs: [pi-1]}
        kubelet: {cgroupDriver: systemd}
        """
            .replace("@VERSION@", DefaultBundle.VERSION);
    Files.writeString(work.resolve("cluster.yaml"), file + METRICS);

    assertThat(mainstay(0, "apply").err()).contains("nodes stay NotReady");
    mainstay(0, "plan");
    assertThat(mainstay(11, "status").out()).contains("until a pod network is installed");
    Files.writeString(
        work.resolve("cluster.yaml"), file.replace(DefaultBundle.VERSION, UpgradeE2E.NEXT));
    DefaultBundle.of(UpgradeE2E.NEXT);
    assertThat(mainstay(6, "plan").err()).contains("no pod network is installed");
    String probe = ": > /dev/tcp/" + address("m1") + "/2381";
    HOSTS.on("w1", probe);

    Files.writeString(work.resolve("cluster.yaml"), file);
    mainstay(0, "apply");
    assertThat(HOSTS.tryOn("w1", probe).exit()).isNotZero();

    String other = address("w1").replaceFirst("[0-9]+$", "77");
    Result moved = HOSTS.program.run("playground", "move", "w1=" + other, "--name", NAME);
    assertThat(moved.exit()).as(moved.toString()).isZero();
    nameHosts(address("w1"));
    assertThat(mainstay(10, "plan").out()).contains("workers/move");
    mainstay(0, "apply");
    assertThat(HOSTS.kubectl("get nodes -o wide")).contains(address("w1"));
    mainstay(0, "plan");
  }
}
