package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.Program.Running;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a single-master cluster that the first release created with a custom network plugin, and
 * grows it to three masters.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class GrowE2E {
  private static final String NAME = "grow";
  private static final Cluster CLUSTER = new Cluster(NAME, Program.here());

  @BeforeAll
  static void makeHosts() throws IOException {
    FirstRelease.build();
    DefaultBundle.of(FirstRelease.KUBERNETES);
    DefaultBundle.of(UpgradeE2E.NEXT);
    CLUSTER.down();
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
    CLUSTER.set("kubernetes", FirstRelease.KUBERNETES);
    Path file = CLUSTER.playground.clusterFile();
    // a network of the user's own: here the bridge plugin alone, which one node of a kind needs
    Files.writeString(
        file,
        Files.readString(file)
            + "network: {plugin: none, manifests: [network/mine.yaml]}\n"
            + "kubelet: {maxPods: 77}\n");
    Files.createDirectories(file.resolveSibling("network"));
  }

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  /** Upstream's flannel as a user would give it, in another namespace than Mainstay's own. */
  private static String network(String image) throws IOException {
    try (var in =
        dev.mainstay.cluster.changes.PlanChanges.class.getResourceAsStream(
            "/dev/mainstay/cluster/network/pods/flannel.yaml")) {
      assertThat(in).isNotNull();
      return new String(
              java.util.Objects.requireNonNull(in).readAllBytes(),
              java.nio.charset.StandardCharsets.UTF_8)
          .replace("namespace: kube-flannel", "namespace: my-network")
          .replace("name: kube-flannel\n", "name: my-network\n")
          .replace("@NETWORK@", "\"Network\": \"10.244.0.0/16\"")
          .replace("@ADDRESS@", "")
          .replace("@BRIDGE_MTU@", "")
          .replace("@BACKEND@", "{\"Type\": \"vxlan\"}")
          .replace("@ANNOTATIONS@", "")
          .replace("@ENDPOINT_NAME@", "api.grow.internal")
          .replace("@ENDPOINT_PORT@", "7443")
          .replace("@IMAGE@", image);
    }
  }

  @Test
  @Order(1)
  void aClusterOfTheFirstReleaseGoesOnAndIsUpgraded() throws IOException {
    Path network = CLUSTER.playground.clusterFile().resolveSibling("network/mine.yaml");

    Files.writeString(network, network(FirstRelease.FLANNEL_IMAGE));
    Result made = FirstRelease.PROGRAM.run(CLUSTER.with("apply", "--yes"));
    assertThat(made.exit()).as(made.toString()).isZero();
    String authority = CLUSTER.on("m1", "md5sum /etc/kubernetes/pki/ca.crt");
    assertThat(CLUSTER.status().path("state").asString("")).isIn("healthy", "degraded");
    String proxy = CLUSTER.on("w1", "systemctl show -p MainPID mainstay-proxy");
    assertThat(CLUSTER.mainstay("plan").out())
        .contains("install automatic certificate renewal", "restart containerd");
    CLUSTER.applyTwice();
    CLUSTER.isHealthy();
    CLUSTER.on("w1", "systemctl is-active mainstay-renewal.timer");
    assertThat(CLUSTER.on("m1", "ps -ww -o args= -C kube-apiserver"))
        .as("only new clusters get the baseline profile")
        .doesNotContain("--profiling");
    Secrets secrets = new Secrets(CLUSTER);
    secrets.create("upgraded");
    secrets.areEncrypted(List.of("m1"));
    assertThat(CLUSTER.on("w1", "systemctl show -p MainPID mainstay-proxy"))
        .as("no session is lost for the HAProxy that Mainstay brings now")
        .isEqualTo(proxy);
    assertThat(CLUSTER.kubectl("get pods -n my-network --no-headers").lines()).hasSize(2);
    assertThat(CLUSTER.kubectl("get namespaces")).doesNotContain("kube-flannel");
    assertThat(CLUSTER.on("w1", "grep maxPods /var/lib/kubelet/config.yaml")).contains("77");
    assertThat(CLUSTER.status().path("etcd").path("members").asInt()).isEqualTo(1);

    // Hosts that join later only have today's image.
    Files.writeString(network, network(DefaultBundle.FLANNEL_IMAGE));
    Path file = CLUSTER.playground.clusterFile();
    // settings that change in the same run have to outlive what kubeadm writes for the new version
    Files.writeString(
        file,
        Files.readString(file)
                .replace(FirstRelease.KUBERNETES, UpgradeE2E.NEXT)
                .replace("maxPods: 77", "maxPods: 78")
            + "etcd: {flags: {quota-backend-bytes: 4294967296}}\n");
    // the cluster's lock ends with the only master that holds it, and is taken anew
    Result upgraded = CLUSTER.mainstay("apply", "--yes", "--reboot", "m1");
    assertThat(upgraded.exit()).as(upgraded.toString()).isZero();
    CLUSTER.applyChangesNothing();
    assertThat(CLUSTER.on("m1", "readlink /proc/$(pgrep -ox haproxy)/exe"))
        .startsWith("/usr/local/lib/mainstay/");
    for (String node : List.of("m1", "w1")) {
      assertThat(CLUSTER.on(node, "grep maxPods /var/lib/kubelet/config.yaml")).contains("78");
    }
    assertThat(CLUSTER.on("m1", "tr '\\0' '\\n' < /proc/$(pgrep -x etcd)/cmdline"))
        .contains("--quota-backend-bytes=4294967296");
    assertThat(
            CLUSTER.kubectl("get nodes -o jsonpath='{.items[*].status.nodeInfo.kubeletVersion}'"))
        .isEqualTo("v%1$s v%1$s".formatted(UpgradeE2E.NEXT));
    assertThat(CLUSTER.on("m1", "md5sum /etc/kubernetes/pki/ca.crt")).isEqualTo(authority);
  }

  /** The cluster says that it is older than its nodes then, and others are about to join. */
  @Test
  @Tag("long")
  @Order(2)
  void theSnapshotFromBeforeTheUpgradeCanBeRestored() {
    String name =
        CLUSTER
            .look("etcd", "backups")
            .out()
            .replaceFirst("(?s).* (etcd-before-upgrade-\\S+).*", "$1");
    Result restore = CLUSTER.mainstay("etcd", "restore", name, "--yes");
    assertThat(restore.exit()).as(restore.toString()).isZero();
    CLUSTER.applyTwice();
    assertThat(CLUSTER.kubectl("-n kube-system get configmap kubeadm-config -o yaml"))
        .contains("kubernetesVersion: v" + UpgradeE2E.NEXT);
    assertThat(CLUSTER.kubectl("-n kube-system get daemonset kube-proxy -o yaml"))
        .contains("kube-proxy:v" + UpgradeE2E.NEXT);
  }

  /** All that is left of the masters is a backup; the worker and its pods live on. */
  @Test
  @Tag("long")
  @Order(3)
  void aClusterWithoutMastersIsMadeAnewFromABackup(@TempDir Path folder) throws IOException {
    CLUSTER.kubectl(
        "create deployment served --image $(crictl images -o json | grep -o"
            + " 'registry.k8s.io/pause:[0-9.]*' | head -n 1)");
    CLUSTER.kubectl("wait --for condition=Available deployment/served --timeout 60s");
    String pod = CLUSTER.kubectl("get pods -l app=served -o 'jsonpath={.items[0].metadata.uid}'");
    Path identity = Files.writeString(folder.resolve("identity"), EtcdE2E.IDENTITY + "\n");
    Path backup = folder.resolve("grow.db.age");
    Result made =
        CLUSTER.mainstay(
            "etcd", "backup", "--out", backup.toString(), "--recipient", EtcdE2E.RECIPIENT);
    assertThat(made.exit()).as(made.toString()).isZero();
    String authority = CLUSTER.on("m1", "md5sum /etc/kubernetes/pki/ca.crt");
    NodeName master = new NodeName("m1");
    CLUSTER.playground.remove(master);
    CLUSTER.playground.add(Role.MASTER, master, PreparedHost.OPTIONS);
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file,
        Files.readString(file)
            .replaceFirst(
                "(?m)^ +m1: .*$",
                "  "
                    + java.util.regex.Matcher.quoteReplacement(
                        CLUSTER.playground.line(master).strip())));
    List<String> restore =
        new ArrayList<>(
            List.of(
                "etcd", "restore", backup.toString(), "--identity", identity.toString(), "--yes"));
    Result refused = CLUSTER.mainstay(restore.toArray(String[]::new));
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(6);
    assertThat(refused.err()).contains("--replace m1");
    restore.addAll(List.of("--replace", "m1", "--accept-new-host-keys"));
    Result restored = CLUSTER.mainstay(restore.toArray(String[]::new));
    assertThat(restored.exit()).as(restored.toString()).isZero();
    CLUSTER.applyChangesNothing();
    CLUSTER.isHealthy();
    assertThat(CLUSTER.on("m1", "md5sum /etc/kubernetes/pki/ca.crt")).isEqualTo(authority);
    assertThat(
            CLUSTER.kubectl(
                "get pods -l app=served -o 'jsonpath={.items[0].metadata.uid}"
                    + " {.items[0].status.containerStatuses[0].restartCount}'"))
        .isEqualTo(pod + " 0");
    CLUSTER.kubectl("delete deployment served");
  }

  @Test
  @Tag("long")
  @Order(4)
  void ctrlCStopsAfterTheRunningStepAndSaysHowToGoOn() throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    StringBuilder lines = new StringBuilder();
    for (String master : new String[] {"m2", "m3"}) {
      CLUSTER.playground.add(Role.MASTER, new NodeName(master), HostOptions.DEFAULT);
      lines.append("  ").append(CLUSTER.playground.line(new NodeName(master)).strip()).append('\n');
    }
    Files.writeString(file, Files.readString(file).replace("workers:\n", lines + "workers:\n"));
    Running apply = CLUSTER.program.start(CLUSTER.with("apply", "--yes", "-o", "json"));
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(100))
        .until(() -> CLUSTER.tryOn("m2", "ls /var/lib/mainstay/artifacts/*.part").exit() == 0);
    Program.local("kill", "-INT", String.valueOf(apply.process().pid()));
    Result interrupted = apply.await();
    assertThat(interrupted.exit()).as(interrupted.toString()).isEqualTo(130);
    assertThat(interrupted.err())
        .contains(
            "Stopping after the running steps", "hosts/deliver/m2  changed", "To continue, run `");
    assertThat(interrupted.out()).contains("\"hosts/deliver/m2\"");
    assertThat(interrupted.json().path("changes").asInt()).isPositive();
    assertThat(CLUSTER.mainstay("runs", "list").out()).contains("interrupted");
  }

  @Test
  @Tag("long")
  @Order(5)
  void oneMasterGrowsToThreeByTwoLinesInTheFile() {
    CLUSTER.applyTwice();
    var status = CLUSTER.isHealthy();
    assertThat(status.path("etcd").path("members").asInt()).isEqualTo(3);
    assertThat(status.path("etcd").path("canLose").asInt()).isEqualTo(1);
    assertThat(CLUSTER.on("w1", "grep -c 'server m' /etc/mainstay/haproxy.cfg")).isEqualTo("3\n");
    assertThat(CLUSTER.on("m1", "ls /var/lib/mainstay/backup")).contains("etcd-before-growth-");
    // the old hosts have the block of the new generation
    assertThat(CLUSTER.on("m1", "cat /etc/hosts")).contains("generation 2", "m3.grow.internal");
  }

  @Test
  @Order(6)
  void whatCannotBeDoneIsRefusedAndNothingIsChanged() throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    String text = Files.readString(file);
    String worker = text.lines().filter(line -> line.startsWith("  w1:")).findFirst().orElseThrow();
    try {
      Files.writeString(file, text.replace(worker + "\n", "").replace("workers:\n", ""));
      Result removal = CLUSTER.mainstay("apply", "--yes");
      assertThat(removal.exit()).as(removal.toString()).isEqualTo(6);
      assertThat(removal.err()).contains("w1: in the cluster but not in the cluster file");
      Files.writeString(file, text.replace(UpgradeE2E.NEXT, FirstRelease.KUBERNETES));
      Result back = CLUSTER.mainstay("plan");
      assertThat(back.exit()).as(back.toString()).isEqualTo(6);
      assertThat(back.err()).contains("[downgrade-not-supported]");
    } finally {
      Files.writeString(file, text);
    }
    CLUSTER.applyChangesNothing();
  }
}
