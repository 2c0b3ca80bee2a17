package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Address;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.HostState;
import dev.mainstay.playground.PlaygroundHost;
import dev.mainstay.server.ApiClient;
import dev.mainstay.server.FormClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The life of a cluster whose servers the playground's provider program creates. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ProviderE2E {
  private static final Cluster CLUSTER = new Cluster("counted", Program.here());
  private static final NodeName LISTED = new NodeName("metal");

  @BeforeAll
  static void create() throws IOException {
    CLUSTER.upWithProvider(1, 0);
    CLUSTER.playground.add(Role.WORKER, LISTED, HostOptions.DEFAULT);
    CLUSTER.set("workers", "{" + CLUSTER.playground.line(LISTED) + "}");
    assertThat(CLUSTER.mainstay("plan").toString())
        .contains("a server with debian-12", "0.00 EUR before, 5.00 EUR after");
    assertThat(CLUSTER.succeeds("check").out()).doesNotContain("all hosts meet");
    edit("provider:\n", "provider:\n  allow: [10.0.0.0/8]\n");
    assertThat(CLUSTER.mainstay("plan").err()).contains("manages no firewall");
    edit("  allow: [10.0.0.0/8]\n", "");
    CLUSTER.applyTwice();
  }

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  private static List<String> servers() {
    return CLUSTER.playground.hosts().stream()
        .map(PlaygroundHost::name)
        .filter(name -> !name.equals(LISTED))
        .map(NodeName::value)
        .toList();
  }

  private static void edit(String from, String to) throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(file, Files.readString(file).replace(from, to));
  }

  private static void hasHealthyMasters(String... names) {
    JsonNode status = CLUSTER.isHealthy(Duration.ofMinutes(2));
    assertThat(status.at("/etcd/healthy").asInt()).isEqualTo(names.length);
    assertThat(
            status
                .path("nodes")
                .valueStream()
                .filter(node -> node.path("role").asString().equals("master"))
                .map(node -> node.path("name").asString()))
        .containsExactlyInAnyOrder(names);
  }

  @Test
  @Order(1)
  void theKeyFromTheUserDataIsNeverServedAgain() {
    String first =
        CLUSTER
            .on(
                "m1",
                "sed -n 's/.*ed25519_public\":\"ssh-ed25519 \\([^ ]*\\).*/\\1/p'"
                    + " /var/lib/cloud/seed/nocloud/user-data")
            .strip();
    CLUSTER.on("m1", "cloud-init single --name ssh --frequency always; systemctl restart ssh");
    assertThat(CLUSTER.on("m1", "cat /etc/ssh/ssh_host_ed25519_key.pub")).contains(first);
    assertThat(CLUSTER.on("m1", "ssh-keyscan 127.0.0.1"))
        .contains("ssh-ed25519")
        .doesNotContain(first);
  }

  @Test
  @Order(1)
  void removingTheProviderDeletesNoServerAndWarnsOfItsCost() throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    String original = Files.readString(file);
    try {
      Files.writeString(file, original.replaceFirst("provider:\n(  .*\n)+", ""));
      CLUSTER.set("masters", "{" + CLUSTER.playground.line(new NodeName("m1")) + "}");
      assertThat(CLUSTER.mainstay("plan").toString())
          .contains("may cost money")
          .doesNotContain("servers/delete", "nodes/remove");
    } finally {
      Files.writeString(file, original);
    }
  }

  @Test
  @Order(2)
  void mastersScaleWithoutLosingAWrite() throws IOException {
    CLUSTER.on(
        "metal",
        "cat > /root/admin.conf <<'EOF'\n"
            + CLUSTER.on("m1", "cat /etc/kubernetes/admin.conf")
            + "EOF\n"
            + "systemd-run -q --unit writes -E KUBECONFIG=/root/admin.conf bash -c 'while sleep 1;"
            + " do kubectl create configmap w$(date +%s) -o name >> /root/acknowledged; done'");
    for (String count : List.of("3", "5")) {
      CLUSTER.set("masters", count);
      CLUSTER.applyTwice();
    }
    CLUSTER.set("masters", "3");
    assertThat(CLUSTER.mainstay("plan", "-o", "json").json().path("servers").toString())
        .contains("\"delete\":[\"m4\",\"m5\"]", "\"monthlyAfter\":15");
    assertThat(CLUSTER.mainstay("apply", "--yes").err()).contains("removal-not-confirmed");
    hasHealthyMasters("m1", "m2", "m3", "m4", "m5");
    CLUSTER.succeeds("apply", "--yes", "--remove", "m4", "--remove", "m5");
    CLUSTER.applyChangesNothing();
    assertThat(servers()).containsExactly("m1", "m2", "m3");
    assertThat(CLUSTER.on("metal", "systemctl stop writes; cat /root/acknowledged").lines())
        .hasSizeGreaterThan(20)
        .isSubsetOf(CLUSTER.kubectl("get configmaps -o name").lines().toList());
  }

  @Test
  @Order(3)
  void neitherTheProviderNorLocalStateIsNeeded() throws IOException {
    Path program = CLUSTER.playground.clusterFile().resolveSibling("provider");
    Files.delete(program.resolveSibling(".mainstay/counted/servers.json"));
    CLUSTER.applyChangesNothing();
    String text = Files.readString(program);
    try {
      Files.writeString(program, "#!/bin/sh\nexit 1\n");
      assertThat(CLUSTER.isHealthy().findValuesAsString("code")).contains("servers-unknown");
      CLUSTER.set("autopilot", "{addresses: {}, replace: {after: 30s, mastersPerDay: 2}}");
      CLUSTER.applyTwice();
      assertThat(CLUSTER.succeeds("plan").toString()).contains("its servers could not be checked");
      CLUSTER.set("masters", "5");
      assertThat(
              Stream.of("apply", "plan").map(command -> CLUSTER.mainstay(command, "--yes").exit()))
          .containsOnly(1);
    } finally {
      CLUSTER.set("masters", "3");
      Files.writeString(program, text);
    }
    CLUSTER.applyTwice();
  }

  private static void autopilotDoes(String action) {
    autopilotLogs(
        log -> assertThat(log).contains(action, "Autopilot has finished this action"),
        () ->
            await()
                .atMost(Duration.ofMinutes(1))
                .until(() ->
                    CLUSTER
                        .succeeds("autopilot", "status", "-o", "json")
                        .json()
                        .path("state")
                        .asString()
                        .equals("watching")));
  }

  private static void autopilotLogs(Consumer<String> expected, Runnable beforeItStops) {
    Program.Running autopilot = CLUSTER.program.start(CLUSTER.with("autopilot", "-v"));
    Supplier<String> log =
        () -> Program.local("cat", autopilot.out().toString(), autopilot.err().toString());
    try {
      await()
          .atMost(Duration.ofMinutes(8))
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(() -> expected.accept(log.get()));
      beforeItStops.run();
    } finally {
      System.out.println(log.get());
      autopilot.kill();
    }
  }

  @Test
  @Order(4)
  void autopilotReplacesADestroyedMasterOnceTheProviderResponds() throws IOException {
    Path program = CLUSTER.playground.clusterFile().resolveSibling("provider");
    String text = Files.readString(program);
    // The provider fails as soon as the successor is ready, when its first key is removed.
    Files.writeString(
        program,
        """
        #!/bin/bash
        [ ! -e "$0.down" ] || exit 1
        request=$(cat)
        [[ $request != *'"label"'* || $request = *mainstay-first-key* ]] || touch "$0.down"
        exec <<< "$request"
        """
            + text);
    CLUSTER.playground.remove(new NodeName("m3"));
    try {
      autopilotLogs(
          log ->
              assertThat(log)
                  .contains("The server is ready")
                  .containsPattern("(?s)the spare m6.*servers-unknown"),
          () -> {});
      assertThat(CLUSTER.on("m1", Cluster.etcdctl("member list"))).contains("m3.");
    } finally {
      Files.writeString(program, text);
    }
    autopilotDoes("replace m3 with the spare m6");
    hasHealthyMasters("m1", "m2", "m6");
    assertThat(CLUSTER.kubectl("get node m6.counted.internal -o yaml"))
        .contains("topology.kubernetes.io/zone: c", "providerID: ", "mainstay.dev/server-id: ");
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(5)
  void theServersAutopilotPowersAnIsolatedMasterOffAndLeavesItsDeletionToAPerson(@TempDir Path data)
      throws IOException {
    try (ServerProcess server =
        ServerProcess.start(CLUSTER.program, data, "--playground", "counted")) {
      ApiClient api = FormClient.of(server.link()).api();
      CLUSTER.playground.cut(new NodeName("m6"));
      await()
          .atMost(Duration.ofMinutes(8))
          .pollInterval(Duration.ofSeconds(2))
          .untilAsserted(() -> {
            JsonNode runs = api.get("/clusters/counted/runs").path("runs");
            assertThat(runs.findValuesAsString("state"))
                .as("%s %s", runs, api.get("/clusters/counted/autopilot"))
                .containsExactly("succeeded", "succeeded");
          });
    }
    CLUSTER.succeeds("playground", "up", "--hosts-only");
    assertThat(CLUSTER.playground.host(new NodeName("m6")).state()).isEqualTo(HostState.STOPPED);
    assertThat(CLUSTER.kubectl("get events -A --field-selector reason=NodeFenced"))
        .contains("The provider");
    assertThat(CLUSTER.status().path("problems").toString()).contains("server-stray", "5.00 EUR");
    CLUSTER.succeeds("apply", "--yes", "--remove", "m6");
    assertThat(servers()).containsExactly("m1", "m2", "m7");
  }

  @Test
  @Order(6)
  void autopilotFollowsAnAddressFromTheListing() {
    NodeName moved = new NodeName("m2");
    CLUSTER.playground.move(
        Map.of(moved, new Address(CLUSTER.playground.host(moved).address() + "0")), false);
    autopilotDoes("change the address of m2");
    hasHealthyMasters("m1", "m2", "m7");
  }

  @Test
  @Order(7)
  void aNewImageRollsThroughAllNodesWithoutAFailedRequest() throws IOException {
    edit("image: debian-12", "image: debian-13");
    assertThat(CLUSTER.status().findValuesAsString("code")).contains("server-outdated");
    Load load = Load.start(CLUSTER, "metal");
    CLUSTER.applyTwice();
    assertThat(load.stop().failures()).isEmpty();
    assertThat(servers())
        .containsExactlyInAnyOrder("m8", "m9", "m10")
        .allMatch(host -> CLUSTER.on(host, "cat /etc/debian_version").startsWith("13"));
    hasHealthyMasters("m8", "m9", "m10");
  }

  @Test
  @Order(8)
  void destroySavesABackupAndLeavesOnlyTheListedHost() {
    assertThat(CLUSTER.mainstay("destroy").exit()).isNotZero();
    assertThat(servers()).hasSize(3);
    assertThat(CLUSTER.mainstay("destroy", "--yes", "--backup").err()).contains("the CA keys");
    assertThat(CLUSTER.succeeds("destroy", "--yes", "--backup", "--accept-loss", "ca-keys").err())
        .contains("Saved ", "the listed host metal");
    assertThat(CLUSTER.playground.hosts()).extracting(PlaygroundHost::name).containsExactly(LISTED);
  }
}
