package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.Playground;
import dev.mainstay.playground.PlaygroundHost;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster that the last release with a shell service created. It gets the node controller, and
 * then has the incidents in which an automatic action must not do harm, or must not give up.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class NodeControllerE2E {
  private static final Release SHELL_RELEASE = new Release("5b40caa3");
  private static final Cluster CLUSTER = new Cluster("guard", Program.here());
  private static final Playground PLAYGROUND = CLUSTER.playground;
  private static final List<String> MASTERS = List.of("m1", "m2", "m3");
  private static final String SERVICE = "mainstay-node-failover";
  private static final String FILES =
      "/etc/mainstay/node-failover.sh /etc/systemd/system/" + SERVICE + ".service";
  private static final int IPMI_PORT = 6230;

  @BeforeAll
  static void create() throws IOException {
    SHELL_RELEASE.build();
    CLUSTER.down();
    PlaygroundSpec spec = PreparedHost.SPEC.withWorkers(2);
    for (String master : MASTERS) {
      spec =
          spec.with(
              new NodeName(master), HostOptions.DEFAULT.withPackages("fence-agents", "ipmitool"));
    }
    PLAYGROUND.up(spec, PlaygroundProgress.SILENT);
    Files.writeString(
        PLAYGROUND.clusterFile().resolveSibling("fence.sh"),
        """
        echo "$1" >> /run/e2e-fence-runs
        printf '%%s\\n' action=off username=admin "password=$PASSWORD" ip=%s "ipport=$((%d + ${1#w}))" lanplus=1 cipher=3 | fence_ipmilan
        """
            .formatted(CLUSTER.ownAddress(), IPMI_PORT));
    CLUSTER.set(
        "failover",
        "{evictAfter: 20s, fence: {script: fence.sh, env: {PASSWORD: "
            + SimulatedBmc.PASSWORD
            + "}}}");
    Program.Result created = SHELL_RELEASE.program().run(CLUSTER.with("apply", "--yes"));
    assertThat(created.exit()).as(created.toString()).isZero();
    CLUSTER.kubectl("-n kube-flannel set env daemonset --all FLANNELD_IPTABLES_RESYNC=600");
    CLUSTER.kubectl("-n kube-flannel rollout status daemonset --timeout 3m");
  }

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2))
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(assertion);
  }

  private static String full(String node) {
    return node + ".guard.internal";
  }

  private static String lease(String node) {
    return CLUSTER.kubectl("-n kube-node-lease get lease " + full(node) + " -o yaml");
  }

  private static String problems() {
    return CLUSTER.status().path("problems").toString();
  }

  private static void cut(String node) {
    PLAYGROUND.cut(new NodeName(node));
  }

  /** Also forgets the node's returns, which would delay the next verdict. */
  private static void bringBack(String... nodes) {
    for (String node : nodes) {
      PLAYGROUND.start(new NodeName(node));
      PLAYGROUND.heal(new NodeName(node));
    }
    for (String node : nodes) {
      eventually(() -> assertThat(lease(node)).doesNotContainPattern("state: (dead|fence)"));
      CLUSTER.kubectl(
          "-n kube-node-lease annotate lease " + full(node) + " failover.mainstay.dev/returns-");
    }
  }

  /** Runs a workload whose pod starts on {@code node}. */
  private static void run(String kind, String name, String node) {
    boolean isJob = kind.equals("Job");
    CLUSTER.kubectl(
        """
        apply -f - <<'EOF'
        apiVersion: %s/v1
        kind: %s
        metadata: {name: %3$s}
        spec:
          %4$s
          template:
            metadata: {labels: {app: %3$s}}
            spec:
              restartPolicy: %5$s
              terminationGracePeriodSeconds: 1
              tolerations: [{key: node-role.kubernetes.io/control-plane}]
              affinity:
                nodeAffinity:
                  preferredDuringSchedulingIgnoredDuringExecution:
                  - {weight: 100, preference: {matchFields: [{key: metadata.name, operator: In, values: [%6$s]}]}}
              containers: [{name: web, image: "%7$s", command: %8$s}]
        EOF\
        """
            .formatted(
                isJob ? "batch" : "apps",
                kind,
                name,
                isJob ? "backoffLimit: 0" : "selector: {matchLabels: {app: " + name + "}}",
                isJob ? "Never" : "Always",
                full(node),
                DefaultBundle.FLANNEL_IMAGE,
                DefaultBundle.WEB_SERVER));
    eventually(() -> assertThat(pods(name)).contains("Running", full(node)));
  }

  private static String pods(String name) {
    return CLUSTER.kubectl("get pods --no-headers -o wide -l app=" + name);
  }

  private static List<String> containers() {
    return Stream.of("m1", "m2", "m3", "w1", "w2")
        .flatMap(node -> CLUSTER.on(node, "crictl ps -q").lines())
        .sorted()
        .toList();
  }

  @Test
  @Order(1)
  void oneApplyReplacesTheShellServiceAndRestartsNoPod() {
    CLUSTER.on("m1", "tar -cPf /root/shell.tar " + FILES);
    assertThat(CLUSTER.mainstay("fence", "--pause").exit())
        .as("the shell service knows no pause")
        .isEqualTo(6);
    List<String> before = containers();
    CLUSTER.applyTwice();
    assertThat(containers()).isEqualTo(before);
    for (String master : MASTERS) {
      eventually(() ->
          assertThat(CLUSTER.on(master, "cat /run/" + SERVICE + ".json"))
              .contains("\"failures\":[]"));
      assertThat(
              CLUSTER.on(
                  master,
                  "readlink /proc/$(systemctl show -p MainPID --value " + SERVICE + ")/exe"))
          .endsWith("/bin/java\n");
    }
    assertThat(Cluster.problems(CLUSTER.isHealthy())).isEmpty();
    assertThat(
            CLUSTER
                .tryOn(
                    "m1",
                    "kubectl --kubeconfig /etc/kubernetes/admin.conf auth can-i get secrets --as"
                        + " mainstay:node-controller")
                .stdout())
        .startsWith("no");
  }

  @Test
  @Order(2)
  void anOldAndANewMasterVoteTogether() {
    CLUSTER.on(
        "m1",
        "tar -xPf /root/shell.tar && systemctl daemon-reload && systemctl restart " + SERVICE);
    CLUSTER.on("m3", "systemctl stop " + SERVICE);
    cut("w1");
    eventually(() ->
        assertThat(lease("w1")).contains("state: dead", "mainstay.dev/m1:", "mainstay.dev/m2:"));
    bringBack("w1");
    CLUSTER.succeeds("apply", "--yes");
  }

  @Test
  @Order(3)
  void aControllerThatHangsIsReportedAndRestarted() {
    String pid = "systemctl show -p MainPID --value " + SERVICE;
    String frozen = CLUSTER.on("m2", "kill -STOP $(" + pid + "); " + pid);
    CLUSTER.kubectl("-n kube-node-lease delete rolebinding mainstay:node-controller");
    eventually(() ->
        assertThat(problems()).contains("the node controller runs, but has no current report"));
    eventually(() -> assertThat(CLUSTER.on("m2", pid)).isNotIn(frozen, "0\n"));
    assertThat(CLUSTER.kubectl("-n kube-node-lease get rolebindings"))
        .contains("mainstay:node-controller");
  }

  @Test
  @Order(4)
  void aWebhookForLeasesDelaysTheVerdictOrIsReported() {
    // Nothing responds at this address of the playground.
    String webhook =
        """
        apply -f - <<'EOF'
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: dead}
        webhooks:
        - name: dead.example.com
          clientConfig: {url: "https://%s:9443"}
          rules: [{apiGroups: [coordination.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [leases]}]
          matchConditions: [{name: controller, expression: "request.userInfo.username == 'mainstay:node-controller'"}]
          admissionReviewVersions: [v1]
          sideEffects: None
          timeoutSeconds: 3
          failurePolicy: POLICY
        EOF\
        """
            .formatted(PLAYGROUND.host(new NodeName("w2")).address());
    CLUSTER.kubectl(webhook.replace("POLICY", "Fail"));
    try {
      cut("w2");
      eventually(() ->
          assertThat(problems()).contains("fails to vote on a verdict for w2", "dead.example.com"));
      CLUSTER.kubectl(webhook.replace("POLICY", "Ignore"));
      eventually(() -> assertThat(lease("w2")).contains("state: dead"));
      assertThat(CLUSTER.on("m1", "journalctl -u " + SERVICE + " | grep -c 'failed to vote'"))
          .isEqualTo("1\n");
    } finally {
      CLUSTER.kubectl("delete validatingwebhookconfiguration dead");
      bringBack("w2");
    }
  }

  @Test
  @Order(5)
  void aPartitionSparesAJobAndFencesOnlyToFreeAPodWithinTheBudget(@TempDir Path directory)
      throws IOException {
    try (PowerSwitch power = new PowerSwitch(CLUSTER);
        SimulatedBmc _ =
            new SimulatedBmc(
                directory.resolve("w1"), power, "w1", CLUSTER.ownAddress(), IPMI_PORT + 1);
        SimulatedBmc _ =
            new SimulatedBmc(
                directory.resolve("w2"), power, "w2", CLUSTER.ownAddress(), IPMI_PORT + 2)) {
      run("Job", "job", "w1");
      run("Deployment", "web", "w1");
      cut("w1");
      eventually(() ->
          assertThat(problems())
              .contains(
                  "not fenced, because it has no stateful pod", "stateless pods were evicted"));
      assertThat(pods("web")).contains("Terminating");
      bringBack("w1");
      assertThat(pods("job")).contains("Running").doesNotContain("Terminating");
      assertThat(power.requests()).isEmpty();

      run("StatefulSet", "first", "w1");
      run("StatefulSet", "second", "w2");
      CLUSTER.succeeds("fence", "--pause");
      CLUSTER.isHealthy(Duration.ofMinutes(1));
      assertThat(CLUSTER.mainstay("drill", "node-down", "w1", "--fence", "--yes").err())
          .contains("was paused by");
      cut("w1");
      eventually(() -> assertThat(problems()).contains("is not fenced, because fencing is paused"));
      CLUSTER.succeeds("fence", "--resume");
      eventually(() -> assertThat(lease("w1")).contains("state: fenced"));
      cut("w2");
      eventually(() ->
          assertThat(problems())
              .contains("is not fenced, because the limit", "fence --acknowledge w1"));
      assertThat(power.requests()).containsExactly("w1");
      assertThat(CLUSTER.mainstay("fence", "--acknowledge", "w2").exit()).isEqualTo(2);
      CLUSTER.succeeds("fence", "--acknowledge", "w1");
      eventually(() -> assertThat(pods("second")).contains("Running").doesNotContain(full("w2")));
      assertThat(power.requests()).containsExactly("w1", "w2");
      assertThat(
              MASTERS.stream()
                  .flatMap(
                      master -> CLUSTER.tryOn(master, "cat /run/e2e-fence-runs").stdout().lines()))
          .containsExactlyInAnyOrder("w1", "w2");
    } finally {
      CLUSTER.kubectl("delete jobs,deployments,statefulsets --all --wait=false");
      bringBack("w1", "w2");
    }
  }

  /** The fence script has no BMC for masters, and a person deletes the Node during the wait. */
  @Test
  @Order(6)
  void aMasterThatDoesNotBootAfterAPowerFailureIsReplaced() throws IOException {
    PLAYGROUND.add(Role.MASTER, new NodeName("s1"), HostOptions.DEFAULT);
    CLUSTER.set("spares", "{s1: " + PLAYGROUND.host(new NodeName("s1")).address() + "}");
    CLUSTER.set("autopilot", "{replace: {after: 45s}}");
    CLUSTER.succeeds("apply", "--yes", "--accept-new-host-keys");
    List<NodeName> hosts = PLAYGROUND.hosts().stream().map(PlaygroundHost::name).toList();
    hosts.forEach(PLAYGROUND::stop);
    hosts.stream().filter(host -> !host.value().matches("m3|w2")).forEach(PLAYGROUND::start);
    eventually(() ->
        assertThat(problems())
            .contains(
                "is not declared dead, because it may be booting",
                "will be replaced with the spare s1",
                "2 nodes are missing"));
    CLUSTER.kubectl("cordon " + full("m3"));
    eventually(() ->
        assertThat(CLUSTER.succeeds("autopilot", "status", "-o", "json").out())
            .contains("it is cordoned"));
    CLUSTER.kubectl("delete node " + full("m3"));
    eventually(() -> assertThat(problems()).contains("will be replaced with the spare s1 now"));
    Program.Result repair = CLUSTER.mainstay("autopilot", "--once");
    assertThat(repair.err()).as(repair.toString()).contains("has finished this action");
    assertThat(CLUSTER.on("m1", Cluster.etcdctl("member list")))
        .contains("s1.")
        .doesNotContain("m3.");
    PLAYGROUND.start(new NodeName("w2"));
    assertThat(problems())
        .containsOnlyOnce("\"cluster-file-outdated\"")
        .doesNotContain("spare-in-use", "node-missing-from-file");
    CLUSTER.succeeds("autopilot", "update-file");
    CLUSTER.succeeds("apply", "--yes");
    CLUSTER.isHealthy(Duration.ofMinutes(2));
  }
}
