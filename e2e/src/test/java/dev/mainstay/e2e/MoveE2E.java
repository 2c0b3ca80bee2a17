package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.Address;
import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/**
 * Changes the addresses of hosts in different ways and repairs manual changes to their files. The
 * cluster keeps its original certificates throughout.
 */
@Order(SharedCluster.ORDER + 6)
@ExtendWith(SharedCluster.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MoveE2E {
  private static final List<String> MASTERS = List.of("m1", "m2", "m3");
  private static final List<String> WORKERS = List.of("w1", "w2");
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final Map<String, String> BORN_WITH = new TreeMap<>();
  private static final String ENDPOINTS =
      "get endpointslices -n default -l kubernetes.io/service-name=kubernetes"
          + " -o jsonpath='{.items[*].endpoints[*].addresses[*]}'";

  @BeforeAll
  static void readCertificates() throws IOException {
    SharedCluster.withSecondWorker();
    all().forEach(host -> BORN_WITH.put(host, certificates(host)));
  }

  private static List<String> all() {
    List<String> all = new ArrayList<>(MASTERS);
    all.addAll(WORKERS);
    return all;
  }

  /**
   * Every certificate and key of a host, except the kubelet's serving certificate, which contains
   * its address.
   */
  private static String certificates(String host) {
    return CLUSTER.on(
        host,
        """
        cd /etc/kubernetes
        for file in *.conf; do echo "$file $(grep -- -data: $file | md5sum)"; done
        find pki -type f 2>/dev/null | sort | xargs -r md5sum
        md5sum /var/lib/kubelet/pki/kubelet-client-current.pem
        """);
  }

  private static Map<String, String> addresses() {
    Map<String, String> addresses = new LinkedHashMap<>();
    CLUSTER
        .playground
        .hosts()
        .forEach(host -> addresses.put(host.name().value(), host.address().value()));
    return addresses;
  }

  /** The host's address in the same network, {@code by} further. */
  private static String further(String host, int by) {
    String address = addresses().getOrDefault(host, "");
    int dot = address.lastIndexOf('.');
    return address.substring(0, dot + 1) + (Integer.parseInt(address.substring(dot + 1)) + by);
  }

  /** Every host's address, in network {@code 10.77.NUMBER.0/24}. */
  private static Map<String, String> inNetwork(int number) {
    Map<String, String> to = new LinkedHashMap<>();
    addresses()
        .forEach((host, address) ->
            to.put(host, "10.77." + number + address.substring(address.lastIndexOf('.'))));
    return to;
  }

  /** Moves hosts at the same moment and edits the file. */
  private static void move(Map<String, String> to) {
    Map<NodeName, Address> addresses = new HashMap<>();
    to.forEach((host, address) -> addresses.put(new NodeName(host), new Address(address)));
    CLUSTER.playground.move(addresses, true);
  }

  private static Result apply() {
    Result result = CLUSTER.mainstay("apply", "--yes", "-o", "json");
    assertThat(result.exit()).as(result.toString()).isZero();
    return result;
  }

  /** Everything that must hold after a move from {@code before}. */
  private static void isSettledAfter(Map<String, String> before) {
    CLUSTER.applyChangesNothing();
    Map<String, String> now = addresses();
    JsonNode status = CLUSTER.isHealthy();
    assertThat(Cluster.problems(status)).isEmpty();
    assertThat(
            CLUSTER
                .kubectl(
                    "get nodes -o jsonpath='{range .items[*]}{.metadata.name}"
                        + " {.status.addresses[0].address}{\"\\n\"}{end}'")
                .lines())
        .containsExactlyInAnyOrderElementsOf(
            all().stream().map(host -> host + ".shared.internal " + now.get(host)).toList());
    String gone =
        before.values().stream()
            .filter(old -> !now.containsValue(old))
            .map(old -> "( src %1$s or dst %1$s )".formatted(old))
            .collect(Collectors.joining(" or "));
    for (String host : all()) {
      assertThat(certificates(host)).as("certificates of " + host).isEqualTo(BORN_WITH.get(host));
      if (!gone.isEmpty()) {
        assertThat(CLUSTER.on(host, "ss -Htn state connected exclude time-wait '" + gone + "'"))
            .as("connections of " + host + " to old addresses")
            .isEmpty();
      }
    }
    assertThat(CLUSTER.kubectl(ENDPOINTS).strip().split(" ", -1))
        .containsExactlyInAnyOrderElementsOf(MASTERS.stream().map(now::get).toList());
    assertThat(
            CLUSTER.kubectl(
                "get nodes -o"
                    + " jsonpath='{.items[*].metadata.annotations.flannel\\.alpha\\.coreos\\.com/public-ip}'"))
        .contains(now.values());
  }

  @Test
  @Order(1)
  void oneWorkerAndTheLeaderWhileTheOthersStay() {
    String leader = CLUSTER.status().path("etcd").path("leader").asString("");
    Map<String, String> before = addresses();
    move(Map.of("w1", further("w1", 40)));
    Result plan = CLUSTER.mainstay("plan", "-o", "json");
    assertThat(plan.exit()).isEqualTo(10);
    assertThat(plan.out()).contains("\"workers/move/w1\"", "ADDRESS_CHANGED");
    assertThat(plan.out()).doesNotContain("masters/amend");
    move(Map.of(leader, further(leader, 40)));
    Result applied = apply();
    assertThat(MASTERS.stream().filter(master -> applied.out().contains("masters/amend/" + master)))
        .containsExactly(leader);
    JsonNode proof = applied.json().path("certificates");
    assertThat(proof.path("compared").asInt()).isGreaterThan(80);
    assertThat(
            proof
                .path("fingerprints")
                .valueStream()
                .filter(file -> !file.path("before").equals(file.path("after")))
                .map(file -> file.path("file").asString("")))
        .isNotEmpty()
        .containsOnly("/var/lib/kubelet/pki/kubelet-server-current.pem");
    assertThat(proof.path("fingerprints").get(0).path("before").asString(""))
        .hasSize(64)
        .isEqualTo(proof.path("fingerprints").get(0).path("after").asString(""));
    isSettledAfter(before);
  }

  @Test
  @Tag("long")
  @Order(3)
  void everyHostAtTheSameMomentToAnotherNetwork() throws IOException {
    Map<String, String> before = addresses();
    move(inNetwork(61));
    // the plan knows how long it took the leader
    assertThat(CLUSTER.mainstay("plan").out())
        .containsPattern("ADDRESS_CHANGED, disrupts: node, usually takes \\d+\\.\\d s");
    // while no master has a quorum
    CLUSTER.killWhen("masters/amend");
    apply();
    isSettledAfter(before);
    // an export of before leads nowhere; a new one leads to the masters
    String kubeconfig = CLUSTER.mainstay("kubeconfig").out();
    assertThat(kubeconfig).contains(addresses().get("m1")).doesNotContain(before.get("m1"));
  }

  @Tag("long")
  @Test
  @Order(4)
  void switchedOffMovedAndSwitchedOn() {
    Map<String, String> before = addresses();
    all().forEach(host -> CLUSTER.playground.stop(new NodeName(host)));
    move(inNetwork(62));
    all().parallelStream().forEach(host -> CLUSTER.playground.start(new NodeName(host)));
    apply();
    isSettledAfter(before);
  }

  @Test
  @Tag("long")
  @Order(5)
  void aMasterAndAWorkerSwapTheirAddressesInARunThatIsKilledAndGoesOn() throws IOException {
    Map<String, String> before = addresses();
    move(Map.of("m3", before.get("w2"), "w2", before.get("m3")));
    for (String step : List.of("hosts/configure", "masters/amend", "workers/move")) {
      CLUSTER.killWhen(step);
    }
    // a step outlives its control machine, so that the last of these may find nothing left to do
    apply();
    isSettledAfter(before);
  }

  @Tag("long")
  @Test
  @Order(7)
  void hostsThatStaySilentAreReportedAndSkipped() {
    Map<String, String> before = addresses();
    NodeName worker = new NodeName("w2");
    NodeName master = new NodeName("m2");
    CLUSTER.playground.cut(worker);
    CLUSTER.playground.cut(master);
    move(inNetwork(64));
    Result applied = CLUSTER.mainstay("apply", "--yes", "-o", "json");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(1);
    assertThat(applied.err()).contains("m2 (", "w2 (", "[ssh-host-unreachable]");
    JsonNode status = CLUSTER.status();
    assertThat(status.path("state").asString("")).isEqualTo("degraded");
    assertThat(status.path("etcd").path("healthy").asInt()).isEqualTo(2);
    // nobody was told of an address at which the node did not prove itself
    assertThat(CLUSTER.on("w1", "grep m2.shared.internal /etc/hosts")).contains(before.get("m2"));
    CLUSTER.playground.heal(worker);
    CLUSTER.playground.heal(master);
    apply();
    isSettledAfter(before);
  }

  @Test
  @Tag("long")
  @Order(8)
  void driftOfEveryKindIsFoundAndRepaired() {
    Stream.of("m1", "m2", "m3", "w2")
        .forEach(host -> CLUSTER.on(host, "systemctl stop mainstay-repair"));
    CLUSTER.on(
        "m1",
        "sed -i 's/ w1.shared.internal w1$/ w1.shared.internal w9/' /etc/hosts"); // another inode,
    // too
    CLUSTER.on("m2", "printf '127.0.0.1 localhost\\n127.0.1.1 m2\\n' > /etc/hosts");
    CLUSTER.on(
        "m3",
        "sed -n '/BEGIN mainstay/,/END mainstay/p' /etc/hosts > /run/b; cat /run/b >> /etc/hosts");
    CLUSTER.on(
        "w1",
        "mkdir -p /etc/cloud/cloud.cfg.d; echo 'manage_etc_hosts: true' >"
            + " /etc/cloud/cloud.cfg.d/50-user.cfg");
    CLUSTER.on("w2", "systemctl disable -q --now mainstay-proxy kubelet");
    // the file is right again, but what runs points to the wrong server
    CLUSTER.on(
        "w1",
        """
        cp /etc/mainstay/haproxy.cfg /run/right
        sed -i '/server m3 /d' /etc/mainstay/haproxy.cfg; systemctl reload mainstay-proxy
        # a reload returns before HAProxy has read its file
        for try in $(seq 100); do
          servers=$(echo 'show servers state masters' | socat - UNIX-CONNECT:/run/mainstay-proxy/admin.sock) || true
          case $servers in *" m2 "*" m3 "*) sleep 0.1 ;; *" m2 "*) break ;; *) sleep 0.1 ;; esac
        done
        cp /run/right /etc/mainstay/haproxy.cfg
        """);
    CLUSTER.on(
        "m1", "sed -i 's/127.0.0.1:6443/m2.shared.internal:6443/' /etc/mainstay/haproxy.cfg");
    CLUSTER.on(
        "m2",
        "sed -i 's|server: .*|server: https://m3.shared.internal:6443|'"
            + " /etc/kubernetes/scheduler.conf");
    CLUSTER.on(
        "w2",
        "sed -i 's|server: .*|server: https://m1.shared.internal:6443|'"
            + " /etc/kubernetes/kubelet.conf");
    CLUSTER.on(
        "m3",
        """
        rm /etc/mainstay/patches/etcd0+strategic.yaml
        sed -i '/host: 127.0.0.1/d' /etc/kubernetes/manifests/kube-apiserver.yaml
        """);
    Result status = CLUSTER.mainstay("status", "-o", "json");
    assertThat(status.exit()).isEqualTo(11);
    assertThat(status.out())
        .as(status.toString())
        .contains(
            "the etcd pod still mounts an old copy of /etc/hosts",
            "block in /etc/hosts is outdated",
            "block in /etc/hosts is missing",
            "the local proxy is not running",
            "kubelet is not running",
            "99-zz-mainstay-hosts.cfg is missing",
            "the running local proxy forwards to",
            "/etc/mainstay/haproxy.cfg is missing, outdated or modified",
            "scheduler.conf points to the wrong server",
            "kubelet.conf points to the wrong server",
            "etcd0+strategic.yaml is missing",
            "the kube-apiserver manifest has an outdated address, or outdated probes or volumes");
    Result applied = apply();
    assertThat(applied.out()).contains("masters/amend/m1", "STATIC_POD_DIFFERS");
    assertThat(CLUSTER.on("w2", "systemctl is-enabled kubelet; systemctl is-active kubelet"))
        .isEqualTo("enabled\nactive\n");
    for (String master : MASTERS) {
      assertThat(
              CLUSTER.on(
                  master,
                  "stat -L -c %i /proc/$(pgrep -x etcd)/root/etc/hosts /etc/hosts | uniq | wc -l"))
          .isEqualTo("1\n");
    }
    assertThat(CLUSTER.on("m2", "cat /etc/hosts")).contains("#mainstay# 127.0.1.1 m2");
    assertThat(CLUSTER.on("w1", "cat /etc/cloud/cloud.cfg.d/99-zz-mainstay-hosts.cfg"))
        .contains("manage_etc_hosts: false");
    assertThat(
            CLUSTER.on(
                "w1",
                "echo 'show servers state masters' | socat -"
                    + " UNIX-CONNECT:/run/mainstay-proxy/admin.sock"))
        .contains(" m3 ");
    assertThat(
            CLUSTER.on(
                "m3", "grep -c 'host: 127.0.0.1' /etc/kubernetes/manifests/kube-apiserver.yaml"))
        .isEqualTo("3\n");
    isSettledAfter(Map.of());
  }
}
