package dev.mainstay.features.servers.logins;

import static dev.mainstay.cluster.fixture.Groups.key;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.changes.ApplyContext;
import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Groups;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.ScriptOutputs;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several people apply a cluster that Alice has created with release 0.2.0. */
final class ServerKeysPlanTest {
  private static final String NODES =
      """
      masters: 1
      workers: {w: {count: 1}}
      secrets: {encrypt: false}
      network: {encrypt: false}
      """;

  private final Bundle bundle;
  private final FakeHosts hosts = new FakeHosts();
  private final Map<String, String> files = new HashMap<>();
  private final Map<String, String> userData = new HashMap<>();
  private ClusterSpec stored = file("");

  ServerKeysPlanTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
    boot("m1", key("alice"));
    boot("w1", key("alice"));
    hosts.answer("observe/observe", ran -> output(ScriptOutputs.of(host(ran.node()))));
    hosts.answer("observe/cluster", _ -> output(ScriptOutputs.of(Fixture.api(stored, bundle))));
    hosts.answer(
        "servers/logins/read-keys",
        ran ->
            output(
                "keys %s\nuser-data %s}]}\nend ok\n"
                    .formatted(
                        Base64.getEncoder()
                            .encodeToString(content(ran.node()).getBytes(ISO_8859_1)),
                        ran.arguments().isEmpty() ? "[]" : userData.get(ran.node()))));
  }

  private FakeHost host(String node) {
    return FakeHost.of(stored, node).at(Stage.PROVISIONED, stored, bundle);
  }

  private static Output output(String text) {
    return new Output(0, text, "");
  }

  private static ClusterSpec file(String provider) {
    return Groups.spec(provider, NODES);
  }

  private static ClusterSpec listing(String owner) {
    return file(", sshKeys: [%s %s@laptop]".formatted(key(owner), owner));
  }

  private static ClusterSpec revoking(String owner) {
    return file(", revokedKeys: [%s]".formatted(key(owner)));
  }

  private void boot(String node, String... entries) {
    files.put(node, String.join("\n", entries) + "\n");
    userData.put(node, Stream.of(entries).collect(Collectors.joining("\",\"", "[\"", "\"]")));
  }

  private String content(String node) {
    return files.getOrDefault(node, "");
  }

  private void addByHand(String node, String line) {
    files.merge(node, line + "\n", String::concat);
  }

  private List<String> nodesOf(String owner) {
    return Stream.of("m1", "w1").filter(node -> content(node).contains(key(owner))).toList();
  }

  private Changes plan(String by, ClusterSpec file) throws InterruptedException {
    return plan(by, file, Scope.EVERYTHING.without(Scope.Work.ADDONS));
  }

  private Changes plan(String by, ClusterSpec file, Scope scope) throws InterruptedException {
    hosts.acceptedKeys = List.of(key(by));
    return new PlanChanges(
            hosts, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC), () -> Fixture.FRESH_ID, Map.of())
        .plan(
            file,
            (_, _) -> bundle,
            ApplyContext.of(RunOptions.NONE.within(scope), Consent.Level.NONE));
  }

  /** Returns the warnings, after it has checked that a second apply has nothing to do. */
  private String apply(String by, ClusterSpec file) throws InterruptedException {
    Changes changes = plan(by, file);
    changes.plan().steps().stream()
        .filter(step -> step.id().startsWith("servers/keys/"))
        .forEach(step ->
            files.put(
                step.node(),
                new String(
                    Base64.getDecoder().decode(((NodeScript) step.action()).arguments().getLast()),
                    ISO_8859_1)));
    stored = file.with(NodeGroups.KEY, changes.spec().get(NodeGroups.KEY));
    Changes again = plan(by, file);
    assertThat(Plans.ids(again.plan())).isEmpty();
    assertThat(again.replacedDigest(file)).isEmpty();
    return text(changes.warnings());
  }

  private static String text(List<Problem> problems) {
    return problems.stream().map(Problem::what).collect(Collectors.joining("\n"));
  }

  private String status(ClusterSpec file) throws InterruptedException {
    return text(
        new KeysFeature()
            .probe(
                hosts,
                new ClusterState(
                    file,
                    file,
                    Fixture.facts(
                        List.of(host("m1").facts(), host("w1").facts()),
                        Optional.of(Fixture.api(stored, bundle))))));
  }

  @Test
  void theServersFollowTheList() throws InterruptedException {
    assertThat(status(file(""))).isEmpty();
    assertThat(status(listing("bob"))).contains("the SSH keys on m1, w1 are not current");
    assertThat(Plans.step(plan("alice", listing("bob")).plan(), "servers/keys/w1").what())
        .isEqualTo("change authorized_keys: add ssh-ed25519 ...AAAAAAAAAbob");
    apply("alice", listing("bob"));
    assertThat(nodesOf("bob")).containsExactly("m1", "w1");
    assertThat(status(listing("bob"))).isEmpty();

    apply("bob", listing("bob"));
    apply("alice", file(""));
    assertThat(nodesOf("bob")).isEmpty();
    assertThat(nodesOf("alice")).containsExactly("m1", "w1");
  }

  @Test
  void anEntryFromTheUserDataOfAnEarlierReleaseGoesWhenItIsNoLongerListed()
      throws InterruptedException {
    boot("m1", key("alice"), key("ci") + " ci");
    boot("w1", key("ci"), key("ci") + " ci");
    apply("alice", file(""));
    assertThat(nodesOf("ci")).isEmpty();
    assertThat(nodesOf("alice")).containsExactly("m1", "w1");

    addByHand("m1", key("ci") + " ci");
    apply("alice", file(""));
    assertThat(nodesOf("ci")).containsExactly("m1");
  }

  @Test
  void aNewServerAcceptsTheCreatorEvenIfNothingIsStoredYet() throws InterruptedException {
    ClusterSpec file = listing("ci");
    assertThat(new ReadKeys(hosts).forNewServers(file, file).get(NodeGroups.KEY).sshKeys())
        .containsExactly(
            key("ci") + " ci@laptop mainstay-listed", key("alice") + " mainstay-administrator");
  }

  @Test
  void administratorsWhoAlternateChangeNothing() throws InterruptedException {
    addByHand("m1", key("bob"));
    apply("bob", file(""));
    assertThat(nodesOf("bob")).containsExactly("m1", "w1");
    assertThat(Plans.ids(plan("alice", file("")).plan())).isEmpty();
    assertThat(file("").get(NodeGroups.KEY).inheriting(stored.get(NodeGroups.KEY)).sshKeys())
        .hasSize(2);
  }

  @Test
  void aWorkerCannotNameAnAdministrator() throws InterruptedException {
    addByHand("w1", key("eve") + " mainstay-administrator");
    addByHand("m1", "command=\"echo \\\"a b\\\"\" " + key("eve"));
    apply("alice", file(""));
    assertThat(stored.get(NodeGroups.KEY).sshKeys()).singleElement().asString().contains("alice");
  }

  @Test
  void aListedMasterVouchesForTheCreatorOfAWorkerAndIsNotChanged() throws InterruptedException {
    String nodes =
        """
        masters: {m1: 10.77.0.5}
        workers: {w: {count: 1}}
        secrets: {encrypt: false}
        network: {encrypt: false}
        """;
    stored = Groups.spec("", nodes);
    addByHand("m1", key("ci"));
    apply("ci", Groups.spec(", sshKeys: [%s]".formatted(key("bob")), nodes));
    assertThat(nodesOf("bob")).containsExactly("w1");
    assertThat(stored.get(NodeGroups.KEY).sshKeys())
        .contains(key("alice") + " mainstay-administrator");
  }

  @Test
  void anotherAdministratorRevokesAKeyForGood() throws InterruptedException {
    apply("alice", listing("bob"));
    assertThat(apply("alice", revoking("alice"))).contains("this command has logged in with it");
    assertThat(nodesOf("alice")).containsExactly("m1", "w1");

    apply("alice", listing("bob"));
    apply("bob", revoking("alice"));
    assertThat(nodesOf("alice")).isEmpty();
    apply("bob", file(""));
    assertThat(nodesOf("alice")).isEmpty();
  }

  @Test
  void theKeyInUseStaysWhenItLeavesTheList() throws InterruptedException {
    apply("alice", listing("bob"));
    assertThat(apply("bob", file(""))).contains("stays on the servers as an administrator's key");
    apply("alice", file(""));
    assertThat(nodesOf("bob")).containsExactly("m1", "w1");
  }

  @Test
  void linesOfPeopleStayByteForByte() throws InterruptedException {
    String own =
        "# %s mainstay-listed\n\n%s Zoë\r\nfrom=\"10.0.0.1\" %s"
            .formatted(key("old"), key("zoe"), key("bob"));
    files.merge("w1", own, String::concat);
    apply("alice", listing("bob"));
    apply("alice", listing("carol"));
    assertThat(apply("alice", revoking("zoe"))).contains("on w1, because Mainstay did not add it");
    assertThat(content("w1")).endsWith(key("alice") + " mainstay-administrator\n" + own + "\n");
  }

  @Test
  void aServerThatCannotBeReadIsNotChanged() throws InterruptedException {
    for (Output output : List.of(new Output(1, "", "no"), output("keys \n"))) {
      hosts.answer("servers/logins/read-keys", output);
      Changes changes = plan("alice", listing("bob"));
      assertThat(Plans.ids(changes.plan())).noneMatch(id -> id.startsWith("servers/keys"));
      assertThat(text(changes.warnings())).contains("could not check its SSH keys");
    }
  }

  @Test
  void autopilotNeitherChangesKeysNorForgetsAdministrators() throws InterruptedException {
    apply("alice", listing("robot"));
    files.put("w1", key("robot"));
    assertThat(Plans.ids(plan("robot", listing("robot")).plan()))
        .containsExactly("servers/keys/w1");
    assertThat(Plans.ids(plan("robot", listing("robot"), Scope.only(List.of())).plan())).isEmpty();
  }
}
