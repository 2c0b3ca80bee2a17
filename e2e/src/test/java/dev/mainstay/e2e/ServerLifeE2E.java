package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Page;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.server.ApiClient;
import dev.mainstay.server.FormClient;
import dev.mainstay.server.Postgres;
import dev.mainstay.server.RunningServer;
import dev.mainstay.server.Server;
import dev.mainstay.server.ServerSettings;
import dev.mainstay.server.clusters.Allowances;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A cluster's whole life through the API of two instances on PostgreSQL. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // start() sets the fields
final class ServerLifeE2E {
  private static final Cluster CLUSTER = new Cluster("served", Program.here());
  private static final String PATH = "/clusters/served";

  private Path work;
  private String database;
  private ServerProcess first;
  private ApiClient author;
  private ApiClient approver;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    work = directory;
    CLUSTER.down();
    CLUSTER.playground.up(PreparedHost.SPEC.withWorkers(1), PlaygroundProgress.SILENT);
    database = Postgres.newDatabase();
    first = instance("first");
    author = FormClient.of(first.link()).api();
    author.post("/users", "name", "bob", "password", RunningServer.PASSWORD);
    approver = FormClient.of(link("bob")).api();
  }

  private ServerProcess instance(String name) throws IOException {
    return ServerProcess.start(
        CLUSTER.program,
        work.resolve(name),
        "--database",
        database,
        "--key-file",
        work.resolve("key").toString(),
        "--backups",
        work.resolve("backups").toString());
  }

  @AfterAll
  void stop() {
    try {
      first.close();
    } finally {
      CLUSTER.down();
    }
  }

  private String link(String user) {
    return new Program(Map.of())
        .run("serve", "login", "--database", database, "--user", user)
        .out()
        .strip();
  }

  private JsonNode approve(JsonNode run, Object... fields) {
    String digest = author.settled(run, "awaiting-approval").at("/review/digest").asString();
    return approver.post(
        ApiClient.pathOf(run) + "/approve",
        Stream.concat(Stream.of("digest", digest), Stream.of(fields)).toArray());
  }

  private JsonNode request(String kind, Object... fields) {
    return author.post(
        PATH + "/runs", Stream.concat(Stream.of("kind", kind), Stream.of(fields)).toArray());
  }

  private void awaitRun(ApiClient api, JsonNode run, String pattern) {
    await()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(250))
        .untilAsserted(
            () -> assertThat(api.get(ApiClient.pathOf(run)).toString()).containsPattern(pattern));
  }

  @Test
  @Order(1)
  void aClusterIsCreatedFromAPastedFileAndCanBeStoppedAndResumed() throws IOException {
    author.post(
        "/clusters",
        "files",
        Map.of("cluster.yaml", Files.readString(CLUSTER.playground.clusterFile())),
        "sshKey",
        Files.readString(CLUSTER.playground.keyFile()));
    author.call("PUT", PATH + "/grants", "subject", "bob", "role", "admin");
    author.call("PUT", PATH, "needsSecondPerson", true);
    JsonNode untrusted = request("apply");
    JsonNode keys = author.settled(untrusted, "plan-failed").at("/review/unknownHostKeys");
    assertThat(keys.propertyNames()).containsExactly("m1", "m2", "m3", "w1");

    JsonNode run = author.post(ApiClient.pathOf(untrusted) + "/resume", "trust", keys);
    String approval = ApiClient.pathOf(run) + "/approve";
    author.fails(
        "second-person-required",
        "POST",
        approval,
        "digest",
        author.settled(run, "awaiting-approval").at("/review/digest").asString());
    approver.fails("request-conflict", "POST", approval, "digest", "0".repeat(64));
    assertThat(author.get(PATH + "/host-keys").path("hostKeys"))
        .as("before the approval")
        .isEmpty();
    approve(run);
    awaitRun(author, run, "\"state\":\"changed\"");
    author.post(ApiClient.pathOf(run) + "/stop");
    author.settled(run, "stopped");
    author.settled(approve(author.post(ApiClient.pathOf(run) + "/resume")), "succeeded");
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(2)
  void anApprovalWaitsForTheClusterLockAndLapsesWhenThePlanChanges() {
    CLUSTER.on("w1", "rm /etc/crictl.yaml");
    author.post(PATH + "/check");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> author.get(PATH + "/status").at("/summary/drift").asInt(0) > 0);
    JsonNode run = request("apply");
    author.settled(run, "awaiting-approval");
    CLUSTER.on(
        "m1",
        "echo ann@laptop > /run/mainstay/run.owner; systemd-run --unit holder flock"
            + " /run/mainstay/run.lock sleep infinity");
    approve(run);
    awaitRun(author, run, "Waiting for the cluster lock.*ann@laptop");
    CLUSTER.on("m2", "rm /etc/crictl.yaml");
    CLUSTER.on("m1", "systemctl stop holder");
    author.settled(run, "lapsed");
    CLUSTER.on("w1", "test ! -e /etc/crictl.yaml");
  }

  @Test
  @Order(2)
  void aServerDoesNotManageItsOwnMachine() throws IOException {
    Path ssh = Files.createDirectory(work.resolve("ssh"));
    Files.writeString(
        ssh.resolve("ssh_host_ed25519_key.pub"),
        CLUSTER.on("w1", "cat /etc/ssh/ssh_host_ed25519_key.pub"));
    ServerSettings settings =
        new ServerSettings(
            RunningServer.storage(ssh, Optional.empty()),
            RunningServer.LOOPBACK,
            Optional.empty(),
            Optional.empty(),
            new Allowances(List.of(), Optional.of(ssh)),
            Clock.systemUTC(),
            _ -> {});
    try (Server server = new Server(settings)) {
      server.importCluster(CLUSTER.playground.clusterFile(), ssh);
      server.start();
      ApiClient api = FormClient.of(server.firstSignInLink().orElseThrow()).api();
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(api.get(PATH + "/status").path("check").toString())
                  .containsOnlyOnce("node-is-the-server"));
    }
  }

  @Test
  @Order(3)
  void theExamplePlansOnAPullRequestAndAppliesOnMerge() throws IOException {
    Path repository = Files.createDirectory(work.resolve("repository"));
    Files.writeString(repository.resolve("issue"), "from a pull request\n");
    Files.writeString(
        repository.resolve("cluster.yaml"),
        Files.readString(CLUSTER.playground.clusterFile())
            + "host: {files: {/etc/issue: issue}}\n");
    Program.local(
        "env",
        "-C",
        repository.toString(),
        "sh",
        "-ec",
        "git init -q; git add .; git -c user.name=a -c user.email=a@example.com commit -qm Greet");
    assertThat(example(repository, FormClient.of(link("admin")).api("role", "planner"), "plan"))
        .contains("/etc/issue");
    assertThat(example(repository, approver, "apply")).contains("succeeded");
    assertThat(CLUSTER.on("w1", "test -e /etc/crictl.yaml; cat /etc/issue"))
        .isEqualTo("from a pull request\n");
    assertThat(example(repository, approver, "apply")).contains("Nothing to do");
  }

  private static String example(Path repository, ApiClient api, String action) {
    return Program.local(
        "env",
        "-C",
        repository.toString(),
        "MAINSTAY_URL=" + api.url(),
        "MAINSTAY_TOKEN=" + api.token(),
        "MAINSTAY_CLUSTER=served",
        "MAINSTAY_AUTHORS=admin",
        "MAINSTAY_APPROVER=bob",
        Path.of("../examples/pull-requests/change.sh").toAbsolutePath().toString(),
        action);
  }

  @Test
  @Order(4)
  void aDrillHasChartsAndABackupIsRestored() throws IOException {
    JsonNode drill = request("drill", "fault", "master-down", "target", "m2", "duration", "5s");
    approver.fails(
        "confirmation-required",
        "POST",
        ApiClient.pathOf(drill) + "/approve",
        "digest",
        author.settled(drill, "awaiting-approval").at("/review/digest").asString());
    assertThat(
            author
                .settled(approve(drill, "confirm", "served"), "succeeded")
                .at("/drill/series/0/points"))
        .hasSizeGreaterThan(20);

    author.settled(request("backup"), "succeeded");
    CLUSTER.kubectl("create configmap later");
    JsonNode backup =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(
                () -> author.get(PATH + "/status").at("/inspection/backups/0"),
                newest -> newest.path("location").asString("").equals("server"));
    JsonNode restore = request("restore", "backup", backup.path("reference").asString());
    author.settled(restore, "awaiting-approval");
    try (Browser browser = new Browser()) {
      Page page = browser.open(link("bob"));
      page.navigate(first.url() + ApiClient.pathOf(drill));
      assertThat(page.locator(".chart").count()).isEqualTo(3);
      browser.inspect(page, "run-drill");
      page.navigate(first.url() + PATH + "/backups");
      browser.inspect(page, "cluster-backups");
      page.navigate(first.url() + ApiClient.pathOf(restore));
      browser.inspect(page, "run-restore");
    }
    author.settled(approve(restore, "confirm", "served"), "succeeded");
    assertThat(CLUSTER.kubectl("get configmaps")).doesNotContain("later");
    assertThat(author.post(PATH + "/kubeconfig").path("group").asString())
        .isEqualTo("kubeadm:cluster-admins");
    assertThat(author.get(PATH + "/map").path("masters")).hasSize(3);
  }

  @Test
  @Order(5)
  void certificatesAreRenewedAndEtcdIsDefragmented() {
    String certificate = "cat /etc/kubernetes/pki/apiserver.crt";
    String before = CLUSTER.on("m1", certificate);
    author.settled(approve(request("renew-certificates", "all", true)), "succeeded");
    assertThat(CLUSTER.on("m1", certificate)).isNotEqualTo(before);
    author.settled(approve(request("defragment")), "succeeded");
  }

  @Test
  @Order(6)
  void etcdIsRecoveredAndALostMasterIsReplaced() throws IOException {
    CLUSTER.kubectl("create configmap survivor");
    CLUSTER.playground.stop(new NodeName("m2"));
    CLUSTER.playground.stop(new NodeName("m3"));
    author.settled(
        approve(request("recover", "lost", List.of("m2", "m3")), "confirm", "served"), "succeeded");
    assertThat(CLUSTER.kubectlOn("m1", "get configmaps")).contains("survivor");

    CLUSTER.anotherMachine("m2");
    author.call("DELETE", PATH + "/host-keys/m2");
    CLUSTER.anotherMachine("m3");
    JsonNode untrusted = author.post(PATH + "/changes/replace-node", "name", "m3");
    JsonNode keys = author.settled(untrusted, "plan-failed").at("/review/unknownHostKeys");
    assertThat(keys.propertyNames()).containsExactly("m2", "m3");
    JsonNode run = author.post(ApiClient.pathOf(untrusted) + "/resume", "trust", keys);
    author.settled(approve(run, "confirm", "served"), "succeeded");
    assertThat(CLUSTER.on("m3", Cluster.etcdctl("member list")).lines()).hasSize(3);
    assertThat(author.settled(request("apply"), "succeeded").path("steps")).isEmpty();
  }

  @Test
  @Order(7)
  void anotherInstanceResumesAnUpgradeWhenTheFirstIsKilled() throws IOException {
    DefaultBundle.of(UpgradeE2E.NEXT);
    JsonNode run = approve(author.post(PATH + "/changes/upgrade", "version", UpgradeE2E.NEXT));
    awaitRun(author, run, "\"state\":\"running\",\"startedAt\"");
    ServerProcess killed = first;
    first = instance("second");
    author = new ApiClient(first.url(), author.token());
    approver = new ApiClient(first.url(), approver.token());
    awaitRun(author, run, "\"line\":\"masters/upgrade/m");
    killed.running().kill();
    long start = System.nanoTime();
    awaitRun(author, run, "Resuming the run|differs from the approved plan");
    System.out.printf(
        "e2e: the second instance resumed the run after %.1f s%n",
        (System.nanoTime() - start) / 1e9);

    // The remaining steps depend on how far the interrupted one got.
    boolean hasLapsed =
        author.get(ApiClient.pathOf(run)).at("/run/state").asString().equals("lapsed");
    if (hasLapsed) {
      author.settled(approve(author.get(PATH + "/runs").at("/runs/0")), "succeeded");
    }
    assertThat(
            author
                .settled(run, hasLapsed ? "lapsed" : "succeeded")
                .path("steps")
                .findValuesAsString("state"))
        .contains("interrupted")
        .doesNotContain("running");
    assertThat(CLUSTER.kubectl("get nodes -o jsonpath='{..kubeletVersion}'").split(" ", -1))
        .hasSize(4)
        .containsOnly("v" + UpgradeE2E.NEXT);
  }

  @Test
  @Order(8)
  void removingANodeAndAResetNeedTheNameOfTheCluster() {
    long current = author.get(PATH).path("revision").asLong();
    String text = author.get(PATH + "/revisions/" + current).at("/files/cluster.yaml").asString();
    JsonNode removal =
        author.post(
            PATH + "/changes",
            "base",
            current,
            "files",
            Map.of("cluster.yaml", text.replaceFirst("workers:\n  w1: .*\n", "")));
    assertThat(author.settled(removal, "awaiting-approval").at("/review/danger").asString())
        .contains("w1");
    author.settled(approve(removal, "confirm", "served"), "succeeded");
    CLUSTER.on("w1", "test ! -e /etc/mainstay");
    author.settled(approve(request("reset"), "confirm", "served"), "succeeded");
    CLUSTER.on("m1", "test ! -e /etc/mainstay");
  }
}
