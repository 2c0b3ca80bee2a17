package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/**
 * A site without a control machine: the packaged unit runs on each master, and reboots the hosts
 * under itself.
 */
final class MaintenanceE2E {
  private static final Cluster CLUSTER = new Cluster("maintained", Program.here());
  private static final List<String> MASTERS = List.of("m1", "m2", "m3");
  private static final List<String> NODES = List.of("m1", "m2", "m3", "w1");
  private static final String UNIT = "mainstay-autopilot@site";

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  /** A window of two hours that starts this many hours from now. */
  static String window(int hours) {
    LocalTime start =
        LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MINUTES).plusHours(hours);
    return "window: \"%s-%s UTC\"".formatted(start, start.plusHours(2));
  }

  @Test
  void eachNodeIsUpdatedOnceInTheWindow() throws IOException {
    CLUSTER.down();
    CLUSTER.playground.up(PreparedHost.SPEC.withWorkers(1), PlaygroundProgress.SILENT);
    CLUSTER.set("autopilot", "{maintenance: {osUpdates: true, " + window(3) + "}}");
    CLUSTER.applyTwice();
    PackageRepository repository = new PackageRepository(CLUSTER, NODES);
    repository.offerUpdate(1, false);
    NODES.forEach(node -> CLUSTER.on(node, "touch /run/e2e-not-rebooted"));
    CLUSTER.succeeds("autopilot", "--once");
    assertThat(NODES).allMatch(node -> repository.installedVersion(node) == 1);
    CLUSTER.succeeds("apply", "--yes", "--update-os");
    assertThat(NODES)
        .allMatch(node -> repository.installedVersion(node) == 2)
        .noneMatch(MaintenanceE2E::hasRebooted);

    // The masters keep the older file, so the new window reaches them only through the logbook.
    MASTERS.forEach(MaintenanceE2E::install);
    repository.offerUpdate(2, true);
    CLUSTER.set("autopilot", "{maintenance: {osUpdates: true, " + window(-1) + "}}");
    CLUSTER.succeeds("apply", "--yes");
    try {
      CLUSTER.on("m1", "systemctl enable --now " + UNIT);
      await()
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofSeconds(2))
          .until(() -> repository.installedVersion("m1") == 3);
      List.of("m2", "m3").forEach(master -> CLUSTER.on(master, "systemctl enable --now " + UNIT));
      List<String> outcomes =
          await()
              .atMost(Duration.ofMinutes(10))
              .pollInterval(Duration.ofSeconds(10))
              .until(
                  () ->
                      CLUSTER
                          .look("autopilot", "status", "-o", "json")
                          .json()
                          .findValuesAsString("outcome"),
                  all ->
                      all.contains("failed") || Collections.frequency(all, "done") >= NODES.size());
      assertThat(outcomes).containsExactly("done", "done", "done", "done");
    } finally {
      MASTERS.forEach(master ->
          System.out.println(
              CLUSTER
                  .tryOn(master, "systemctl stop %1$s; journalctl -u %1$s".formatted(UNIT))
                  .stdout()));
    }
    assertThat(NODES)
        .allMatch(node -> repository.installedVersion(node) == 3)
        .allMatch(MaintenanceE2E::hasRebooted);
    CLUSTER.isHealthy();
    CLUSTER.applyChangesNothing();
  }

  private static boolean hasRebooted(String node) {
    return !CLUSTER.on(node, "ls /run").contains("e2e-not-rebooted");
  }

  /** Installs this checkout with the unit and the user of the packages. */
  private static void install(String master) {
    Path bundle =
        BundleCache.ofUser(System.getenv())
            .find(KubernetesVersion.DEFAULT, Architecture.here())
            .orElseThrow()
            .directory();
    Program.local(
        "bash",
        "-ec",
        """
        set -o pipefail
        send() { tar -ch --ignore-failed-read -C "${@:2}" | ssh -qi "$site/id_ed25519" -oStrictHostKeyChecking=no -oUserKnownHostsFile=/dev/null "root@$0" "mkdir -p $1; tar -xC $1"; }
        site=$1
        send /opt/java "$2" --exclude src.zip bin conf lib
        send /opt/mainstay ../cli/target lib classes
        send /opt/mainstay ../packaging postinstall.sh
        send /etc/systemd/system ../packaging mainstay-autopilot@.service
        send /var/lib/mainstay-autopilot/site "$site" cluster.yaml id_ed25519 .mainstay
        send /var/cache/mainstay-autopilot/mainstay/bundles "${3%/*}" "${3##*/}" addons/{java-runtime,network-policy,wireguard}
        """,
        CLUSTER.playground.host(new NodeName(master)).address().value(),
        CLUSTER.playground.clusterFile().resolveSibling("").toString(),
        System.getProperty("java.home"),
        bundle.toString());
    CLUSTER.on(
        master,
        """
        set -e
        echo '#!/bin/sh
        exec /opt/java/bin/java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "/opt/mainstay/classes:/opt/mainstay/lib/*" dev.mainstay.cli.Main "$@"' > /usr/bin/mainstay
        chmod +x /usr/bin/mainstay
        sh /opt/mainstay/postinstall.sh
        sed -i 's|key: .*id_ed25519|key: id_ed25519|' /var/lib/mainstay-autopilot/site/cluster.yaml
        sync
        """);
  }
}
