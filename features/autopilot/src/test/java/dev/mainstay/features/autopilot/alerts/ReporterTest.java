package dev.mainstay.features.autopilot.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.logbook.Entry;
import dev.mainstay.cluster.logbook.LogbookError;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.status.ClusterStatus.State;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three instances and three masters on a virtual clock. */
final class ReporterTest {
  private static final Problem BACKUP =
      Problem.warning(
          StatusError.SCHEDULED_BACKUP_FAILING, "m2", "the last backup has failed\nits log", "");
  private static final Problem DEAD =
      Problem.error(StatusError.KUBELET_UNREACHABLE, "m2 (10.0.0.2)", "is off", "");
  private static final Problem KUBELET =
      Problem.error(StatusError.UNIT_NOT_RUNNING, "m1", "kubelet is down", "");
  private static final List<NodeName> MASTERS =
      Stream.of("m1", "m2", "m3").map(NodeName::new).toList();

  private Instant now = Instant.parse("2027-01-01T00:00:00Z");
  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
  private final Map<NodeName, Map<String, Map.Entry<String, Instant>>> announced = new HashMap<>();
  private final Map<NodeName, Ledger> ledgers = new HashMap<>();
  private final List<Instance> instances = new ArrayList<>();
  private final List<String> messages = new ArrayList<>();
  private final List<Instant> heartbeats = new ArrayList<>();
  private final List<Problem> problems = new ArrayList<>();
  private final List<Entry> history = new ArrayList<>();
  private final Map<Problem, Problem> roots = new HashMap<>();
  private Findings.Obstacles obstacles = new Findings.Obstacles(List.of(), true);
  private boolean isLocked;
  private boolean isDown;

  private final class Instance implements Roster, Channel {
    final Reporter reporter = new Reporter("demo", "i" + instances.size(), clock);
    List<NodeName> reached = MASTERS;
    boolean isRunning = true;
    boolean hasInternet = true;
    boolean canCheck = true;
    List<Target> targets = List.of(Target.values());

    @Override
    public Roll announce(String id, String rank) {
      Set<String> ranks = new HashSet<>();
      Map<NodeName, Ledger> copies = new HashMap<>();
      for (NodeName master : reached) {
        var known = announced.computeIfAbsent(master, _ -> new HashMap<>());
        known.put(id, Map.entry(rank, now));
        known.values().stream()
            .filter(one -> !one.getValue().plusSeconds(60).isBefore(now))
            .forEach(one -> ranks.add(one.getKey()));
        copies.put(master, ledgers.getOrDefault(master, Ledger.NONE));
      }
      return new Roll(reached.size() > 1, ranks, copies, isLocked);
    }

    @Override
    public void store(Ledger ledger, Set<NodeName> masters) {
      masters.forEach(master ->
          ledgers.merge(
              master, ledger, (old, next) -> old.sequence() < next.sequence() ? next : old));
    }

    @Override
    public List<Target> targets() {
      return targets;
    }

    @Override
    public Optional<String> post(String event, String text) {
      return send(() -> messages.add(event + ": " + text));
    }

    @Override
    public Optional<String> requestHeartbeat() {
      return send(() -> heartbeats.add(now));
    }

    private Optional<String> send(Runnable receiver) {
      if (!hasInternet) {
        return Optional.of("cannot connect");
      }
      receiver.run();
      return Optional.empty();
    }
  }

  private Optional<Findings> check() {
    State state =
        isDown
            ? State.DOWN
            : problems.stream().anyMatch(Problem::isError) ? State.DEGRADED : State.HEALTHY;
    List<ClusterStatus.NodeStatus> nodes =
        MASTERS.stream()
            .map(NodeName::value)
            .map(name ->
                new ClusterStatus.NodeStatus(
                    name,
                    "master",
                    "",
                    !name.equals("m2") || !problems.contains(DEAD),
                    true,
                    "",
                    true,
                    List.of(),
                    "",
                    Optional.empty(),
                    Optional.empty()))
            .toList();
    ClusterStatus status =
        new ClusterStatus(
            Fixture.spec(3, 0),
            state,
            new ClusterStatus.Etcd(3, 3, "m1", 1),
            nodes,
            problems,
            List.of(),
            List.of(),
            new Causes(roots, Map.of()));
    return Optional.of(Findings.of(now, status, obstacles, List.copyOf(history)));
  }

  @BeforeEach
  void start() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      instances.add(new Instance());
      now = now.plusSeconds(1);
    }
    assertThat(during(120)).isEmpty();
  }

  /** Returns the messages of that time, and keeps only its heartbeats. */
  private List<String> during(int seconds) throws InterruptedException {
    messages.clear();
    heartbeats.clear();
    for (int round = 0; round < seconds / 15; round++) {
      for (Instance instance : instances.reversed()) {
        now = now.plusSeconds(5);
        if (instance.isRunning) {
          instance.reporter.round(
              instance,
              () ->
                  instance.canCheck
                      ? check()
                      : Optional.of(Findings.failed(now, Queries.unchecked("here", "anything"))),
              instance);
        }
      }
    }
    return List.copyOf(messages);
  }

  @Test
  void aProblemAndItsEndAreSentOnce() throws InterruptedException {
    problems.add(BACKUP);
    String line = "\nwarning: m2: the last backup has failed [scheduled-backup-failing]";
    assertThat(during(105))
        .containsExactly("degraded: Cluster demo is healthy. New problems:" + line);
    problems.set(0, Problem.warning(BACKUP.code(), "m2", "has failed for 2 hours", ""));
    assertThat(during(3600)).isEmpty();
    problems.clear();
    assertThat(during(600))
        .containsExactly("degraded: Cluster demo is healthy. These problems have ended:" + line);
  }

  @Test
  void theHeartbeatComesEveryMinuteOnlyWhileTheClusterIsHealthy() throws InterruptedException {
    during(600);
    assertThat(heartbeats).hasSize(10);
    problems.add(KUBELET);
    during(600);
    assertThat(heartbeats).isEmpty();
  }

  @Test
  void aShortProblemAndAShortRecoveryAreNotSent() throws InterruptedException {
    for (int i = 0; i < 8; i++) {
      problems.add(KUBELET);
      assertThat(during(30)).isEmpty();
      problems.clear();
      assertThat(during(45)).isEmpty();
    }
    problems.add(KUBELET);
    assertThat(during(120)).hasSize(1);
    for (int i = 0; i < 8; i++) {
      problems.clear();
      assertThat(during(30)).isEmpty();
      problems.add(KUBELET);
      assertThat(during(45)).isEmpty();
    }
  }

  @Test
  void anotherInstanceContinuesWhereADeadOneHasStopped() throws InterruptedException {
    problems.add(BACKUP);
    assertThat(during(120)).hasSize(1);
    instances.getFirst().isRunning = false;
    problems.add(KUBELET);
    assertThat(during(180)).singleElement().asString().contains("kubelet").doesNotContain("backup");
    problems.clear();
    assertThat(during(120)).singleElement().asString().contains("ended", "kubelet", "backup");
    instances.getFirst().isRunning = true;
    assertThat(during(600)).isEmpty();
  }

  @Test
  void newMastersGetTheLedger() throws InterruptedException {
    problems.add(BACKUP);
    during(120);
    for (NodeName master : MASTERS) {
      ledgers.remove(master);
      during(15);
    }
    instances.getFirst().isRunning = false;
    assertThat(during(600)).isEmpty();
  }

  @Test
  void aProblemThatCannotBeSeenHasNotEnded() throws InterruptedException {
    problems.addAll(List.of(BACKUP, KUBELET));
    during(120);
    problems.clear();
    problems.add(Queries.unchecked("volumes", "the disks"));
    assertThat(during(600)).noneMatch(message -> message.contains("ended"));
    problems.set(0, DEAD);
    assertThat(during(600))
        .filteredOn(message -> message.contains("ended"))
        .singleElement()
        .asString()
        .contains("kubelet is down")
        .doesNotContain("backup");
    isDown = true;
    problems.clear();
    assertThat(during(600)).isEmpty();
  }

  @Test
  void onlyARootCauseIsSentButItsConsequenceStaysOpen() throws InterruptedException {
    problems.add(BACKUP);
    during(120);
    Problem proxy = Problem.error(StatusError.COMPONENT_UNHEALTHY, "m3", "follows", "");
    problems.addAll(List.of(KUBELET, proxy));
    roots.putAll(Map.of(BACKUP, KUBELET, proxy, KUBELET));
    assertThat(during(600))
        .singleElement()
        .asString()
        .contains("kubelet")
        .doesNotContain("follows");
  }

  @Test
  void aCertificateHasItsEventAndIsSentAgainAsAnError() throws InterruptedException {
    problems.add(Problem.warning(CertificateError.CERTIFICATE_EXPIRING, "m1", "expires", ""));
    assertThat(during(600)).singleElement().asString().startsWith("certificate-due: ");
    problems.set(0, Problem.error(CertificateError.CERTIFICATE_EXPIRED, "m1", "has expired", ""));
    assertThat(during(600)).singleElement().asString().contains("error: m1");
  }

  @Test
  void aRunMayDegradeTheClusterForFifteenMinutes() throws InterruptedException {
    isLocked = true;
    problems.add(KUBELET);
    assertThat(during(840)).isEmpty();
    assertThat(heartbeats).hasSize(14);
    assertThat(during(180)).hasSize(1);
    during(120);
    assertThat(heartbeats).isEmpty();
  }

  @Test
  void aRunDoesNotHideThatTheClusterIsDown() throws InterruptedException {
    isLocked = true;
    isDown = true;
    problems.add(KUBELET);
    assertThat(during(105)).singleElement().asString().contains("is down. New");
    assertThat(heartbeats).isEmpty();
  }

  @Test
  void anObstacleEndsOnlyWhenAutopilotHasLookedForAll() throws InterruptedException {
    obstacles =
        new Findings.Obstacles(
            List.of(
                Problem.warning(
                    LogbookError.AUTOPILOT_PENDING_EDIT, "autopilot", "cannot repair", "")),
            false);
    assertThat(during(600)).singleElement().asString().startsWith("autopilot: ");
    obstacles = new Findings.Obstacles(List.of(), false);
    assertThat(during(600)).isEmpty();
    obstacles = new Findings.Obstacles(List.of(), true);
    assertThat(during(600)).singleElement().asString().contains("ended");
  }

  @Test
  void aSecondComponentOfANodeIsAnotherProblem() throws InterruptedException {
    problems.add(KUBELET);
    during(120);
    problems.add(Problem.error(KUBELET.code(), "m1", "containerd is down", ""));
    assertThat(during(600))
        .singleElement()
        .asString()
        .contains("containerd")
        .doesNotContain("kubelet");
  }

  @Test
  void theEndOfAnIsolationWaitsForTheWebhook() throws InterruptedException {
    Instance first = instances.getFirst();
    first.reached = List.of();
    assertThat(during(300)).singleElement().asString().contains("cannot reach");
    first.reached = MASTERS;
    first.hasInternet = false;
    during(300);
    first.hasInternet = true;
    assertThat(during(300))
        .filteredOn(message -> message.contains("masters of cluster demo again"))
        .hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"internet", "majority", "webhook", "check"})
  void anInstanceThatIsMissingSomethingLetsAnotherOneReport(String missing)
      throws InterruptedException {
    Instance first = instances.getFirst();
    switch (missing) {
      case "internet" -> first.hasInternet = false;
      case "majority" -> first.reached = MASTERS.subList(0, 1);
      case "webhook" -> first.targets = List.of(Target.HEARTBEAT);
      default -> first.canCheck = false;
    }
    problems.add(KUBELET);
    assertThat(during(420)).filteredOn(message -> message.contains("kubelet")).hasSize(1);
  }

  @Test
  void aMessageWaitsForTheWebhook() throws InterruptedException {
    instances.forEach(instance -> instance.hasInternet = false);
    problems.add(KUBELET);
    during(3600);
    assertThat(ledgers.values())
        .allMatch(ledger -> ledger.problems(List.of(Target.WEBHOOK)).size() == 1);
    instances.forEach(instance -> instance.hasInternet = true);
    assertThat(during(300)).filteredOn(message -> message.contains("kubelet")).hasSize(1);
    assertThat(ledgers.values()).allMatch(ledger -> ledger.failures().isEmpty());
  }

  @Test
  void theLossOfTheMajorityIsSentOnceWithoutAHeartbeat() throws InterruptedException {
    instances.forEach(instance -> instance.reached = List.of(MASTERS.getLast()));
    instances.getFirst().isRunning = false;
    assertThat(during(900)).singleElement().asString().contains("cannot reach a majority", "i1");
    assertThat(heartbeats).isEmpty();
    instances.forEach(instance -> instance.reached = MASTERS);
    assertThat(during(300)).singleElement().asString().contains("again");
    assertThat(heartbeats).isNotEmpty();
  }

  @Test
  void manyProblemsFitIntoMessagesOfLimitedLength() throws InterruptedException {
    IntStream.range(0, 100)
        .forEach(n -> problems.add(Problem.warning(BACKUP.code(), "w" + n, "text ".repeat(n), "")));
    List<String> sent = during(1200);
    assertThat(sent).allMatch(message -> message.length() < 1500);
    assertThat(sent.stream().flatMap(String::lines).filter(line -> line.startsWith("warning")))
        .hasSize(100)
        .doesNotHaveDuplicates();
  }

  @Test
  void onlyANewActionIsSent() throws InterruptedException {
    List<Change> changes = List.of(new Change(Change.Kind.REPLACE, "w1", "", "s1"));
    history.add(new Entry(now.minusSeconds(9000), changes, Entry.Outcome.DONE, 0, ""));
    history.add(new Entry(now, changes, Entry.Outcome.DONE, 0, ""));
    assertThat(during(600)).singleElement().asString().startsWith("autopilot: ").contains("w1");
  }
}
