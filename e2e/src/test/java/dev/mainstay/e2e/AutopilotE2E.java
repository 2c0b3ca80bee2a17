package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.Program.Running;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.Playground;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** One cluster that nobody repairs by hand: it moves, then loses a master and a worker. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AutopilotE2E {
  private static final Cluster CLUSTER = new Cluster("auto", Program.here());
  private static final Playground PLAYGROUND = CLUSTER.playground;
  private static final Path FILE = PLAYGROUND.clusterFile();

  private final List<Running> instances = new ArrayList<>();

  @BeforeAll
  static void create() throws IOException {
    CLUSTER.down();
    PLAYGROUND.up(PreparedHost.SPEC.withWorkers(1), PlaygroundProgress.SILENT);
    PLAYGROUND.add(Role.MASTER, new NodeName("s1"), HostOptions.DEFAULT);
    PLAYGROUND.add(Role.WORKER, new NodeName("s2"), PreparedHost.OPTIONS);
    CLUSTER.set("secrets", "{encrypt: true}");
    CLUSTER.set("spares", "{s1: %s, s2: %s} # in rack 7".formatted(address("s1"), address("s2")));
    CLUSTER.set(
        "autopilot",
        "{addresses: {search: [%s]}, replace: {after: 30s, perDay: 2}}".formatted(range()));
    CLUSTER.applyTwice();
  }

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  @AfterEach
  void killInstances() {
    for (Running instance : instances) {
      instance.process().destroyForcibly();
      System.out.println(instance.await().err());
    }
    instances.clear();
  }

  private static Address address(String host) {
    return PLAYGROUND.host(new NodeName(host)).address();
  }

  private static Cidr range() {
    return Cidr.around(address("m1") + "/24").orElseThrow();
  }

  private void startInstance() {
    instances.add(CLUSTER.program.start(CLUSTER.with("autopilot", "-v")));
  }

  private void awaitOutput(String text) {
    eventually(() -> {
      StringBuilder all = new StringBuilder();
      for (Running instance : instances) {
        all.append(Files.readString(instance.err()));
      }
      assertThat(all).contains(text);
    });
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofMinutes(7))
        .untilAsserted(assertion);
  }

  private static List<String> history() {
    return CLUSTER
        .succeeds("autopilot", "status", "-o", "json")
        .json()
        .path("history")
        .valueStream()
        .map(entry ->
            entry.at("/changes/0/kind").asString() + " " + entry.path("outcome").asString())
        .toList();
  }

  private static void updateFile(String change) {
    Result status = CLUSTER.mainstay("status");
    assertThat(status.out() + status.err()).containsOnlyOnce("[cluster-file-outdated]");
    Result refused = CLUSTER.mainstay("apply", "--yes");
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(6);
    assertThat(refused.err()).contains("cluster-file-outdated", change);
    CLUSTER.succeeds("autopilot", "update-file");
    assertThat(FILE).content().contains("# in rack 7");
  }

  private static List<String> certificates() {
    return Stream.of("m1", "m2", "m3")
        .map(master ->
            CLUSTER.on(master, "find /etc/kubernetes/pki -type f | sort | xargs sha256sum"))
        .toList();
  }

  @Test
  @Order(1)
  void aHealthyClusterNeedsNothing() {
    assertThat(CLUSTER.isHealthy().path("spares").findValuesAsString("state"))
        .containsExactly("ready", "ready");
    assertThat(CLUSTER.succeeds("autopilot", "--once").out()).contains("No action is due");
    assertThat(history()).isEmpty();
    assertThat(CLUSTER.succeeds("autopilot", "status").out()).contains("No instance has sent");
  }

  @Test
  @Order(2)
  void allHostsBootWithNewAddressesWhileTheFileHasAPendingEdit() throws IOException {
    List<String> before = certificates();
    CLUSTER.set("kubelet", "{maxPods: 77}");
    Map<NodeName, Address> addresses = new HashMap<>();
    PLAYGROUND
        .hosts()
        .forEach(host -> addresses.put(host.name(), range().address(100 + addresses.size())));
    addresses.put(new NodeName("m1"), address("m2"));
    addresses.put(new NodeName("w1"), address("m1"));
    addresses.keySet().forEach(PLAYGROUND::stop);
    PLAYGROUND.move(addresses, false);
    addresses.keySet().forEach(PLAYGROUND::start);
    startInstance();
    startInstance();
    awaitOutput("has finished this action");
    eventually(() -> assertThat(history()).containsExactly("move done"));
    eventually(() ->
        assertThat(CLUSTER.succeeds("autopilot", "status").out())
            .contains("An instance is running"));
    killInstances();
    assertThat(certificates()).isEqualTo(before);
    assertThat(CLUSTER.kubectl("-n kube-system get configmap mainstay -o yaml"))
        .contains(address("m3").value())
        .doesNotContain("maxPods");
    Result status = CLUSTER.mainstay("status", "-o", "json");
    assertThat(status.json().path("nodes").findValuesAsString("address"))
        .contains(address("m3").value());
    updateFile("change the address of m1");
    assertThat(FILE).content().contains("maxPods: 77");
    CLUSTER.set("kubelet", "");
    CLUSTER.isHealthy(Duration.ofMinutes(2));
  }

  @Test
  @Order(3)
  void duringAPauseAPersonSearches() {
    CLUSTER.succeeds("autopilot", "pause");
    PLAYGROUND.move(Map.of(new NodeName("w1"), range().address(120)), false);
    assertThat(CLUSTER.succeeds("autopilot", "--once").out()).contains("paused");
    CLUSTER.succeeds("autopilot", "resume");
    Result preview = CLUSTER.mainstay("autopilot", "--dry-run");
    assertThat(preview.exit()).as(preview.toString()).isEqualTo(10);
    assertThat(CLUSTER.on("m1", "cat /etc/hosts")).doesNotContain(address("w1").value());
    CLUSTER.succeeds("apply", "--yes", "--search", range().toString());
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(4)
  void aMasterIsFencedAndReplacedDespiteARestart() throws IOException {
    NodeName dead = new NodeName("m3");
    try (PowerSwitch power = new PowerSwitch(CLUSTER)) {
      Files.writeString(FILE.resolveSibling("fence.sh"), power.script());
      CLUSTER.set(
          "failover",
          "{evictAfter: 5m, fence: {script: fence.sh, env: {PASSWORD: " + power.password + "}}}");
      CLUSTER.succeeds("apply", "--yes");
      CLUSTER.kubectl(
          """
          run writer --image %s --overrides '{"spec":{"nodeName":"m3.auto.internal","volumes":[{"name":"data","nfs":{"server":"nas","path":"/"}}]}}'\
          """
              .formatted(DefaultBundle.FLANNEL_IMAGE));
      PLAYGROUND.cut(dead);
      startInstance();
      eventually(() ->
          assertThat(CLUSTER.journalOfLastRun())
              .contains("\"started\",\"step\":\"masters/join/s1"));
      killInstances();
      CLUSTER.succeeds("autopilot", "--once");
      assertThat(power.requests()).containsExactly("m3");
    }
    assertThat(history()).containsExactly("move done", "replace done");
    PLAYGROUND.start(dead);
    PLAYGROUND.heal(dead);
    updateFile("replace m3 with the spare s1");
    CLUSTER.set("failover", "");
    CLUSTER.applyTwice();
    eventually(() ->
        CLUSTER.on("m3", "crictl logs $(crictl ps -q --name etcd) 2>&1 | grep -q pre-candidate"));
    assertThat(CLUSTER.isHealthy().at("/etcd/healthy").asInt()).isEqualTo(3);
    assertThat(CLUSTER.kubectl("get nodes -o name")).contains("s1.").doesNotContain("m3.");
    CLUSTER.on("m3", "test -s /var/lib/etcd/member/snap/db");
    PLAYGROUND.stop(dead);
  }

  @Test
  @Order(5)
  void anUnfencedWorkerKeepsItsStatefulPodAndCannotReturn() {
    CLUSTER.kubectl(
        """
        apply -f - <<'EOF'
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: db}
        spec:
          selector: {matchLabels: {app: db}}
          template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: "%s", command: %s}]}}
        ---
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: disk}
        spec:
          capacity: {storage: 1Gi}
          accessModes: [ReadWriteOnce]
          local: {path: /srv}
          nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [w1.auto.internal]}]}]}}
        EOF\
        """
            .formatted(DefaultBundle.FLANNEL_IMAGE, DefaultBundle.WEB_SERVER));
    CLUSTER.kubectl("rollout status statefulset/db --timeout 2m");
    PLAYGROUND.cut(new NodeName("w1"));
    startInstance();
    awaitOutput("it has local data: the local volume disk");
    assertThat(CLUSTER.status().path("problems").toString())
        .contains("is not replaced, because it has local data");
    CLUSTER.kubectl("delete persistentvolume disk");
    awaitOutput("has finished this action");
    awaitOutput("was replaced without fencing");
    PLAYGROUND.heal(new NodeName("w1"));
    updateFile("replace w1 with the spare s2");
    assertThat(CLUSTER.isHealthy().path("problems").toString()).contains("replaced-node-kept");
    CLUSTER.applyChangesNothing();
    assertThat(CLUSTER.kubectl("get pod db-0 -o wide")).contains("w1.");

    CLUSTER.kubectl("delete node w1.auto.internal");
    assertThat(
            CLUSTER
                .tryOn(
                    "w1",
                    """
                    kubectl --kubeconfig /etc/kubernetes/kubelet.conf --server https://m1.auto.internal:6443 create --validate=false -f - \
                    <<< '{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "w1.auto.internal"}}'
                    """)
                .stderr())
        .contains("Mainstay has replaced this node");
  }

  @Test
  @Tag("long")
  @Order(6)
  void aNewMachineCanTakeTheNameOfAReplacedNode() throws IOException {
    CLUSTER.anotherMachine("w1");
    Files.writeString(
        FILE,
        Files.readString(FILE).replace("workers:\n", "workers:\n  w1: " + address("w1") + "\n"));
    CLUSTER.applyTwice();
  }
}
