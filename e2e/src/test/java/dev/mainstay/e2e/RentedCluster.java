package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.providers.HetznerStandIn;
import dev.mainstay.e2e.providers.StandIn;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundHome;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundProvider;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;

/**
 * A cluster with autopilot on its masters, at a stand-in for Hetzner that listens on the
 * playground's bridge.
 */
final class RentedCluster implements AutoCloseable {
  final Cluster cluster;
  final HetznerStandIn account;
  final Program program;

  private final Path directory;

  /** {@code keys} are the lines of the cluster file for the nodes and for autopilot. */
  RentedCluster(String name, String keys) throws IOException, GeneralSecurityException {
    Cluster empty = new Cluster(name);
    empty.down();
    PlaygroundProvider playground =
        new PlaygroundProvider(PlaygroundHome.ofUser(System.getenv()), name);
    playground.up(PlaygroundSpec.DEFAULT, Optional.empty(), PlaygroundProgress.SILENT);
    // The bridge gets its address with the first host.
    empty.playground.add(Role.WORKER, new NodeName("first"), HostOptions.DEFAULT);
    String address = empty.ownAddress();
    empty.playground.remove(new NodeName("first"));

    directory = empty.playground.clusterFile().resolveSibling("");
    PrivateCa ca = PrivateCa.create(directory, address);
    program =
        new Program(
            Map.of(
                "SSL_CERT_FILE", ca.file().toString(), "NO_PROXY", address, "no_proxy", address));
    cluster = new Cluster(name, program);
    account = new HetznerStandIn(new PlaygroundMachines(cluster, playground));
    account.moveTo(ca.listen());
    useToken(StandIn.TOKEN);
    Files.writeString(
        cluster.playground.clusterFile(),
        """
        name: %s
        kubernetes: %s
        ssh: {key: id_ed25519}
        provider:
          hetzner: {url: '%s', token: {file: token}, network: %s}
          machine: {type: small, locations: [a, b, c], image: debian-12}
        host: {files: {/etc/ssl/cert.pem: %s}}
        %s
        """
            .formatted(
                name,
                DefaultBundle.VERSION,
                account.url(),
                address.replaceFirst("\\d+$", "0/24"),
                ca.file().getFileName(),
                keys));
  }

  void useToken(String token) throws IOException {
    Files.writeString(directory.resolve("token"), token + "\n");
    account.token = token;
  }

  /** The test's own process could neither install itself nor trust the stand-in. */
  void applyChangesNothing() {
    Cluster.changedNothing(cluster.mainstay("apply", "--yes", "-o", "json"));
  }

  JsonNode status() {
    return cluster.mainstay("status", "-o", "json").json();
  }

  /** Runs pods that each need a node with the label {@code tier: app} for themselves. */
  void load(int pods) {
    load(cluster, pods);
  }

  static void load(Cluster cluster, int pods) {
    cluster.kubectl(
        """
        apply -f - <<'EOF'
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: load}
        spec:
          replicas: %d
          selector: {matchLabels: {app: load}}
          template:
            metadata: {labels: {app: load}}
            spec:
              terminationGracePeriodSeconds: 0
              nodeSelector: {tier: app}
              containers:
                - {name: load, image: %s, command: [/bin/busybox, sleep, 1d], ports: [{containerPort: 1, hostPort: 7001}]}
        EOF\
        """
            .formatted(pods, DefaultBundle.FLANNEL_IMAGE));
  }

  /** The log of autopilot on a master. */
  String log(String master) {
    return cluster.tryOn(master, "journalctl -q -o short-precise -u mainstay-autopilot").stdout();
  }

  /** Waits for {@code assertion}. After a failure, it prints the logs of autopilot. */
  void eventually(Duration limit, ThrowingRunnable assertion) {
    try {
      await()
          .atMost(limit)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofSeconds(2))
          .untilAsserted(assertion);
    } catch (RuntimeException failed) {
      account.names().stream()
          .filter(name -> name.startsWith("m"))
          .forEach(master -> System.out.println(log(master)));
      throw failed;
    }
  }

  /** Waits until no run holds the cluster lock. */
  void awaitIdle() {
    eventually(
        Duration.ofMinutes(3),
        () ->
            assertThat(cluster.mainstay("autopilot", "status", "-o", "json").out())
                .containsPattern("\"state\" ?: ?\"watching\""));
  }

  @Override
  public void close() {
    account.close();
    cluster.down();
  }
}
