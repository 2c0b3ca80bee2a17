package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/**
 * A cluster at a cloud provider: its nodes come from Terraform, and a controller initializes them.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class CloudE2E {
  private static final Cluster CLUSTER = new Cluster("cloud", Program.here());
  private static final String KUBELET_CONFIG = "/var/lib/kubelet/config.yaml";
  private static final String SCHEDULER = "/etc/kubernetes/manifests/kube-scheduler.yaml";

  @BeforeAll
  static void createCluster() throws IOException {
    String controller = CloudController.addon();
    CLUSTER.down();
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file,
        Files.readString(file)
            .replaceAll("(?m)^(masters|workers):\n  .*", "$1: {from: nodes.json}"));
    writeNodes("example://42");
    CLUSTER.set("cloudProvider", "external");
    // in this order, the first add-on would wait for nodes that only the second one can initialize
    CLUSTER.set("addons", "{local-storage: {}, " + controller + "}");
    CLUSTER.applyTwice();
  }

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  private static String address(String host) {
    return CLUSTER.playground.hosts().stream()
        .filter(one -> one.name().value().equals(host))
        .findFirst()
        .orElseThrow()
        .address()
        .value();
  }

  /** Writes what {@code terraform output -json} prints. */
  private static void writeNodes(String providerId) throws IOException {
    Files.writeString(
        beside("nodes.json"),
        """
        {
          "masters": {"sensitive": false, "type": ["map", "string"], "value": {"m1": "%s"}},
          "workers": {
            "sensitive": false,
            "type": ["map", ["object", {"address": "string", "providerID": "string"}]],
            "value": {"w1": {"address": "%s", "providerID": "%s"}}
          }
        }
        """
            .formatted(address("m1"), address("w1"), providerId));
  }

  private static Path beside(String name) {
    return CLUSTER.playground.clusterFile().resolveSibling(name);
  }

  private static String node(String name, String fields) {
    return CLUSTER.kubectl("get node " + name + ".cloud.internal -o jsonpath='" + fields + "'");
  }

  private static Result plan(int exit, String... options) {
    Result result =
        CLUSTER.look(Stream.concat(Stream.of("plan"), Stream.of(options)).toArray(String[]::new));
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result;
  }

  /** The lines that the first change of {@code path} adds and removes. */
  private static List<String> changedLines(JsonNode plan, String path) {
    return plan.path("files")
        .valueStream()
        .filter(file -> file.path("path").asString().equals(path))
        .findFirst()
        .orElseThrow(() -> new AssertionError(path + " is not in " + plan.path("files")))
        .path("diff")
        .valueStream()
        .map(JsonNode::asString)
        .filter(line -> line.matches("[-+].*"))
        .toList();
  }

  /** The same for the change that {@code host} has seen since it saved a copy of {@code path}. */
  private static List<String> changedOnHost(String host, String path) {
    return CLUSTER
        .tryOn(host, "diff -U0 /root/before.yaml " + path)
        .stdout()
        .lines()
        .skip(2)
        .filter(line -> line.matches("[-+].*"))
        .toList();
  }

  @Test
  @Order(1)
  void theControllerInitializesEveryNode() {
    String fields =
        "{.spec.providerID} {.metadata.labels.node\\.kubernetes\\.io/instance-type}"
            + " {.spec.taints[*].key}";

    assertThat(node("w1", fields)).isEqualToIgnoringWhitespace("example://42 found-by-id");
    assertThat(node("m1", fields))
        .isEqualTo(
            "example://m1.cloud.internal found-by-name node-role.kubernetes.io/control-plane");
    assertThat(
            CLUSTER.on(
                "w1",
                "openssl x509 -in /var/lib/kubelet/pki/kubelet-server-current.pem -noout -ext"
                    + " subjectAltName"))
        .contains(address("w1"), "203.0.113.", ".cloud.example");
    assertThat(CLUSTER.kubectl("-n kube-system get configmap mainstay -o jsonpath='{.data}'"))
        .contains(address("w1"), "example://42")
        .doesNotContain("nodes.json");
    CLUSTER.isHealthy();
  }

  @Test
  @Order(2)
  void anEmptyNodeFileAndAnotherProviderIdAreRefused() throws IOException {
    try {
      Files.writeString(beside("nodes.json"), "{}\n");
      assertThat(plan(3).err()).contains("nodes.json:1:1", "[node-file-without-nodes]");
      writeNodes("example://43");
      assertThat(plan(6).err()).contains("[provider-id-immutable]");
    } finally {
      writeNodes("example://42");
    }
  }

  @Test
  @Order(3)
  void theDiffShowsTheLinesThatWillChangeAndNoSecret() throws IOException {
    String original = Files.readString(CLUSTER.playground.clusterFile());
    Files.writeString(beside("secret.conf"), "hunter2\n");
    CLUSTER.set("kubelet", "{maxPods: 90}");
    CLUSTER.set("scheduler", "{v: 2}");
    CLUSTER.set("containerd", "{proxy: {url: 'http://ci:hunter2@proxy.example.com:3128'}}");
    CLUSTER.set(
        "host",
        "{sysctls: {net.ipv4.tcp_keepalive_time: 600}, files: {/etc/secret.conf: {source:"
            + " secret.conf, mode: '600'}}}");
    CLUSTER.on(
        "w1",
        "echo old-hunter2 > /etc/secret.conf; cp /etc/mainstay/haproxy.cfg /root; echo '# edited'"
            + " >> /etc/mainstay/haproxy.cfg");
    try {
      Result text = plan(10, "--diff");
      JsonNode json = plan(10, "--diff", "-o", "json").json();
      assertThat(text.out() + text.err() + json).doesNotContain("hunter2");
      assertThat(text.out())
          .containsOnlyOnce(KUBELET_CONFIG + " on m1, w1  [modified]")
          .containsOnlyOnce("+maxPods: 90")
          .contains(
              "+net.ipv4.tcp_keepalive_time = 600",
              "/etc/secret.conf on w1  [modified, mode 644 -> 600]");
      assertThat(changedLines(json, KUBELET_CONFIG)).containsExactly("+maxPods: 90");
      assertThat(changedLines(json, SCHEDULER)).contains("+    - --v=2").hasSizeLessThan(5);
      assertThat(changedLines(json, "/etc/mainstay/haproxy.cfg")).containsExactly("-# edited");
    } finally {
      Files.writeString(CLUSTER.playground.clusterFile(), original);
      CLUSTER.on("w1", "rm /etc/secret.conf; cp /root/haproxy.cfg /etc/mainstay");
    }
    assertThat(plan(0, "--diff", "-o", "json").json().path("files")).isEmpty();
  }

  @Test
  @Order(4)
  @Tag("long")
  void applyChangesExactlyTheLinesOfTheDiff() throws IOException {
    CLUSTER.set("kubelet", "{maxPods: 90, evictionHard: {memory.available: 50Mi}}");
    CLUSTER.set("scheduler", "{v: 2}");
    CLUSTER.on("w1", "cp " + KUBELET_CONFIG + " /root/before.yaml");
    CLUSTER.on("m1", "cp " + SCHEDULER + " /root/before.yaml");
    JsonNode plan = plan(10, "--diff", "-o", "json").json();

    CLUSTER.applyTwice();

    assertThat(changedOnHost("w1", KUBELET_CONFIG)).isEqualTo(changedLines(plan, KUBELET_CONFIG));
    assertThat(changedOnHost("m1", SCHEDULER)).isEqualTo(changedLines(plan, SCHEDULER));
  }

  @Test
  @Order(5)
  @Tag("long")
  void aNodeGetsItsNewAddressWithoutWaitingForTheController() throws IOException {
    String before = address("w1");
    String moved = before.replaceFirst("[0-9]+$", "77");
    Result result = CLUSTER.program.run("playground", "move", "w1=" + moved, "--name", "cloud");
    assertThat(result.exit()).as(result.toString()).isZero();
    writeNodes("example://42");
    assertThat(changedLines(plan(10, "--diff", "-o", "json").json(), "/etc/hosts"))
        .anyMatch(line -> line.startsWith("-" + before))
        .anyMatch(line -> line.startsWith("+" + moved));

    CLUSTER.applyTwice();

    assertThat(node("w1", "{.status.addresses[*].address}")).contains(moved).doesNotContain(before);
    CLUSTER.isHealthy();
  }

  @Test
  @Order(6)
  @Tag("long")
  void theProviderCanBeSwitchedOffAndOn() throws IOException {
    CLUSTER.set("cloudProvider", "");
    CLUSTER.set("addons", "{local-storage: {}}");
    CLUSTER.succeeds("apply", "--yes", "--remove", "cloud");
    CLUSTER.applyChangesNothing();
    assertThat(CLUSTER.on("w1", "pgrep -ax kubelet")).doesNotContain("--cloud-provider");
    CLUSTER.kubectl("label node w1.cloud.internal topology.kubernetes.io/zone-");

    CLUSTER.set("cloudProvider", "external");
    CLUSTER.set("addons", "{local-storage: {}, " + CloudController.addon() + "}");
    CLUSTER.applyTwice();

    assertThat(node("w1", "{.metadata.labels.topology\\.kubernetes\\.io/zone}{.spec.taints}"))
        .isEqualTo("playground-a");
  }

  @Test
  @Order(7)
  @Tag("long")
  void anUpgradeShowsItsImagesAndKeepsTheProvider() throws IOException {
    DefaultBundle.of(UpgradeE2E.NEXT);
    CLUSTER.set("kubernetes", UpgradeE2E.NEXT);
    assertThat(changedLines(plan(10, "--diff", "-o", "json").json(), SCHEDULER))
        .contains("+    image: registry.k8s.io/kube-scheduler:v" + UpgradeE2E.NEXT);

    CLUSTER.applyTwice();

    assertThat(CLUSTER.on("w1", "pgrep -ax kubelet; cat " + KUBELET_CONFIG))
        .contains("--cloud-provider=external", "providerID: example://42");
    CLUSTER.isHealthy();
  }

  @Test
  @Order(8)
  @Tag("long")
  void aRebuiltMasterGetsTheProviderIdOfItsNewMachine() throws IOException {
    String backup = beside("backup.db.age").toString();
    CLUSTER.succeeds("etcd", "backup", "--out", backup, "--recipient", EtcdE2E.RECIPIENT);
    Path identity = Files.writeString(beside("identity"), EtcdE2E.IDENTITY);
    CLUSTER.anotherMachine("m1");
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file,
        Files.readString(file)
            .replaceFirst(
                "(?m)^masters: .*",
                "masters: {m1: {address: %s, providerID: 'example://41'}}"
                    .formatted(address("m1"))));

    CLUSTER.succeeds(
        "etcd",
        "restore",
        backup,
        "--identity",
        identity.toString(),
        "--yes",
        "--accept-new-host-keys");

    CLUSTER.applyTwice();
    assertThat(node("m1", "{.spec.providerID} {.spec.taints[*].key}"))
        .isEqualTo("example://41 node-role.kubernetes.io/control-plane");
    CLUSTER.isHealthy();
  }
}
