package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.databind.JsonNode;

/**
 * Upgrades a cluster to the next minor version while it is in use, removes a worker and resets the
 * cluster.
 */
@Order(SharedCluster.ORDER + 8)
@ExtendWith({UpgradeE2E.NextBundle.class, SharedCluster.class})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class UpgradeE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  static final String NEXT = "1.37.2";

  /** Runs first in each class of the suite, because a cluster slows down a build from source. */
  static final class NextBundle implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
      DefaultBundle.of(NEXT);
    }
  }

  @BeforeAll
  static void addWorker() throws IOException {
    SharedCluster.withSecondWorker();
  }

  /** Names of the pods that are served, one of which must always be there. */
  private static List<String> served() {
    return CLUSTER.kubectl("get pods -l app=served -o name").lines().toList();
  }

  /** The last of the classes that share it. */
  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  /**
   * @param flag of the apiserver
   * @param lines more of the cluster file
   */
  private static Result upgradeWith(String flag, String lines) throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    String before = Files.readString(file);
    String next = before.replaceFirst("(?m)^kubernetes: .*$", "kubernetes: " + NEXT) + lines;
    Files.writeString(
        file,
        next.contains("apiServer: {")
            ? next.replace("apiServer: {", "apiServer: {" + flag + ", ")
            : next + "apiServer: {" + flag + "}\n");
    try {
      return CLUSTER.mainstay("apply", "--yes");
    } finally {
      Files.writeString(file, before);
    }
  }

  @Test
  @Tag("long")
  @Order(0)
  void aCopyOfAManifestOrAWebhookStopsTheUpgradeBeforeItBegins() throws IOException {
    String manifest = "/etc/kubernetes/manifests/kube-scheduler.yaml";
    CLUSTER.on("m2", "cp " + manifest + " " + manifest + ".bak");
    Result copied = upgradeWith("v: 1", "");
    CLUSTER.on("m2", "rm " + manifest + ".bak");
    assertThat(copied.exit()).as(copied.toString()).isEqualTo(6);
    assertThat(copied.err()).contains("m2: " + manifest + ".bak");
    CLUSTER.kubectl(FaultsE2E.WEBHOOK.formatted("Validating"));
    Result rejected = upgradeWith("v: 1", "");
    CLUSTER.kubectl("delete validatingwebhookconfiguration guard");
    assertThat(rejected.exit()).as(rejected.toString()).isEqualTo(6);
    assertThat(rejected.err()).contains("guard.example.com", "Nothing was changed");
    CLUSTER.isHealthy(Duration.ofMinutes(1));
  }

  @Test
  @Tag("long")
  @Order(1)
  void aSettingThatTheNewVersionRejectsStopsNothing() throws IOException {
    String started =
        "get pods -n kube-system -l component=kube-apiserver -o"
            + " jsonpath='{.items[*].status.containerStatuses[*].containerID}'";
    String running = CLUSTER.kubectl(started);
    // a feature that 1.37 has for good, and no gate for
    Result refused =
        upgradeWith(
            "feature-gates: SidecarContainers=true",
            "kubeProxy: {featureGates: {SidecarContainers: true}}\n");
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(1);
    assertThat(refused.err())
        .contains("nothing was stopped")
        .containsPattern("kube-apiserver: .*unrecognized feature gate: SidecarContainers")
        .containsPattern("kube-proxy: .*unrecognized feature gate: SidecarContainers");
    assertThat(CLUSTER.kubectl(started)).isEqualTo(running);
    assertThat(
            CLUSTER.on(
                "m2", "ctr -n k8s.io images ls -q 'labels.\"io.cri-containerd.pinned\"==pinned'"))
        .as("a rollback needs the old images")
        .contains("kube-apiserver:v" + DefaultBundle.VERSION, "kube-apiserver:v" + NEXT);
    staysAtTheOldVersion();
  }

  @Test
  @Tag("long")
  @Order(2)
  void aMasterThatTheNewVersionDoesNotServeOnKeepsTheOldOne() throws IOException {
    // an API that 1.37 no longer has, of which the apiserver speaks when it begins
    Result failed = upgradeWith("runtime-config: scheduling.k8s.io/v1alpha2=true", "");
    assertThat(failed.exit()).as(failed.toString()).isEqualTo(1);
    assertThat(failed.err())
        .contains(
            "scheduling.k8s.io/v1alpha2",
            "it was rolled back to its old version and is healthy again");
    staysAtTheOldVersion();
  }

  private static void staysAtTheOldVersion() {
    CLUSTER.applyTwice();
    assertThat(
            CLUSTER.kubectl("get nodes -o jsonpath='{.items[*].status.nodeInfo.kubeletVersion}'"))
        .isEqualTo("v%1$s v%1$s v%1$s v%1$s v%1$s".formatted(DefaultBundle.VERSION));
    CLUSTER.isHealthy();
  }

  @Test
  @Order(3)
  void theClusterIsUpgradedWhileItIsUsed() throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    // The same run changes a setting, and removes those that SettingsE2E may have left.
    CLUSTER.set("controllerManager", "{terminated-pod-gc-threshold: 200}");
    Files.writeString(
        file,
        SettingsE2E.without("apiServer|scheduler|certificates", Files.readString(file))
            .replaceFirst("(?m)^kubernetes: .*$", "kubernetes: " + NEXT));
    CLUSTER.serve("served", 2, "");
    List<String> pods = served();
    Load load = Load.start(CLUSTER, "w1");
    // the control machine dies while a master has no control plane
    assertThat(CLUSTER.killWhen("masters/upgrade/m")).isTrue();
    Result upgrade = CLUSTER.mainstay("apply", "--yes", "-o", "json");
    Load.Tally tally = load.stop();
    assertThat(upgrade.exit()).as(upgrade.toString()).isZero();
    System.out.printf(
        "e2e: upgraded in %.1f s, %d requests, %d failed%n",
        upgrade.elapsed().toMillis() / 1000.0, tally.sent(), tally.failed());
    assertThat(tally.failures()).isEmpty();
    assertThat(
            CLUSTER.kubectl("get nodes -o jsonpath='{.items[*].status.nodeInfo.kubeletVersion}'"))
        .isEqualTo("v1.37.2 v1.37.2 v1.37.2 v1.37.2 v1.37.2");
    assertThat(CLUSTER.kubectl("get nodes")).doesNotContain("SchedulingDisabled");
    assertThat(served())
        .as("each was moved from a worker")
        .hasSize(2)
        .doesNotContainAnyElementsOf(pods);
    assertThat(
            CLUSTER.kubectl(
                "-n kube-system get pods -o jsonpath='{.items[*].spec.containers[*].image}'"))
        .doesNotContain("v1.36");
    assertThat(
            CLUSTER.kubectl(
                "-n kube-system get daemonset kube-proxy -o"
                    + " jsonpath='{.spec.updateStrategy.rollingUpdate.maxUnavailable}'"))
        .isEqualTo("2");
    assertThat(CLUSTER.kubectl("-n kube-system get poddisruptionbudgets")).contains("coredns");
    assertThat(CLUSTER.on("m2", "cat /etc/kubernetes/manifests/*.yaml"))
        .doesNotContain("audit-policy-file", "--bind-address=::")
        .contains("--terminated-pod-gc-threshold=200");
    CLUSTER.applyChangesNothing();
    for (JsonNode node : CLUSTER.status().path("nodes")) {
      assertThat(CLUSTER.on(node.path("name").asString(""), "ls /var/lib/mainstay /etc/kubernetes"))
          .doesNotContain("upgrade\n", "tmp\n");
    }
  }

  @Test
  @Tag("long")
  @Order(4)
  void hostsRebootOneAfterTheOther() {
    CLUSTER.on("w1", "touch /run/reboot-required");
    assertThat(CLUSTER.mainstay("status").out()).contains("mainstay apply --reboot w1");
    Result unasked = CLUSTER.mainstay("plan");
    assertThat(unasked.exit()).as(unasked.toString()).isZero();
    assertThat(unasked.err()).contains("w1", "--reboot-required");
    Result reboot =
        CLUSTER.mainstay("apply", "--yes", "--reboot-required", "--reboot", "m2", "--reboot", "w2");
    assertThat(reboot.exit()).as(reboot.toString()).isZero();
    assertThat(CLUSTER.on("w1", "ls /run")).doesNotContain("reboot-required");
    assertThat(CLUSTER.kubectl("get nodes")).doesNotContain("SchedulingDisabled", "NotReady");
    CLUSTER.isHealthy();
  }

  @Test
  @Order(5)
  void aWorkerIsDrainedAndRemoved() throws IOException {
    CLUSTER.serve("served", 2, "");
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(file, Files.readString(file).replaceFirst("(?m)^  w2: .*\n", ""));
    Result removal = CLUSTER.mainstay("apply", "--yes", "--remove", "w2");
    assertThat(removal.exit()).as(removal.toString()).isZero();
    assertThat(CLUSTER.kubectl("get nodes,pods -o wide")).doesNotContain("w2.");
    CLUSTER.on("w2", "! pgrep -x kubelet && test ! -e /etc/kubernetes && test ! -e /etc/mainstay");
  }

  @Test
  @Order(6)
  void resetGivesAHostBackAsItWasBeforeAllOfThis() {
    Result reset = CLUSTER.mainstay("reset", "--yes");
    assertThat(reset.exit()).as(reset.toString()).isZero();
    // what tests put there is theirs
    CLUSTER.on("w1", "rm -rf /root/.kube /root/*.yaml /etc/cloud");
    SharedCluster.isAsBefore("w1");
  }
}
