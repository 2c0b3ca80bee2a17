package dev.mainstay.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.Program.Running;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.ssh.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Real faults, each of which must be one problem with its evidence. At the end, the cluster has no
 * API.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class CausesE2E {
  private static final String PASSWORD = "planted-in-a-file";
  private static final String PASSPHRASE = "planted-at-a-prompt";
  private static final Cluster CLUSTER = new Cluster("causes", Program.here());
  private static final String API_SERVER = "/etc/kubernetes/manifests/kube-apiserver.yaml";

  private static Instant created = Instant.MAX;

  /** Faults of a static pod can follow each other so closely that they form one crash loop. */
  private Instant earliest = created;

  /** The advice for the latest outage. */
  private String advice = "";

  @BeforeAll
  static void create() throws IOException {
    created = Instant.now();
    CLUSTER.down();
    CLUSTER.playground.up(PreparedHost.SPEC.withWorkers(1), PlaygroundProgress.SILENT);
    Files.writeString(CLUSTER.playground.clusterFile().resolveSibling("password"), PASSWORD);
    CLUSTER.set("secrets", "{encrypt: true}");
    CLUSTER.set(
        "containerd", "{registries: {example.com: {username: ci, password: {file: password}}}}");
    CLUSTER.succeeds("apply", "--yes");
    CLUSTER.on("m3", "cp " + API_SERVER + " /root/original");
  }

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  /** Runs a script whose outage must not be dated before it. */
  private void inject(String host, String script) {
    earliest = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    CLUSTER.on(host, script);
  }

  private static void editApiServer(String edit) {
    CLUSTER.on(
        "m3", "sed '%s' /root/original > /root/new; mv /root/new %s".formatted(edit, API_SERVER));
  }

  /**
   * Waits until the only error of {@code node} without a cause has {@code code}, and its component
   * is down as described. {@code line} is a regular expression. Returns the start of the outage.
   */
  private Instant awaitOutage(
      String node, String code, String component, String reason, String line) {
    List<Instant> starts = new ArrayList<>();
    await()
        .pollInSameThread()
        .atMost(Duration.ofSeconds(100))
        .untilAsserted(() -> {
          List<JsonNode> problems =
              CLUSTER
                  .status()
                  .path("problems")
                  .valueStream()
                  .filter(problem -> problem.path("where").asString().startsWith(node))
                  .toList();
          System.out.println(problems);
          assertThat(problems)
              .filteredOn(problem ->
                  !problem.has("causedBy")
                      && (problem.has("outage")
                          || problem.path("severity").asString().equals("error")))
              .singleElement()
              .satisfies(problem -> {
                assertThat(problem.path("code").asString()).isEqualTo(code);
                advice = problem.path("advice").asString();
              });
          assertThat(problems)
              .map(problem -> problem.path("outage"))
              .anySatisfy(found -> {
                assertThat(found.path("component").asString("")).isEqualTo(component);
                assertThat(found.path("reason").asString("")).contains(reason);
                assertThat(found.path("logLine").asString("")).containsPattern(line);
                assertThat(found.has("since")).isTrue();
                starts.add(Instant.parse(found.path("since").asString()));
                assertThat(starts.getLast()).isBetween(earliest, Instant.now());
              });
        });
    return starts.getLast();
  }

  /** Checks that the test has done what the advice says, and that this has helped. */
  private void recoversAfter(String action) {
    assertThat(advice).containsIgnoringCase(action);
    CLUSTER.isHealthy(Duration.ofMinutes(3));
  }

  @Test
  @Order(1)
  void aFrozenApiServer() {
    CLUSTER.on("m3", "pkill -STOP -x kube-apiserver");
    try {
      awaitOutage("m3", "component-down", "kube-apiserver", "suspended", "");
    } finally {
      CLUSTER.on("m3", "pkill -CONT -x kube-apiserver");
    }
    recoversAfter("SIGCONT");
  }

  @Test
  @Order(2)
  void aBlockedEtcdPort() {
    inject(
        "m3",
        "nft 'add table inet fault; add chain inet fault in { type filter hook input priority -10;"
            + " }; add rule inet fault in tcp dport 2380 drop; add rule inet fault in tcp sport"
            + " 2380 drop'");
    try {
      awaitOutage("m3", "component-down", "etcd", "cannot connect to port 2380 on m1, m2", "2380");
    } finally {
      CLUSTER.on("m3", "nft delete table inet fault");
    }
    recoversAfter("allow TCP port 2380");
  }

  @Test
  @Order(3)
  void aKubeletWithAnInvalidConfiguration() {
    inject("w1", "echo 'maxPods: many' >> /var/lib/kubelet/config.yaml; systemctl restart kubelet");
    try {
      awaitOutage("w1", "unit-not-running", "kubelet", "exited with code 1", "maxPods");
    } finally {
      CLUSTER.on("w1", "sed -i '$d' /var/lib/kubelet/config.yaml; systemctl restart kubelet");
    }
    recoversAfter("undo the edit");
  }

  @Test
  @Order(4)
  void aWrongFlag() {
    Running follow =
        CLUSTER.program.start(CLUSTER.with("logs", "m3", "apiserver", "--follow", "--tail", "1"));
    try {
      await().atMost(Duration.ofMinutes(1)).until(() -> Files.size(follow.out()) > 0);
      editApiServer("s/--allow-privileged/--allow-everything/");
      Instant edited = Instant.now();
      assertThat(
              awaitOutage(
                  "m3",
                  "component-down",
                  "kube-apiserver",
                  "exited with code 1",
                  "unknown flag: --allow-everything"))
          .as("the outage begins with the edit, and not with the first crash")
          .isBeforeOrEqualTo(edited);
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(follow.out()).content().contains("m3 kube-apiserver Error: unknown flag"));
    } finally {
      follow.kill();
    }
    Result status = CLUSTER.mainstay("status");
    System.out.println(status.out());
    assertThat(status.exit()).isEqualTo(11);
    assertThat(status.out())
        .contains(
            "Log:    Error: unknown flag",
            "Consequences:",
            "\n      m3: the API server is not ready");
    editApiServer("");
    recoversAfter("undo the edit");
  }

  @Test
  @Order(5)
  void aStoppedContainerd() {
    inject("w1", "systemctl stop containerd");
    try {
      awaitOutage("w1", "unit-not-running", "containerd", "was stopped", "Stopped");
    } finally {
      CLUSTER.succeeds("apply", "--yes");
    }
    recoversAfter("mainstay apply");
  }

  @Test
  @Order(6)
  void anOutOfMemoryKill() {
    editApiServer("s/^    resources:/&\\n      limits: {memory: 40Mi}/");
    awaitOutage("m3", "component-down", "kube-apiserver", "out of memory", "TaskOOM|oom-kill");
    editApiServer("s/^    resources:/&\\n      limits: {memory: 2Gi}/");
    recoversAfter("Raise the component's memory limit");
  }

  @Test
  @Order(7)
  void aMissingImage() {
    editApiServer("s/image: .*/image: missing:1/; s/IfNotPresent/Never/");
    try {
      awaitOutage("m3", "component-down", "kube-apiserver", "has not been started", "missing:1");
    } finally {
      editApiServer("");
    }
    recoversAfter("undo the edit");
  }

  @Test
  @Order(8)
  void aFullDisk() {
    CLUSTER.on(
        "m3",
        """
        set -e
        systemctl stop kubelet
        pkill -KILL -x kube-apiserver
        crictl ps -q --name '^etcd$' | xargs crictl stop -t 5
        cd /var/lib/etcd
        mount -t tmpfs -o size=100m,mode=700 fault /var/lib/etcd
        cp -a --sparse=always member /var/lib/etcd
        cat /dev/zero > /var/lib/etcd/filler || true
        systemctl start kubelet
        """);
    awaitOutage("m3", "disk-full", "etcd", "exited", "no space left on device");
    CLUSTER.on("m3", "mount -o remount,size=8g /var/lib/etcd; rm /var/lib/etcd/filler");
    recoversAfter("free");
  }

  @Test
  @Order(9)
  void aMasterThatIsOff() {
    CLUSTER.playground.stop(new NodeName("m3"));
    await()
        .pollInSameThread()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> {
          JsonNode problems = CLUSTER.status().path("problems");
          assertThat(problems.toString()).contains("node-declared-dead");
          assertThat(problems.valueStream())
              .as(problems.toString())
              .filteredOn(problem ->
                  !problem.has("causedBy") && problem.path("severity").asString().equals("error"))
              .map(problem -> problem.path("where").asString())
              .containsExactly("m3");
        });
    Result verify = CLUSTER.mainstay("verify");
    assertThat(verify.exit()).as(verify.toString()).isEqualTo(11);
    assertThat(verify.out()).containsPattern("w1 +ok +ok");
  }

  /** Runs a command in a terminal, while the SSH key is encrypted. */
  private static Result withPassphrase(String... arguments) {
    String key = CLUSTER.playground.keyFile().toString();
    Program.local("ssh-keygen", "-p", "-f", key, "-P", "", "-N", PASSPHRASE);
    try {
      Result result =
          CLUSTER
              .program
              .under(
                  "bash", "-c", "SHELL=$BASH script -qec \"${*@Q}\" /dev/null <<< $0", PASSPHRASE)
              .run(CLUSTER.with(arguments));
      assertThat(result.exit()).as(result.toString()).isZero();
      return result;
    } finally {
      Program.local("ssh-keygen", "-p", "-f", key, "-P", PASSPHRASE, "-N", "");
    }
  }

  @Test
  @Order(10)
  void aSupportBundleHasNoSecret(@TempDir Path folder) throws IOException {
    CLUSTER.kubectl(
        "-n kube-system create secret generic planted --from-literal a=planted-in-a-secret");
    String secrets =
        String.join(
            "\n",
            PASSWORD,
            PASSPHRASE,
            Files.readString(CLUSTER.playground.keyFile()),
            CLUSTER.kubectl("create token default"),
            CLUSTER.on("w1", "cat /etc/kubernetes/pki/kubelet-recovery.token"),
            CLUSTER.on(
                "m1",
                "cd /etc/kubernetes; cat pki/{ca,sa,etcd/ca}.key; sed -n 's/.*key-data: //p'"
                    + " admin.conf; grep -rhoE '[A-Za-z0-9+/]{43}=' pki/encryption"));
    CLUSTER.on(
        "m1",
        "systemd-run --wait --unit mainstay-virtual-ip bash -c 'echo \"$0\"; echo end of the leak' "
            + Shell.quote(secrets));
    Files.writeString(
        CLUSTER.runs().getLast().resolve("journal.jsonl"),
        CLUSTER.journalOfLastRun().replace("\"detail\":\"", "\"detail\":\"planted-by-a-script"));
    assertThat(CLUSTER.succeeds("runs", "show", "-o", "json").out())
        .contains("planted-by-a-script");
    Path file = folder.resolve("bundle.zip");
    assertThat(withPassphrase("support-bundle", "--out", file.toString()).out())
        .contains("Passphrase for", "3 of 4 nodes");
    assertThat(CLUSTER.mainstay("support-bundle", "--out", file.toString()).err())
        .contains("file-exists");
    Map<String, String> files = new TreeMap<>();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(entry.getName(), new String(zip.readAllBytes(), UTF_8));
      }
    }
    assertThat(files.keySet())
        .contains(
            "cluster.yaml",
            "api.txt",
            "nodes/m2/etcd.log",
            "nodes/w1/kubelet.log",
            "nodes/w1/host.txt");
    assertThat(files.get("README.txt")).contains("m3");
    assertThat(JsonMapper.shared().readTree(files.get("status.json")).path("state").asString())
        .isEqualTo("degraded");
    assertThat(files.get("nodes/m1/mainstay.log")).contains("end of the leak");
    assertThat(
            (secrets + "planted-in-a-secret\nplanted-by-a-script")
                .lines()
                .filter(line -> line.length() > 8 && !line.startsWith("-----")))
        .noneMatch(String.join("\n", files.values())::contains);
  }

  @Test
  @Order(11)
  void logsNeedNeitherTheApiNorContainerd() {
    CLUSTER.on("m2", "systemctl stop containerd; pkill -KILL -x etcd");
    awaitOutage("m2", "unit-not-running", "containerd", "was stopped", "Stopped");
    Result logs = CLUSTER.mainstay("logs", "etcd", "--since", "2m", "-o", "json");
    assertThat(logs.exit()).isEqualTo(4);
    assertThat(logs.json().findValuesAsString("node")).containsOnly("m1", "m2");
    assertThat(logs.json().findValuesAsString("at")).isSorted();
    Result status = CLUSTER.mainstay("status");
    System.out.println(status.out());
    assertThat(status.exit()).isEqualTo(12);
  }

  @Test
  @Order(12)
  void followingContinuesAfterAPowerCut() {
    NodeName worker = new NodeName("w1");
    Running follow = CLUSTER.program.start(CLUSTER.with("logs", "w1", "--follow", "--tail", "1"));
    try {
      await().atMost(Duration.ofMinutes(1)).until(() -> Files.size(follow.out()) > 0);
      CLUSTER.playground.stop(worker);
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() -> assertThat(follow.err()).content().contains("w1"));
      CLUSTER.playground.start(worker);
      CLUSTER.on(
          "w1", "systemd-run --wait --unit mainstay-virtual-ip bash -c 'echo booted $((6 * 7))'");
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() -> assertThat(follow.out()).content().containsOnlyOnce("booted 42"));
    } finally {
      follow.kill();
    }
  }
}
