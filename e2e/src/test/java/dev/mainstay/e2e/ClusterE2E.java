package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.cli.SameProcess;
import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.Program.Running;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/**
 * Creates a highly available cluster on empty hosts, killing the run on the way, and then checks
 * each guarantee on the hosts. The classes that share a cluster continue with this one.
 */
@Order(SharedCluster.ORDER)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ClusterE2E {
  private static final List<String> MASTERS = SharedCluster.MASTERS;
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final Map<String, String> HOSTS_INODE = new HashMap<>();

  @BeforeAll
  static void makeHosts() {
    SharedCluster.makeHosts(PlaygroundSpec.DEFAULT);
    for (String host : SharedCluster.NODES) {
      HOSTS_INODE.put(host, CLUSTER.on(host, "stat -c %i /etc/hosts"));
    }
  }

  @Test
  @Order(0)
  void planShowsEveryStepAndChangesNothing() {
    Result plan = CLUSTER.mainstay("plan", "-o", "json");
    assertThat(plan.exit()).as(plan.toString()).isEqualTo(10);
    List<String> reasons = new ArrayList<>();
    plan.json()
        .path("phases")
        .forEach(phase ->
            phase.path("steps").forEach(step -> reasons.add(step.path("reason").asString(""))));
    assertThat(reasons)
        .contains("ARTIFACTS_MISSING", "CLUSTER_MISSING", "NODE_MISSING", "NETWORK_DIFFERS");
    SharedCluster.isAsBefore("m1");
    assertThat(CLUSTER.mainstay("status").exit()).isEqualTo(12);
  }

  /** From there the others get it, also what came before the run was killed. */
  @Test
  @Tag("long")
  @Order(1)
  void overASlowLineEachArtifactIsSentToOneHost() throws IOException {
    String bridge = CLUSTER.bridge();
    Path sent = Path.of("/sys/class/net", bridge, "statistics/tx_bytes");
    long before = Long.parseLong(Files.readString(sent).strip());
    String limit = "root tbf rate 100mbit burst 1mb latency 50ms";
    Program.local("bash", "-c", "tc qdisc add dev " + bridge + " " + limit);
    try {
      Running halfway = CLUSTER.program.start(CLUSTER.with("apply", "--yes"));
      try {
        await()
            .atMost(Duration.ofMinutes(5))
            .until(() -> Long.parseLong(Files.readString(sent).strip()) - before > 200_000_000);
      } finally {
        halfway.kill();
      }
      // and once more when the first host has them all
      assertThat(CLUSTER.killWhen("hosts/configure")).isTrue();
      Result delivery = CLUSTER.mainstay("apply", "--yes", "--only", "hosts/deliver");
      assertThat(delivery.exit()).as(delivery.toString()).isZero();
    } finally {
      Program.local("tc", "qdisc", "del", "dev", bridge, "root");
    }
    long megabytes = (Long.parseLong(Files.readString(sent).strip()) - before) / 1_000_000;
    System.out.printf("e2e: %d MB were sent to four hosts%n", megabytes);
    // to each of them they would be more than 300
    assertThat(megabytes).isLessThan(450);
    for (String host : SharedCluster.NODES) {
      CLUSTER.on(host, "! ls /var/lib/mainstay/shared 2> /dev/null");
    }
  }

  /** Killed at the start of a step of each phase; every next run goes on where the last one was. */
  @Test
  @Tag("long")
  @Order(2)
  void anApplyCanBeKilledInEveryPhase() throws IOException {
    int killed = 0;
    for (String step :
        List.of(
            "hosts/configure",
            "hosts/images",
            "masters/init/m1",
            "masters/init/m1/finish",
            "cluster/addons",
            "workers/join")) {
      killed += CLUSTER.killWhen(step) ? 1 : 0;
    }
    // a step outlives its control machine, so that one or the other may be done before its turn
    assertThat(killed).as("runs that were killed in the middle").isGreaterThanOrEqualTo(5);
  }

  @Test
  @Order(3)
  void aKilledApplyIsContinuedByTheNextOne() throws IOException {
    assertThat(CLUSTER.killWhen("masters/join/m2")).isTrue();
    whatItWasMadeWithIsKnownAlready();
    Running resumed = CLUSTER.program.start(CLUSTER.with("runs", "resume", "--yes"));
    anotherApplyIsRefusedBesideIt(resumed);
    Result ended = resumed.await();
    assertThat(ended.exit()).as(ended.toString()).isZero();
    CLUSTER.isHealthy();
  }

  /** With who changes the cluster, and since when. */
  private static void anotherApplyIsRefusedBesideIt(Running run) {
    String process = "process " + run.process().pid();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> CLUSTER.tryOn("m1", "cat /run/mainstay/run.owner").stdout().contains(process));
    Result second = CLUSTER.mainstay("apply", "--yes");
    assertThat(second.exit()).as(second.toString()).isEqualTo(7);
    assertThat(second.err()).contains(process + ", since 20");
  }

  /** Before all have joined: no later file may say otherwise. */
  private static void whatItWasMadeWithIsKnownAlready() throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    String before = Files.readString(file);
    Files.writeString(file, before.replace("[10.244.0.0/16, ", "[10.200.0.0/16, "));
    try {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> {
            Result plan = CLUSTER.mainstay("plan");
            assertThat(plan.exit()).as(plan.toString()).isEqualTo(6);
            assertThat(plan.err())
                .contains("network.pods: 10.200.0.0/16,fd00:10:244::/56 instead of 10.244.0.0/16,");
          });
    } finally {
      Files.writeString(file, before);
    }
  }

  @Test
  @Order(4)
  void aSecondApplyChangesNothing() {
    Cluster.changedNothing(CLUSTER.mainstay("apply", "--yes", "-o", "json"));
    assertThat(CLUSTER.mainstay("plan").exit()).isZero();
  }

  @Test
  @Order(4)
  void allNodesAreReadyAsAWorkerSeesThemThroughItsOwnProxy() {
    Result kubeconfig = CLUSTER.mainstay("kubeconfig");
    assertThat(kubeconfig.exit()).as(kubeconfig.toString()).isZero();
    String nodes =
        CLUSTER.on(
            "w1",
            "kubectl --kubeconfig /dev/stdin --context "
                + SharedCluster.NAME
                + " get nodes --no-headers <<'EOF'\n"
                + kubeconfig.out()
                + "EOF\n");
    assertThat(nodes.lines()).hasSize(4).allMatch(line -> line.contains(" Ready "));
    assertThat(nodes)
        .contains("m1.shared.internal", "w1.shared.internal", "v" + DefaultBundle.VERSION);
  }

  @Test
  @Order(5)
  void etcdMembersAreKnownByName() {
    for (String master : MASTERS) {
      String members = CLUSTER.on(master, Cluster.etcdctl("member list"));
      assertThat(members.lines()).hasSize(3);
      for (String member : MASTERS) {
        assertThat(members)
            .contains(
                "started, %1$s.shared.internal, https://%1$s.shared.internal:2380, https://%1$s.shared.internal:2379, false"
                    .formatted(member));
      }
    }
  }

  @Test
  @Order(6)
  void mastersSpeakToThemselvesAndWorkersToAllMasters() {
    // On a busy machine, a proxy may briefly mark a slow master as down.
    await().atMost(Duration.ofMinutes(1)).untilAsserted(ClusterE2E::expectedBackendsAreUp);
    for (String host : SharedCluster.NODES) {
      assertThat(CLUSTER.on(host, "ss -Hltn 'sport = :7443' | awk '{print $4}'").strip())
          .as("the endpoint of %s is on loopback alone", host)
          .isEqualTo("127.0.0.1:7443");
      assertThat(CLUSTER.on(host, "getent hosts api.shared.internal")).startsWith("127.0.0.1 ");
      assertThat(CLUSTER.on(host, "systemctl show -p Before --value mainstay-proxy.service"))
          .contains("kubelet.service");
    }
  }

  private static void expectedBackendsAreUp() {
    for (JsonNode node : CLUSTER.status().path("nodes")) {
      List<String> up = new ArrayList<>();
      node.path("proxy")
          .path("backends")
          .forEach(backend -> {
            assertThat(backend.path("up").asBoolean(false)).as(node.toString()).isTrue();
            up.add(backend.path("name").asString(""));
          });
      if (node.path("role").asString("").equals("master")) {
        assertThat(up).containsExactly(node.path("name").asString(""));
      } else {
        assertThat(up).containsExactlyInAnyOrderElementsOf(MASTERS);
      }
    }
  }

  @Test
  @Order(7)
  void kubeconfigsOfMastersLeadToTheirOwnApiserver() {
    for (String master : MASTERS) {
      for (String component : List.of("kubelet", "controller-manager", "scheduler")) {
        assertThat(
                CLUSTER
                    .on(master, "sed -n 's/^ *server: //p' /etc/kubernetes/" + component + ".conf")
                    .strip())
            .isEqualTo("https://127.0.0.1:6443");
      }
    }
    assertThat(CLUSTER.on("w1", "sed -n 's/^ *server: //p' /etc/kubernetes/kubelet.conf").strip())
        .isEqualTo("https://api.shared.internal:7443");
  }

  @Test
  @Order(8)
  void certificatesCarryNames() {
    for (String master : MASTERS) {
      String own = "DNS:" + master + ".shared.internal";
      assertThat(names(master, "/etc/kubernetes/pki/apiserver.crt"))
          .contains(own, "DNS:api.shared.internal", "DNS:*.shared.internal", "DNS:localhost");
      assertThat(names(master, "/etc/kubernetes/pki/etcd/peer.crt"))
          .contains(own, "DNS:*.shared.internal");
      assertThat(names(master, "/etc/kubernetes/pki/etcd/server.crt"))
          .contains(own, "DNS:*.shared.internal");
    }
  }

  private static String names(String host, String certificate) {
    return CLUSTER.on(host, "openssl x509 -noout -ext subjectAltName -in " + certificate);
  }

  @Test
  @Order(9)
  void hostsFilesKeptTheirInodeAndEtcdSeesThem() {
    for (String host : SharedCluster.NODES) {
      assertThat(CLUSTER.on(host, "stat -c %i /etc/hosts")).isEqualTo(HOSTS_INODE.get(host));
      assertThat(CLUSTER.on(host, "cat /etc/hosts"))
          .contains("# BEGIN mainstay shared generation 1\n127.0.0.1 api.shared.internal\n")
          .contains("#mainstay# 127.0.1.1");
    }
    for (String master : MASTERS) {
      String etcd = "$(pgrep -x etcd)";
      assertThat(CLUSTER.on(master, "stat -L -c %i /proc/" + etcd + "/root/etc/hosts"))
          .isEqualTo(HOSTS_INODE.get(master));
      assertThat(
              CLUSTER.on(
                  master,
                  "grep -c 'host: 127.0.0.1' /etc/kubernetes/manifests/kube-apiserver.yaml"))
          .isEqualTo("3\n");
    }
  }

  @Test
  @Order(10)
  void secretsAreNowhereTheyShouldNotBe() throws IOException {
    for (String host : SharedCluster.NODES) {
      assertThat(CLUSTER.tryOn(host, "ls /etc/mainstay/kubeadm/discovery.conf").exit()).isNotZero();
      assertThat(CLUSTER.tryOn(host, "ls /etc/mainstay/kubeadm/join.yaml").exit()).isNotZero();
      assertThat(
              CLUSTER
                  .tryOn(
                      host,
                      "find /etc/kubernetes -name '*.key' -o -name '*.conf' | xargs -r stat -c '%a"
                          + " %n' | grep -v '^600 '")
                  .stdout())
          .isEmpty();
    }
    for (Path run : CLUSTER.runs()) {
      assertThat(Files.readString(run.resolve("journal.jsonl")))
          .doesNotContain("PRIVATE KEY")
          .doesNotContainPattern("[a-z0-9]{6}\\.[a-z0-9]{16}");
    }
  }

  @Test
  @Order(11)
  void podsOnEveryNodeReachEachOtherAndAServiceByItsName() {
    try (EchoPods pods = new EchoPods(CLUSTER::kubectl)) {
      pods.reachEachOther(2 * SharedCluster.NODES.size());
    }
  }

  @Test
  @Order(11)
  void noNodeHasAllPodsOfTheClustersDns() {
    // which kubeadm starts while there is one; E2Es of nodes that come and go look at plans
    assertThat(dnsNodes()).hasSize(2).doesNotHaveDuplicates();
  }

  private static List<String> dnsNodes() {
    return CLUSTER
        .kubectl(
            "-n kube-system get pods -l k8s-app=kube-dns -o jsonpath='{range"
                + " .items[*]}{.spec.nodeName}{\"\\n\"}{end}'")
        .lines()
        .toList();
  }

  @Test
  @Order(12)
  void theClusterKeepsItsOwnDescription() {
    assertThat(
            CLUSTER.kubectl(
                "-n kube-system get configmap mainstay -o jsonpath='{.data.cluster\\.json}'"))
        .contains("\"name\":\"shared\"", "\"clusterId\":", "\"m3\"");
  }

  @Test
  @Order(12)
  void aConfigurationStoredByANewerVersionIsLeftAlone() {
    // A leading digit makes any format a later one.
    String replace =
        "-n kube-system get configmap mainstay -o json | sed 's/format\\\\\":%s/format\\\\\":%s/' |"
            + " kubectl --kubeconfig /etc/kubernetes/admin.conf replace -f -";
    CLUSTER.kubectlOn("m1", replace.formatted("", "9"));
    Result refused = CLUSTER.mainstay("apply", "--yes", "-o", "json");
    String problems = CLUSTER.status().path("problems").toString();
    CLUSTER.kubectlOn("m1", replace.formatted("9", ""));

    assertThat(refused.exit()).as(refused.toString()).isEqualTo(6);
    assertThat(refused.json().at("/error/code").asString(""))
        .isEqualTo("stored-configuration-too-new");
    assertThat(problems).contains("stored-configuration-too-new");
  }

  @Test
  @Order(15)
  void aPlanThatWaitsForAnAnswerBlocksNobodyAndRunsOnlyIfItIsUnchanged() {
    CLUSTER.on("w1", "rm /etc/crictl.yaml");
    AtomicInteger questions = new AtomicInteger();

    SameProcess.Ended applied =
        SameProcess.answering(
            () -> {
              if (questions.incrementAndGet() == 1) {
                // takes the lock, and has nothing to do
                Result other = CLUSTER.mainstay("certs", "renew", "--yes");
                assertThat(other.exit()).as(other.toString()).isZero();
                CLUSTER.on("m2", "rm /etc/crictl.yaml");
              }
              return "yes";
            },
            CLUSTER.with("apply"));

    assertThat(applied.exit()).as(applied.err()).isZero();
    assertThat(questions).hasValue(2);
    assertThat(applied.err())
        .containsSubsequence(
            "w1: repair", "The plan changed", "m2: repair", "hosts/configure/m2  changed");
  }

  /** It would be a line each second on every worker. */
  @Test
  @Order(13)
  void noKubeletMissesTheFolderOfStaticPods() {
    for (String host : SharedCluster.NODES) {
      assertThat(CLUSTER.on(host, "journalctl -u kubelet -o cat"))
          .as(host)
          .isNotBlank()
          .doesNotContain("Unable to read config path");
    }
  }

  @Test
  @Order(14)
  void onlyTheNamedPhasesRun() {
    CLUSTER.on(
        "w1",
        "systemctl stop mainstay-repair; echo '# changed' >> /etc/mainstay/haproxy.cfg; sed -i"
            + " '/m2.shared/d' /etc/hosts");
    Result other = CLUSTER.mainstay("apply", "--yes", "--only", "masters");
    assertThat(other.exit()).as(other.toString()).isZero();
    assertThat(other.out()).contains("Nothing to do in masters");
    Result part = CLUSTER.mainstay("apply", "--yes", "--only", "hosts", "--only", "workers");
    assertThat(part.exit()).as(part.toString()).isZero();
    assertThat(part.err()).contains("hosts/configure/w1  changed").doesNotContain("cluster/verify");
    assertThat(CLUSTER.on("w1", "grep -c m2.shared.internal /etc/hosts")).isEqualTo("1\n");
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(16)
  void anotherMachineAtAnAddressIsRefused() throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    String text = Files.readString(file);
    Map<String, String> addresses = new HashMap<>();
    CLUSTER
        .playground
        .hosts()
        .forEach(host -> addresses.put(host.name().value(), host.address().value()));
    String w1 = "w1: " + addresses.get("w1");
    String m3 = "m3: " + addresses.get("m3");
    try {
      Files.writeString(
          file,
          text.replace(w1, "w1: " + addresses.get("m3")).replace(m3, "m3: " + addresses.get("w1")));
      Result apply = CLUSTER.mainstay("apply", "--yes");
      assertThat(apply.exit()).as(apply.toString()).isEqualTo(4);
      assertThat(apply.err()).contains("w1 (" + addresses.get("m3") + ")", "[host-key-changed]");
      assertThat(apply.err().split("SHA256:", -1)).as("both fingerprints").hasSizeGreaterThan(2);
    } finally {
      Files.writeString(file, text);
    }
    CLUSTER.applyChangesNothing();
  }
}
