package dev.mainstay.cli.text;

import static dev.mainstay.model.SuggestedCommand.mainstay;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cli.Captured;
import dev.mainstay.cli.Example;
import dev.mainstay.cli.Golden;
import dev.mainstay.cli.commands.playground.PlaygroundCommand;
import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.certificates.Certificate;
import dev.mainstay.cluster.certificates.CertificateList;
import dev.mainstay.cluster.certificates.CertificateList.State;
import dev.mainstay.cluster.diff.FileDiff;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Journal;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Reason;
import dev.mainstay.engine.Runs;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.operations.CheckOperation;
import dev.mainstay.operations.json.CertificatesJson;
import dev.mainstay.operations.json.CheckJson;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.operations.json.StatusJson;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.playground.HostState;
import dev.mainstay.playground.PlaygroundHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Golden files for the JSON documents that users script against. */
public final class JsonTest {
  private static final String FILE =
      """
      apiVersion: mainstay.dev/v1
      kind: Cluster
      name: demo
      kubernetes: 1.36.3
      masters: {m1: 10.77.0.11, m2: 10.77.0.12}
      workers: {w1: 10.77.0.21}
      """;

  @TempDir Path home = Path.of("");

  private enum Why implements Reason {
    NODE_MISSING,
    HOST_DIFFERS
  }

  public static Step<Action> step(String id, String node, Disruption disrupts, String... after) {
    return new Step<>(
        id,
        node,
        disrupts == Disruption.NONE ? Why.NODE_MISSING : Why.HOST_DIFFERS,
        "do " + id,
        disrupts,
        Set.of(after),
        new Action.Verify());
  }

  public static Plan<Action> plan() {
    return new Plan<>(
        List.of(
            new Phase<>(
                "hosts/configure",
                "files and units on the hosts",
                List.of(step("hosts/configure/m1", "m1", Disruption.NODE))),
            new Phase<>(
                "masters/join",
                "the other masters, one at a time",
                List.of(
                    step("masters/join/m2", "m2", Disruption.CONTROL_PLANE, "hosts/configure/m1"),
                    step("masters/join/m2/finish", "m2", Disruption.NONE, "masters/join/m2"))),
            new Phase<>(
                "cluster/verify",
                "verify the cluster",
                List.of(step("cluster/verify", "", Disruption.NONE, "masters/join/m2/finish")))));
  }

  public static ClusterSpec spec() {
    return ClusterFile.decode(FILE, Path.of("cluster.yaml"), Path.of("/root")).spec().orElseThrow();
  }

  private static Proposal proposal(Plan<Action> plan) {
    return new Proposal(
        spec(), plan, List.of(), new Proposal.Wording(Message.from("Done."), mainstay("apply")));
  }

  @Test
  void planned() {
    Map<String, Duration> usual = Map.of("masters/join", Duration.ofMillis(9800));
    Golden.check("text/plan.txt", PlanText.of(plan(), Map.of(), usual, true) + "\n");
    Golden.check("json/plan.json", Json.text(PlanJson.of(proposal(plan()), usual)) + "\n");
    Golden.check(
        "json/plan-empty.json",
        Json.text(PlanJson.of(proposal(new Plan<>(List.of())), Map.of())) + "\n");
  }

  @Test
  void plannedWithDiff() {
    List<NodeName> nodes = List.of(new NodeName("m1"), new NodeName("w1"));
    List<FileDiff> files =
        List.of(
            new FileDiff(
                "/etc/long.conf",
                nodes,
                FileDiff.Change.CREATED,
                "",
                "644",
                FileDiff.Content.SHOWN,
                Stream.concat(
                        Stream.of("@@ -0,0 +1,41 @@"), Collections.nCopies(41, "+line").stream())
                    .toList()),
            new FileDiff(
                "/etc/secret.conf",
                nodes.subList(1, 2),
                FileDiff.Change.MODIFIED,
                "644",
                "600",
                FileDiff.Content.SECRET,
                List.of()),
            new FileDiff(
                "/var/lib/kubelet/config.yaml",
                nodes,
                FileDiff.Change.MODIFIED,
                "644",
                "644",
                FileDiff.Content.SHOWN,
                List.of("@@ -1,1 +1,1 @@", "-maxPods: 60", "+maxPods: 90")));

    Golden.check("text/plan-diff.txt", FileDiffText.of(files, false) + "\n");
    Golden.check(
        "json/plan-diff.json",
        Json.text(PlanJson.of(proposal(new Plan<>(List.of())), Map.of()).with(files.subList(1, 3)))
            + "\n");
    assertThat(FileDiffText.of(files, true)).doesNotContain("more lines");
  }

  @Test
  void applied() {
    Map<Step<Action>, StepResult> results = new LinkedHashMap<>();
    List<Step<Action>> steps = plan().steps();
    results.put(
        steps.get(0), new StepResult(StepResult.Outcome.CHANGED, "", Duration.ofMillis(1500)));
    results.put(steps.get(1), failed());
    results.put(
        steps.get(2),
        new StepResult(StepResult.Outcome.SKIPPED, "waits for masters/join/m2", Duration.ZERO));
    results.put(
        steps.get(3), new StepResult(StepResult.Outcome.UNCHANGED, "", Duration.ofMillis(20)));
    PlanResult result =
        new PlanResult(
            proposal(plan()),
            PlanResult.Outcome.FAILED,
            results,
            Optional.empty(),
            Duration.ofSeconds(5));
    Golden.check("json/apply.json", Json.text(PlanJson.of(List.of(result))) + "\n");
    Golden.check("text/apply-failed.txt", ResultText.of(result) + "\n");
    assertThat(PlanJson.of(List.of(result, result)))
        .extracting(PlanJson::changes, json -> json.phases().size())
        .containsExactly(8, 6);
  }

  private static StepResult failed() {
    Failure failure = new Failure.Failed(Example.EXAMPLE, "m2", "it broke", "Repair it.");
    return new StepResult(
        StepResult.Outcome.FAILED, failure.text(), Duration.ofSeconds(3), Optional.of(failure));
  }

  @Test
  void status() {
    ClusterStatus status =
        new ClusterStatus(
            spec(),
            ClusterStatus.State.DEGRADED,
            new ClusterStatus.Etcd(2, 1, "m1", 0),
            List.of(
                new ClusterStatus.NodeStatus(
                    "m1",
                    "master",
                    "10.77.0.11",
                    true,
                    true,
                    "v1.36.3",
                    true,
                    List.of(new ClusterStatus.BackendStatus("m1", true)),
                    "current",
                    Optional.of(Instant.parse("2027-11-23T07:00:00Z")),
                    Optional.empty()),
                new ClusterStatus.NodeStatus(
                    "m2",
                    "master",
                    "10.77.0.12",
                    false,
                    false,
                    "",
                    false,
                    List.of(),
                    "unknown",
                    Optional.empty(),
                    Optional.empty()),
                new ClusterStatus.NodeStatus(
                    "w1",
                    "worker",
                    "10.77.0.21",
                    true,
                    false,
                    "v1.36.3",
                    true,
                    List.of(
                        new ClusterStatus.BackendStatus("m1", true),
                        new ClusterStatus.BackendStatus("m2", false)),
                    "old",
                    Optional.of(Instant.parse("2026-11-24T06:00:00Z")),
                    Optional.empty())),
            List.of(
                Problem.error(
                    Example.EXAMPLE,
                    "m2",
                    "nothing listens on 10.77.0.12:22",
                    "is sshd running there?"),
                Problem.warning(Example.EXAMPLE, "w1", "hosts block is old", "run mainstay apply")),
            List.of(),
            List.of(),
            Causes.NONE);
    Golden.check(
        "json/status.json", Json.text(StatusJson.of(status, Captured.CLOCK.instant())) + "\n");
    Golden.check("text/status.txt", StatusText.of(status, Captured.CLOCK, false) + "\n");
  }

  @Test
  void certificates() {
    Instant now = Instant.parse("2026-11-25T00:00:00Z");
    Certificate api =
        new Certificate(
            "CN=kube-apiserver",
            "CN=kubernetes",
            List.of("DNS:api.demo.internal", "DNS:m1.demo.internal"),
            List.of("0"),
            now.minus(Duration.ofDays(1)),
            now.plus(Duration.ofDays(364)),
            false,
            "aa11");
    Certificate admin =
        new Certificate(
            "CN=kubernetes-admin,O=kubeadm:cluster-admins",
            "CN=kubernetes",
            List.of(),
            List.of("0"),
            now.minus(Duration.ofMinutes(6)),
            now.minus(Duration.ofMinutes(3)),
            false,
            "bb22");
    Certificate authority =
        new Certificate(
            "CN=etcd-ca",
            "CN=etcd-ca",
            List.of("DNS:etcd-ca"),
            List.of("5"),
            now.minus(Duration.ofDays(3400)),
            now.plus(Duration.ofDays(250)),
            true,
            "cc33");
    CertificateList list =
        new CertificateList(
            spec().name(),
            now,
            List.of(
                row("admin.conf", "/etc/kubernetes/admin.conf", admin, State.ENDED),
                row(
                    "apiserver",
                    "/etc/kubernetes/pki/apiserver.crt",
                    api,
                    State.VALID,
                    new CertificateList.Served(6443, CertificateList.Match.SAME)),
                row(
                    "etcd-peer",
                    "/etc/kubernetes/pki/etcd/peer.crt",
                    api,
                    State.VALID,
                    new CertificateList.Served(2380, CertificateList.Match.OTHER)),
                row("etcd-ca", "/etc/kubernetes/pki/etcd/ca.crt", authority, State.DUE)),
            List.of(
                Problem.error(
                    Example.EXAMPLE,
                    "m1",
                    "a certificate ended 2026-11-24T23:57:00Z: /etc/kubernetes/admin.conf",
                    "run mainstay certs renew")),
            List.of());
    Golden.check("json/certs-list.json", Json.text(CertificatesJson.of(list)) + "\n");
    Golden.check("text/certs-list.txt", CertificateText.table(list) + "\n");
    Golden.check("text/certs-list.prom", CertificateText.metrics(spec(), list));
  }

  private static CertificateList.Row row(
      String name,
      String file,
      Certificate certificate,
      State state,
      CertificateList.Served... served) {
    return new CertificateList.Row("m1", name, file, certificate, state, List.of(served));
  }

  @Test
  void whatIsLeftIsToldInTheUnitThatTells() {
    assertThat(CertificateText.left(Duration.ofDays(364))).isEqualTo("364d");
    assertThat(CertificateText.left(Duration.ofHours(40))).isEqualTo("40h");
    assertThat(CertificateText.left(Duration.ofSeconds(150))).isEqualTo("2m");
    assertThat(CertificateText.left(Duration.ofSeconds(-90))).isEqualTo("-90s");
  }

  @Test
  void statusWithoutACluster() {
    ClusterStatus status =
        new ClusterStatus(
            spec(),
            ClusterStatus.State.DOWN,
            new ClusterStatus.Etcd(0, 0, "", 0),
            List.of(),
            List.of(
                Problem.error(
                    Example.EXAMPLE, "demo", "there is no cluster yet", "run mainstay apply")),
            List.of(),
            List.of(),
            Causes.NONE);
    Golden.check(
        "json/status-down.json", Json.text(StatusJson.of(status, Captured.CLOCK.instant())) + "\n");
    Golden.check("text/status-down.txt", StatusText.of(status, Captured.CLOCK, false) + "\n");
  }

  @Test
  void check() {
    Golden.check(
        "json/check.json",
        Json.text(
                CheckJson.of(
                    new CheckOperation.Result(
                        List.of(
                            Problem.error(
                                Example.EXAMPLE,
                                "m1 (10.77.0.11)",
                                "swap is on: /swapfile",
                                "swapoff -a"),
                            Problem.warning(
                                Example.EXAMPLE, "cluster.yaml:5:1", "two masters", "take three")),
                        5)))
            + "\n");
    Golden.check(
        "json/check-valid.json",
        Json.text(CheckJson.of(new CheckOperation.Result(List.of(), 0))) + "\n");
  }

  @Test
  void playgroundHosts() {
    List<PlaygroundHost> hosts =
        List.of(
            new PlaygroundHost(
                new NodeName("m1"), Role.MASTER, new Address("10.77.0.11"), HostState.RUNNING),
            new PlaygroundHost(
                new NodeName("m2"), Role.MASTER, new Address("10.77.0.12"), HostState.CUT),
            new PlaygroundHost(
                new NodeName("w1"), Role.WORKER, new Address("10.77.0.21"), HostState.STOPPED));
    Golden.check(
        "json/playground-hosts.json",
        Json.text(hosts.stream().map(PlaygroundCommand.HostJson::of).toList()) + "\n");
  }

  @Test
  void runs() throws Exception {
    Path file = Files.writeString(home.resolve("cluster.yaml"), FILE);
    Runs runs = new Runs(home.resolve(".mainstay/demo/runs"));
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("command", "apply");
    facts.put("owner", "ann@desk, process 7, since 2026-11-23T07:00:00Z");
    try (Journal<Action> journal = runs.start(facts, Captured.CLOCK)) {
      List<Step<Action>> steps = plan().steps();
      journal.planned(plan());
      journal.started(steps.get(0));
      journal.ended(
          steps.get(0), new StepResult(StepResult.Outcome.CHANGED, "", Duration.ofMillis(1500)));
      journal.started(steps.get(1));
      journal.ended(steps.get(1), failed());
      journal.started(steps.get(2));
    }
    for (String command : List.of("list", "show")) {
      Captured json = Captured.in(home);
      assertThat(json.run("runs", command, "-f", file.toString(), "-o", "json")).isZero();
      Golden.check("json/runs-" + command + ".json", json.out());
      Captured text = Captured.in(home);
      assertThat(text.run("runs", command, "-f", file.toString())).isZero();
      Golden.check("text/runs-" + command + ".txt", text.out());
    }
  }
}
