package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** What keeps a server, and what moves before it is deleted. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RemovalE2E {
  private static final Cluster CLUSTER = new Cluster("guarded", Program.here());

  @BeforeAll
  static void create() throws IOException {
    CLUSTER.upWithProvider(1, 2);
    CLUSTER.set("etcd", "{backup: {keep: 2}}");
    CLUSTER.succeeds("apply", "--yes");
  }

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  private static List<String> servers() {
    return CLUSTER.playground.hosts().stream().map(host -> host.name().value()).toList();
  }

  private static String fails(int exit, String... arguments) {
    Program.Result result = CLUSTER.mainstay(arguments);
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result.err();
  }

  /** Runs a Deployment with one pod. {@code fields} are part of the pod's spec. */
  private static void deploy(String name, String fields) {
    CLUSTER.kubectl(
        """
        apply -f - <<EOF
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: %s}, spec: {selector: {matchLabels: {app: %1$s}},
          template: {metadata: {labels: {app: %1$s}}, spec: {%s, containers: [{name: pause, imagePullPolicy: Never,
            image: '$(crictl images -o json | grep -o 'registry.k8s.io/pause:[0-9.]*' | head -n 1)'}]}}}}
        EOF
        """
            .formatted(name, fields));
  }

  private static void isAvailable(String deployment, int seconds) {
    CLUSTER.kubectl(
        "wait --for condition=Available deployment/%s --timeout %ds"
            .formatted(deployment, seconds));
  }

  @Test
  @Order(1)
  void aNewCheckoutWorksWithTheAddressOfAMasterWhileTheProviderHangs(@TempDir Path checkout)
      throws IOException {
    Path provider = Files.writeString(checkout.resolve("provider"), "#!/bin/sh\nexit 1\n");
    assertThat(provider.toFile().setExecutable(true)).isTrue();
    String file =
        Files.writeString(
                checkout.resolve("cluster.yaml"),
                Files.readString(CLUSTER.playground.clusterFile())
                    .replaceFirst("command: .*", "command: provider"))
            .toString();
    Program.Result unknown = CLUSTER.program.run("status", "-f", file);
    assertThat(unknown.exit()).as(unknown.toString()).isOne();
    assertThat(unknown.err())
        .contains("the provider is unavailable", "--master-address")
        .doesNotContain("0.0.0.0");

    String master = CLUSTER.playground.host(new NodeName("m1")).address().value();
    assertThat(
            CLUSTER
                .program
                .run("status", "-f", file, "--master-address", master, "--accept-new-host-keys")
                .toString())
        .contains("healthy", "w2", "servers-unknown");
    Files.writeString(provider, "#!/bin/sh\nexec sleep 600\n");
    assertThat(CLUSTER.program.run("status", "-f", file).toString())
        .contains("healthy", "has not responded within 5s");
    for (Program.Result result :
        List.of(
            CLUSTER.program.run("etcd", "backup", "-f", file),
            CLUSTER.program.run("kubeconfig", "-f", file, "--out", checkout + "/kubeconfig"))) {
      assertThat(result.exit()).as(result.toString()).isZero();
    }
  }

  @Test
  @Order(2)
  void aReplacementNeedsConsentAndKeepsTheLastNodeOfAnApplication() throws IOException {
    CLUSTER.kubectl("label node w1.guarded.internal w2.guarded.internal tier=web");
    deploy("web", "nodeSelector: {tier: web}");
    deploy("broken", "nodeSelector: {tier: none}");
    isAvailable("web", 60);
    CLUSTER.set("pools", "{big: {machine: {type: large}}}");
    CLUSTER.set("workers", "{w: {count: 2, pool: big}}");
    assertThat(fails(6, "apply")).contains("removal-not-confirmed", "apply --yes");
    assertThat(servers()).containsExactly("m1", "w1", "w2");

    assertThat(fails(1, "apply", "--yes"))
        .contains(
            "evicted-pods-not-ready",
            "default/ReplicaSet/web-",
            "didn't match Pod's node affinity/selector")
        .doesNotContain("broken", "The nodes are replaced");
    assertThat(servers()).containsExactlyInAnyOrder("m1", "w2", "w3", "w4");
    isAvailable("web", 0);
    assertThat(CLUSTER.kubectl("get nodes")).doesNotContain("SchedulingDisabled");
  }

  private static void killApplyWhen(Callable<Boolean> condition) {
    Program.Running apply = CLUSTER.program.start(CLUSTER.with("apply", "--yes"));
    try {
      await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(200)).until(condition);
    } finally {
      apply.kill();
    }
  }

  @Test
  @Order(3)
  void anInterruptedReplacementResumesUnderTheSameRules() {
    killApplyWhen(() ->
        CLUSTER.kubectl("get pods -l app=web").matches("(?s)NAME[^\n]*\n[^\n]*Pending[^\n]*\n"));
    assertThat(fails(1, "apply", "--yes")).contains("evicted-pods-not-ready");
    isAvailable("web", 0);

    CLUSTER.kubectl("label node w3.guarded.internal tier=web");
    killApplyWhen(() -> !CLUSTER.kubectl("get nodes").contains("w2."));
    assertThat(servers()).contains("w2");
    CLUSTER.applyTwice();
    assertThat(servers()).containsExactlyInAnyOrder("m1", "w3", "w4");
    isAvailable("web", 0);
  }

  @Test
  @Order(4)
  void aSmallerCountPrefersAnEmptyNodeAndNamesVolumes() throws IOException {
    CLUSTER.kubectl("delete deployment web");
    CLUSTER.kubectl(
        """
        apply -f - <<EOF
        {apiVersion: v1, kind: PersistentVolume, metadata: {name: data}, spec: {capacity: {storage: 1Gi},
          accessModes: [ReadWriteOnce], local: {path: /srv}, nodeAffinity: {required: {nodeSelectorTerms:
            [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [w4.guarded.internal]}]}]}}}}
        ---
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
        EOF
        """);
    deploy("db", "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]");
    isAvailable("db", 90);
    CLUSTER.set("workers", "{w: {count: 1, pool: big}}");
    assertThat(fails(6, "apply", "--yes")).contains("apply --remove w3 --yes").doesNotContain("w4");
    CLUSTER.set("workers", "{w: {count: 0, pool: big}}");
    assertThat(fails(6, "apply", "--yes", "--remove", "w3"))
        .contains("the local volume default/data", "--remove w3 --remove w4");
    assertThat(servers()).containsExactlyInAnyOrder("m1", "w3", "w4");
    assertThat(fails(6, "apply", "--yes", "--remove", "w3", "--remove", "w4"))
        .contains("--accept-loss default/data");
    assertThat(
            CLUSTER
                .succeeds(
                    "apply",
                    "--yes",
                    "--remove",
                    "w3",
                    "--remove",
                    "w4",
                    "--accept-loss",
                    "default/data")
                .err())
        .contains("this data is lost: the local volume default/data on w4");
    assertThat(servers()).containsExactly("m1");
  }

  @Test
  @Order(5)
  void theSuccessorOfAMasterKeepsItsBackupsUntilItHasItsOwn() {
    String backUp = "bash /etc/mainstay/etcd-backup.sh";
    String name = CLUSTER.on("m1", backUp).replaceFirst("(?s).*/(guarded-m1-\\w+[.]db):.*", "$1");
    CLUSTER.succeeds("apply", "--replace", "m1");
    assertThat(servers()).containsExactly("m2");
    assertThat(CLUSTER.succeeds("etcd", "backups").out()).contains(name, "before.db");
    CLUSTER.succeeds("etcd", "verify", name);

    CLUSTER.on("m2", "touch -d '1 year ago' /var/lib/mainstay/etcd-backups/inherited/*; " + backUp);
    assertThat(CLUSTER.succeeds("etcd", "backups").out()).contains(name);
    CLUSTER.on("m2", backUp);
    assertThat(CLUSTER.succeeds("etcd", "backups").out()).doesNotContain(name);
  }
}
