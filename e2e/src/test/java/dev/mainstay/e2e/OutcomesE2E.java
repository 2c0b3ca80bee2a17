package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.bundle.addons.CachedAddons;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.Program.Running;
import dev.mainstay.model.Address;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.databind.JsonNode;

/**
 * Incidents from public reports. Each test follows the printed advice, after which the cluster must
 * be healthy.
 */
@ExtendWith({OutcomesE2E.Storage.class, SharedCluster.class})
@Order(SharedCluster.ORDER + 6)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OutcomesE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final String CNI = "/etc/cni/net.d/00-mainstay-flannel.conflist";

  /** Runs first, because a cluster would slow down a build from source. */
  static final class Storage implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
      Stream.of(Pack.HELM, Pack.LOCAL_STORAGE)
          .forEach(
              pack -> CachedAddons.ofUser(System.getenv()).contents(pack, Architecture.here()));
    }
  }

  @BeforeAll
  static void aJoinFailsIfPodsOnTheNewNodeAreUnreachable() throws IOException {
    SharedCluster.withoutSecondWorker();
    Files.writeString(CLUSTER.playground.clusterFile(), SharedCluster.fileWithSecondWorker());
    // The checks before a join test only the host's own packets.
    drop("w2", "forward", "iifname cni0");
    assertThat(CLUSTER.mainstay("apply", "--yes", "--accept-new-host-keys").toString())
        .contains("new-node-unreachable", "table inet fault");
    CLUSTER.on("w2", "nft delete table inet fault");
  }

  @AfterEach
  void isHealthyAgain() {
    CLUSTER.isHealthy(Duration.ofSeconds(90));
    CLUSTER.kubectl("delete pods --all --wait=false");
    // A deleted pod keeps its address for a moment.
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> CLUSTER.on("w1", "crictl pods -q --state ready --namespace default").isBlank());
  }

  /** {@code fields} are more fields of the pod's spec. */
  private static void createPod(String name, String fields) {
    create(
        """
        {apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {nodeName: w1.%s, terminationGracePeriodSeconds: 0,
          containers: [{name: web, image: '%s', command: %s}], %s}}
        """
            .formatted(
                name,
                SharedCluster.DOMAIN,
                DefaultBundle.FLANNEL_IMAGE,
                DefaultBundle.WEB_SERVER,
                fields));
  }

  private static void create(String yaml) {
    CLUSTER.kubectl("create -f - <<'EOF'\n" + yaml + "\nEOF");
  }

  private static void awaitPod(String name) {
    CLUSTER.kubectl("wait --for condition=Ready --timeout 90s pod/" + name);
  }

  private static void drop(String host, String hook, String match) {
    CLUSTER.on(
        host,
        "nft 'add table inet fault; add chain inet fault test { type filter hook %s priority -10; }; add rule inet fault test %s drop'"
            .formatted(hook, match));
  }

  /**
   * Waits until all errors without a cause have {@code code}, and returns the advice for the one at
   * {@code where}.
   */
  private static String awaitCause(String where, String code, String... phrases) {
    List<String> advice = new ArrayList<>();
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofSeconds(70))
        .untilAsserted(() -> {
          JsonNode status = CLUSTER.status();
          List<JsonNode> roots =
              status
                  .path("problems")
                  .valueStream()
                  .filter(problem ->
                      !problem.has("causedBy")
                          && problem.path("severity").asString().equals("error"))
                  .toList();
          assertThat(status.path("state").asString()).isEqualTo("degraded");
          assertThat(roots)
              .allMatch(problem -> problem.path("code").asString().equals(code))
              .filteredOn(problem -> problem.path("where").asString().equals(where))
              .singleElement()
              .satisfies(problem -> advice.add(problem.path("advice").asString()));
          assertThat(status.path("problems").toString()).contains(phrases);
        });
    return advice.getLast();
  }

  /** Runs the commands in {@code advice}: kubectl on a master, and other programs on w1. */
  private static void follow(String advice) {
    List<String> commands =
        Pattern.compile("`([^-`][^`]*)`")
            .matcher(advice)
            .results()
            .map(match -> match.group(1))
            .toList();
    assertThat(commands).isNotEmpty();
    for (String command : commands) {
      String arguments = command.replaceFirst("\\S+ ", "");
      if (command.startsWith("mainstay ")) {
        CLUSTER.succeeds((arguments + " --yes").split(" ", -1));
      } else if (command.startsWith("kubectl ")) {
        CLUSTER.kubectl(arguments);
      } else if (command.endsWith("reboot")) {
        CLUSTER.tryOn("w1", "touch /run/before; " + command);
        await()
            .atMost(Duration.ofMinutes(3))
            .ignoreExceptions()
            .until(() ->
                CLUSTER
                        .tryOn(
                            "w1", "test ! -e /run/before && systemctl is-active ssh && ctr version")
                        .exit()
                    == 0);
      } else {
        CLUSTER.on("w1", command);
      }
    }
  }

  private static void leavesNothing() {
    await()
        .atMost(Duration.ofSeconds(40))
        .untilAsserted(() -> {
          assertThat(CLUSTER.kubectl("get namespaces,persistentvolumes"))
              .doesNotContain("mainstay-verify");
          assertThat(CLUSTER.on("m1", "systemctl list-timers --all; pgrep -a haproxy"))
              .doesNotContain("verify");
        });
  }

  @Test
  @Order(1)
  void verifyTestsEveryPairOfNodes() {
    JsonNode checks = CLUSTER.succeeds("verify", "-o", "json").json().path("checks");
    assertThat(
            checks
                .valueStream()
                .filter(check -> check.path("result").asString().equals("passed"))
                .collect(
                    Collectors.groupingBy(
                        check -> check.path("check").asString(), Collectors.summingInt(_ -> 1))))
        .isEqualTo(
            Map.of(
                "start",
                5,
                "pods",
                20,
                "mtu",
                20,
                "service",
                5,
                "dns",
                5,
                "api",
                5,
                "logs",
                5,
                "exec",
                5,
                "schedule",
                1));
    leavesNothing();
  }

  @Test
  @Order(2)
  void anInterruptedVerifyCleansUp() {
    Running verify = CLUSTER.program.start(CLUSTER.with("verify"));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> CLUSTER.kubectl("get namespaces").contains("mainstay-verify"));
    verify.process().destroy();
    verify.process().onExit().join();
    leavesNothing();
  }

  /** flannel-io/flannel#1759. */
  @Test
  @Order(3)
  void lostRoutes() {
    CLUSTER.on("w1", "ip link set flannel.1 down; ip link set flannel.1 up");
    follow(awaitCause("w1", "pod-network-damaged", "0 of 4 IPv4 routes", "pods-unreachable"));
    CLUSTER.applyChangesNothing();
  }

  /** flannel-io/flannel#1155. */
  @Test
  @Order(3)
  void aTunnelWithAnotherMacAddress() {
    CLUSTER.on("w2", "ip link set flannel.1 address 02:11:22:33:44:55");
    follow(awaitCause("w2", "pod-network-damaged", "MAC address"));
  }

  /** flannel-io/flannel#1704. */
  @Test
  @Order(4)
  void aBlockedTunnel() {
    drop("w1", "input", "udp dport 8472");
    try {
      assertThat(awaitCause("w1", "pods-unreachable", "table inet fault"))
          .contains("Allow UDP port 8472");
      Map.of("check", 5, "verify", 11)
          .forEach((command, exit) -> {
            Result result = CLUSTER.mainstay(command);
            assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
            assertThat(result.out()).contains("w1  pod traffic", "udp dport 8472 drop");
          });
    } finally {
      CLUSTER.on("w1", "nft delete table inet fault");
    }
    leavesNothing();
  }

  /** The host's own packets still pass. */
  @Test
  @Order(5)
  void aFirewallThatDoesNotForwardIpv6() {
    createPod("web", "");
    awaitPod("web");
    drop("w1", "forward", "meta nfproto ipv6");
    try {
      awaitCause("w1", "pods-unreachable", "IPv6 pod traffic", "table inet fault");
    } finally {
      CLUSTER.on("w1", "nft delete table inet fault");
    }
  }

  /** kubernetes/kubernetes#57280. */
  @Test
  @Order(6)
  void leakedAddresses() {
    createPod("old", "");
    awaitPod("old");
    String used = CLUSTER.kubectl("get pod old -o 'jsonpath={.status.podIP}'");
    // The address of a running pod must stay reserved, even if its file is damaged.
    CLUSTER.on(
        "w1",
        "cd /var/lib/cni/networks/cbr0; for file in %s.{2..254}; do [ -e $file ] || printf 'gone\\r\\neth0' > $file; done; : > %s"
            .formatted(used.replaceFirst("[.]\\d+$", ""), used));
    createPod("new", "");
    follow(awaitCause("w1", "pod-addresses-exhausted", "no IP addresses available"));
    CLUSTER.on("w1", "test -e /var/lib/cni/networks/cbr0/" + used);
    awaitPod("new");
  }

  /** kubernetes/kubernetes#99126. */
  @Test
  @Order(7)
  void aReadOnlyFileSystem() {
    CLUSTER.on("w1", "mount -o remount,bind,ro /var/lib/kubelet");
    createPod("web", "");
    follow(awaitCause("w1", "file-system-read-only", "/var/lib/kubelet is read-only"));
    awaitPod("web");
  }

  /** kubernetes/kubernetes#54918. */
  @Test
  @Order(8)
  void aMissingCniConfiguration() {
    CLUSTER.on("w1", "mv " + CNI + " /root");
    follow(awaitCause("w1", "pod-network-damaged", CNI, "cni plugin not initialized"));

    CLUSTER.on("w1", "mv " + CNI + " /root");
    awaitCause("w1", "pod-network-damaged", "cni plugin not initialized");
    CLUSTER.on("w1", "mv /root/*.conflist " + CNI);
    follow(awaitCause("w1", "pod-network-damaged", "has not loaded"));
  }

  @Test
  @Order(9)
  void aFrozenKubeProxy() {
    CLUSTER.on("w1", "pkill -STOP -x kube-proxy");
    follow(awaitCause("w1", "service-rules-outdated", "does not respond"));
  }

  @Test
  @Order(10)
  void brokenWorkloadsDoNotDegradeTheCluster() {
    create(
        "{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: missing}, handler:"
            + " missing}");
    createPod("runtime", "runtimeClassName: missing");
    createPod("memory", "resources: {limits: {memory: 128}}");
    createPod("name", "setHostnameAsFQDN: true, subdomain: " + "a".repeat(60));
    createPod("image", "initContainers: [{name: first, image: missing, imagePullPolicy: Never}]");
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofSeconds(2))
        .during(Duration.ofSeconds(12))
        .atMost(Duration.ofSeconds(40))
        .untilAsserted(() -> assertThat(Cluster.problems(CLUSTER.status())).isEmpty());
    assertThat(CLUSTER.kubectl("get events")).contains("FailedCreatePodSandBox");
    CLUSTER.kubectl("delete runtimeclass missing");
  }

  /** open-policy-agent/gatekeeper#3829. */
  @Test
  @Order(11)
  void aWebhookThatBlocksLeases() {
    create(
        """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: gatekeeper}
        webhooks:
        - name: check.example.com
          admissionReviewVersions: [v1]
          sideEffects: None
          clientConfig: {service: {namespace: default, name: gone}}
          rules: [{apiGroups: [coordination.k8s.io], apiVersions: ['*'], operations: ['*'], resources: [leases]}]
        """);
    follow(awaitCause("kube-scheduler", "no-leader", "check.example.com"));
  }

  /** containerd/containerd#4838. */
  @Test
  @Order(12)
  void aCorruptContainerdDatabase() {
    CLUSTER.on(
        "w1",
        """
        systemctl stop containerd
        cd /var/lib/containerd/io.containerd.metadata.v1.bolt
        dd if=/dev/zero of=meta.db bs=4096 seek=2 count=$(($(stat -c %s meta.db) / 4096 - 2)) conv=notrunc
        systemctl start --no-block containerd
        """);
    follow(awaitCause("w1", "unit-not-running", "database is corrupt"));
    createPod("web", "");
    awaitPod("web");
  }

  @Test
  @Order(13)
  void aFinalizerThatBlocksADrain() {
    CLUSTER.serve("kept", 1, "nodeName: w1." + SharedCluster.DOMAIN);
    CLUSTER.kubectl("delete poddisruptionbudget kept");
    String pod = CLUSTER.kubectl("get pods -l app=kept -o name").strip();
    CLUSTER.kubectl(
        "patch " + pod + " -p '{\"metadata\": {\"finalizers\": [\"example.com/keep\"]}}'");
    CLUSTER.kubectl("delete deployment kept");
    Result blocked = CLUSTER.mainstay("apply", "--yes", "--reboot", "w1", "--drain-timeout", "15s");
    String output = blocked.out() + blocked.err();
    assertThat(output).containsOnlyOnce("example.com/keep").containsOnlyOnce("[drain-incomplete]");
    follow(
        output.lines().filter(line -> line.contains("example.com/keep")).findFirst().orElseThrow());
    CLUSTER.succeeds("apply", "--yes", "--reboot", "w1");
  }

  /** metallb/metallb#1397. */
  @Test
  @Order(14)
  void anotherNodeThatHoldsTheAddress() {
    String address = CLUSTER.playground.host(new NodeName("w1")).address().value();
    String mac =
        CLUSTER
            .on(
                "w2",
                "ip address add " + address + "/32 dev host0; cat /sys/class/net/host0/address")
            .strip();
    // This machine takes w2's ARP response.
    Program.local("ip", "neighbor", "replace", address, "lladdr", mac, "dev", CLUSTER.bridge());
    try {
      assertThat(CLUSTER.mainstay("status").out())
          .contains("w2 holds the address of w1", "remove the address " + address + " from w2");
    } finally {
      CLUSTER.on("w2", "ip address del " + address + "/32 dev host0");
      Program.local("ip", "neighbor", "del", address, "dev", CLUSTER.bridge());
    }
  }

  @Test
  @Order(15)
  void aPlanDoesNotWaitForAComponentThatCannotRecover() {
    CLUSTER.on("m3", "pkill -STOP -x kube-apiserver");
    try {
      Result apply = CLUSTER.mainstay("apply", "--yes");
      assertThat(apply.exit()).isEqualTo(1);
      assertThat(apply.err()).contains("an apply cannot repair", "SIGCONT");
    } finally {
      CLUSTER.on("m3", "pkill -CONT -x kube-apiserver");
    }
  }

  private static void useNameserver(String host) {
    Address server = CLUSTER.playground.host(new NodeName(host)).address();
    CLUSTER
        .playground
        .hosts()
        .forEach(one ->
            CLUSTER.on(one.name().value(), "echo nameserver " + server + " > /etc/resolv.conf"));
  }

  @Test
  @Order(16)
  void anOutdatedNameserver() {
    useNameserver("m1");
    CLUSTER.succeeds("apply", "--yes");
    useNameserver("m2");
    follow(awaitCause("coredns", "dns-nameserver-outdated", "now uses"));
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(17)
  void verifyWritesToAVolume() throws IOException {
    CLUSTER.set("addons", "{local-storage: {}}");
    CLUSTER.succeeds("apply", "--yes");
    assertThat(CLUSTER.succeeds("verify").out()).contains("volume: ok");
    leavesNothing();
  }
}
