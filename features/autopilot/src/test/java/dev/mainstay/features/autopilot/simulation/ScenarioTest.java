package dev.mainstay.features.autopilot.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.controller.api.Event;
import dev.mainstay.controller.fencing.Budget;
import dev.mainstay.controller.report.Fencing;
import dev.mainstay.controller.report.NodeReport;
import dev.mainstay.controller.report.Report;
import dev.mainstay.controller.report.Work;
import dev.mainstay.controller.verdict.State;
import dev.mainstay.controller.verdict.Taints;
import dev.mainstay.features.autopilot.policy.Decide;
import dev.mainstay.features.autopilot.replacement.Replacements;
import dev.mainstay.features.autopilot.scaling.Scaler;
import dev.mainstay.features.autopilot.simulation.SimulatedPods.Kind;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ReplacementSpec;
import dev.mainstay.model.autopilot.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single incidents in the simulated cluster. They show that each action happens, and when. */
final class ScenarioTest {
  private World world = new World(1, World.Setup.SMALL, Regression.NONE);

  private void use(int masters, int workers, int spares, int zones, boolean hasMaintenance) {
    world =
        new World(
            1,
            new World.Setup(
                masters, workers, spares, Duration.ofMinutes(2), 1, 1, zones, hasMaintenance),
            Regression.NONE);
  }

  private void pass(int seconds) {
    world.time.pass(seconds * 1000L);
  }

  private Machine stateful(String name) {
    world.api.pods(world.machine(name)).add(Kind.STATEFUL);
    return world.machine(name);
  }

  private void cut(boolean isCut, String... names) {
    world.change(() -> Stream.of(names).forEach(name -> world.machine(name).isCut = isCut));
  }

  private SimulatedMaster master(String name) {
    return world.machine(name).master.orElseThrow();
  }

  private NodeReport report(String node) {
    return requireNonNull(master("m2").report().orElseThrow().nodes().get(node));
  }

  private String explanation() {
    return world.autopilot.explanations().stream()
        .map(Problem::what)
        .collect(Collectors.joining("\n"));
  }

  private List<String> events() {
    return world.api.events.values().stream().map(Event::reason).toList();
  }

  @Test
  void aNodeWithoutPodsToFreeIsFencedOnlyForItsVolumes() {
    cut(true, "w1");
    pass(40);
    String renewal = report("w1").absence().renewal();

    assertThat(master("m2").fenceOnce("w1", renewal)).isEqualTo(Fencing.NOTHING_TO_FREE);
    world.machine("w1").hasVolumes = true;
    assertThat(master("m2").fenceOnce("w1", renewal)).isEqualTo(Fencing.DONE);
    assertThat(world.fenced).containsExactly("w1");
  }

  @Test
  void aPartitionCostsOnlyThePodsThatAreSafeToRunTwice() {
    Machine w1 = world.machine("w1");
    cut(true, "w1");
    pass(1);
    assertThat(world.api.unready).containsExactly("w1");
    pass(28);
    assertThat(world.api.pods(w1)).contains(Kind.WEB);
    pass(2);
    assertThat(world.api.pods(w1)).containsExactly(Kind.JOB, Kind.WRITES_TO_HOST, Kind.OF_OPERATOR);
    assertThat(report("w1").progress().fencing()).isEqualTo(Fencing.NOTHING_TO_FREE);
    cut(false, "w1");
    pass(15);
    assertThat(world.api.state(w1)).isEqualTo(State.RETURNED);
    assertThat(world.api.taints(w1)).isEmpty();
    pass(660);
    assertThat(world.api.state(w1)).isEqualTo(State.NONE);
    assertThat(events())
        .containsExactlyInAnyOrder("NodeDeclaredDead", "PodsEvicted", "NodeReturned");
  }

  @Test
  void theSparesAreNotJudgedDuringARun() {
    cut(true, "m3");
    pass(30);
    assertThat(explanation()).contains("will be replaced with the spare");
    assertThat(world.autopilot.explanations(true).getFirst().what())
        .contains("while a run is changing the cluster");
  }

  @Test
  void aBrokenLinkIsNoVerdict() {
    world.change(() -> world.machine("w1").brokenLinks.add("m1"));
    pass(600);
    assertThat(events()).isEmpty();
  }

  @Test
  void aSecondNodeIsFencedOnlyAfterAnAcknowledgment() {
    world.lose(stateful("w1"));
    pass(40);
    assertThat(world.api.taints(world.machine("w1"))).contains(Taints.OUT_OF_SERVICE);
    world.masters().forEach(SimulatedMaster::restartController);
    pass(10);
    world.lose(stateful("w2"));
    pass(60);
    assertThat(world.fenced).containsExactly("w1");
    assertThat(report("w2").progress().fencing()).isEqualTo(Fencing.OVER_BUDGET);
    assertThat(events()).containsOnlyOnce("FencingWithheld");
    world.fenced.clear();
    world.api.setFencing(Budget.NODE + "w1", "");
    pass(25);
    assertThat(world.fenced).containsExactly("w2");
  }

  @Test
  void aNodeThatReturnsFreesItsPlaceInTheBudget() {
    world.powerOff(stateful("w1"));
    pass(40);
    world.powerOn(world.machine("w1"));
    pass(30);
    world.lose(stateful("w2"));
    pass(40);
    assertThat(world.fenced).containsExactly("w2");
  }

  @Test
  void aWholeZoneIsNeitherFencedNorReplaced() {
    use(3, 9, 1, 3, false);
    List<Machine> zone =
        world.machines.values().stream()
            .filter(machine -> machine.hasJoined && machine.zone.equals("zone-0"))
            .toList();
    zone.forEach(machine -> stateful(machine.name));
    world.machine("m1").isCordonedByPerson = true;
    zone.forEach(world::lose);
    pass(300);
    assertThat(report("w1").progress().fencing()).isEqualTo(Fencing.ZONE_DOWN);
    assertThat(explanation()).contains("its whole zone is unreachable", "it is cordoned");
    assertThat(world.fenced).isEmpty();
  }

  /** With five zones, each node is alone in its zone. */
  @ParameterizedTest
  @CsvSource({"5, w1", "5, m3", "1, w1", "1, m3"})
  void aNodeIsFencedAndReplacedInAZoneOfItsOwnAndInTheOnlyZone(int zones, String name) {
    use(3, 2, 1, zones, false);
    world.lose(stateful(name));
    pass(40);
    assertThat(world.fenced).containsExactly(name);
    pass(240);
    assertThat(world.machine("s1").hasJoined).isTrue();
  }

  @Test
  void theOnlyNodeOfAZoneIsFencedAndReplacedWhileAnotherZoneIsAlsoDown() {
    use(3, 3, 1, 6, false);
    world.machine("w2").isCordonedByPerson = true;
    world.lose(world.machine("w2"));
    world.lose(stateful("w1"));
    pass(40);
    assertThat(world.fenced).containsExactly("w1");
    pass(240);
    assertThat(world.machine("w1").isRetired).isTrue();
  }

  @Test
  void aZoneWithAMasterAndAWorkerIsReplacedMasterFirst() {
    use(3, 3, 2, 3, false);
    Stream.of("m1", "w1").map(world::machine).forEach(world::lose);
    pass(600);
    assertThat(
            world.autopilot.logbook.entries().stream()
                .flatMap(entry -> entry.changes().stream())
                .map(change -> change.node()))
        .containsExactly("m1", "w1");
  }

  @Test
  void evictionsStopAtAThirdOfTheNodes() {
    use(3, 3, 0, 0, false);
    for (String worker : List.of("w1", "w2", "w3")) {
      world.lose(world.machine(worker));
      pass(40);
    }
    assertThat(
            Stream.of("w1", "w2", "w3")
                .map(name -> world.api.hasPod(world.machine(name), Kind.WEB)))
        .containsExactly(false, false, true);
    assertThat(world.api.unready).contains("w3");
  }

  @Test
  void aShortMassFailureDoesNotUndoAnEarlierVerdict() {
    world.lose(world.machine("m1"));
    pass(45);
    cut(true, "w1", "w2");
    pass(5);
    assertThat(report("w1").contact()).isEqualTo(NodeReport.Contact.MASS_FAILURE);
    cut(false, "w1", "w2");
    pass(10);
    assertThat(report("m1").contact()).isEqualTo(NodeReport.Contact.SUSPECTED);
    assertThat(explanation()).startsWith("will be replaced with the spare s1 in about 6");
    pass(120);
    assertThat(world.members).containsExactly("m2", "m3", "s1");
  }

  @Test
  void theEvidenceSurvivesARebootAndTheDeletionOfTheNode() {
    world =
        new World(
            1, new World.Setup(3, 2, 1, Duration.ofMinutes(15), 1, 1, 0, false), Regression.NONE);
    world.lose(world.machine("m1"));
    pass(8 * 60);
    world.api.deleteNode(world.machine("m1"));
    world.powerOff(world.machine("m2"));
    pass(60);
    world.powerOn(world.machine("m2"));
    pass(6 * 60);
    assertThat(world.members).as("the time without a quorum does not count").contains("m1");
    pass(3 * 60);
    assertThat(world.members).containsExactly("m2", "m3", "s1");
  }

  @Test
  void aNodeGetsTimeToBootAfterAPowerFailure() {
    world =
        new World(
            1, new World.Setup(3, 2, 1, Duration.ofMinutes(15), 1, 1, 0, false), Regression.NONE);
    world.powerOff(world.machine("m1"));
    pass(14 * 60);
    world.machines.values().forEach(world::powerOff);
    pass(60);
    Stream.of("m2", "m3", "w1", "w2", "s1").map(world::machine).forEach(world::powerOn);
    pass(4 * 60);
    assertThat(world.autopilot.logbook.entries()).isEmpty();
  }

  @Test
  void aMasterWhoseFenceScriptFailsIsReplacedAnyway() {
    world.scriptFails = true;
    world.lose(stateful("m1"));
    pass(600);
    assertThat(events()).contains("FencingFailed").doesNotContain("NodeFenced");
    assertThat(world.members).containsExactly("m2", "m3", "s1");
  }

  @Test
  void aReplacementDoesNotWaitForAnUnfinishedUpgrade() {
    use(3, 4, 1, 0, true);
    pass(200);
    assertThat(world.autopilot.logbook.progress()).isPresent();
    world.lose(world.machine("m1"));
    pass(200);
    assertThat(world.members).containsExactly("m2", "m3", "s1");
    assertThat(world.autopilot.logbook.progress().orElseThrow().what())
        .contains("upgrade Kubernetes");
  }

  @Test
  void aWorkerLeavesTheMastersTheirOwnLimit() {
    use(3, 3, 3, 0, false);
    for (String node : List.of("w1", "m1", "w2")) {
      world.lose(world.machine(node));
      pass(200);
    }
    assertThat(world.members).contains("s2");
    assertThat(explanation())
        .isEqualTo(
            "is not replaced, because the limit `autopilot.replace.perDay` is reached for the last"
                + " 24 hours");
  }

  @Test
  void aSlowWebhookDelaysTheVerdictAndFailuresAreLoggedOnce() {
    world.api.changeMillis = 3000;
    cut(true, "w1");
    pass(30);
    assertThat(world.api.unready).containsExactly("w1");
    world.api.changeMillis = 0;
    cut(true, "m1", "m3");
    pass(300);
    Report report = master("m2").report().orElseThrow();
    assertThat(report.secondsSinceSuccess()).isGreaterThan(290);
    assertThat(report.errors().get(Work.LEASES)).isGreaterThan(100);
    assertThat(world.log)
        .filteredOn(line -> line.contains("m2 logs: The controller failed to check the Leases"))
        .hasSize(1);
  }

  @Test
  void aMasterBehindNatReportsNoMoveAndIsFenced() {
    Machine m1 = stateful("m1");
    m1.isBehindNat = true;
    pass(60);
    master("m1").restartController();
    world.tally.clear();
    pass(120);
    assertThat(world.tally).doesNotContainKey("reports of a new address");
    cut(true, "m1");
    pass(40);
    assertThat(world.fenced).containsExactly("m1");
  }

  @Test
  void aMasterThatMovesAndThenDiesIsReplaced() {
    Machine m1 = stateful("m1");
    m1.isHiddenFromAutopilot = true;
    world.change(() -> m1.address = "10.77.0.99");
    pass(600);
    assertThat(world.fenced).isEmpty();
    assertThat(world.members).contains("m1");
    world.lose(m1);
    pass(180);
    assertThat(world.members).containsExactly("m2", "m3", "s1");
  }

  @Test
  void aNodeThatOptsOutOrRespondsToSshNeedsAPerson() throws InterruptedException {
    world.autopilot.restart(Duration.ofDays(1).toMillis());
    world.lose(world.machine("w1"));
    world.machine("m1").isRestarting = true;
    pass(300);
    ClusterSpec spec =
        world.wired.withNodes(
            world.wired.nodes().stream()
                .map(node ->
                    new NodeSpec(
                        node.name(),
                        node.role(),
                        node.address(),
                        node.ssh(),
                        node.marks(),
                        node.pool(),
                        node.settings(),
                        ReplacementSpec.ofNode(Optional.of(false))))
                .toList());
    assertThat(
            Replacements.due(
                spec, Logbook.NONE, new SimulatedObservations(world, spec), world.time.instant()))
        .map(outlook -> outlook.problem().what())
        .containsExactly(
            "is not replaced, because its machine responds to SSH, although its kubelet does not"
                + " renew its Lease",
            "is not replaced, because it has `replace: false`");
  }

  @Test
  void aNodeThatIsRebootedAfterALongFailureOfItsKubeletGetsTimeToBoot() {
    Machine w1 = stateful("w1");
    w1.isRestarting = true;
    pass(600);
    world.powerOff(w1);
    pass(100);
    assertThat(world.autopilot.logbook.retired()).isEmpty();
    assertThat(report("w1").progress().fencing()).isEqualTo(Fencing.TOO_LATE);
    pass(60);
    assertThat(world.autopilot.logbook.retired()).containsExactly("w1");
  }

  @Test
  void aSpareThatIsLostBeforeItHasJoinedIsReplacedToo() {
    use(3, 1, 2, 0, false);
    world.lose(world.machine("m1"));
    while (world.autopilot.logbook.retired().isEmpty() && world.time.now() < 600_000) {
      pass(1);
    }
    world.lose(world.machine("s1"));
    pass(300);
    assertThat(world.members).containsExactly("m2", "m3", "s2");
  }

  @Test
  void autopilotFencesANodeThatItReplacesBeforeEvictAfter() {
    world.evictAfter = 300_000;
    world.masters().forEach(SimulatedMaster::restartController);
    pass(30);
    world.lose(stateful("m1"));
    pass(180);
    assertThat(world.fenced).containsExactly("m1");
    assertThat(world.members).contains("s1");
  }

  @Test
  void maintenanceIsTriedAgainAfterAFailureThatHasChangedNothing() throws InterruptedException {
    use(3, 1, 0, 1, true);
    Instant start =
        Stream.iterate(world.time.instant(), time -> time.plusSeconds(60))
            .flatMap(time -> World.WINDOW.openSince(time).stream())
            .findFirst()
            .orElseThrow();
    Logbook failed =
        Logbook.NONE
            .start(List.of(Change.updateOs(new NodeName("w1"))), start.minusSeconds(14 * 60))
            .failHarmlessly("no mirror");
    SimulatedObservations seen = new SimulatedObservations(world, world.wired);
    assertThat(Decide.next(seen.spec(), failed, seen, start.plusSeconds(59)).changes()).isEmpty();
    assertThat(Decide.next(seen.spec(), failed, seen, start.plusSeconds(60)).changes()).hasSize(1);
  }

  @Test
  void growthWaitsForTheRepairsOfAnUnfinishedUpgradeButNotForItsEnd() throws InterruptedException {
    use(3, 4, 1, 0, true);
    pass(200);
    world.lose(world.machine("m1"));
    pass(200);
    Logbook waiting = world.autopilot.logbook;
    assertThat(waiting.pending())
        .extracting(Change::kind)
        .containsExactly(Change.Kind.UPGRADE, Change.Kind.REPLACE);
    Change growth = new Change(Change.Kind.GROW, "app1", "shop/web", "small in a");
    world.needs = new Scaler.Needs(List.of(growth), List.of(), List.of());
    SimulatedObservations seen = world.autopilot.seen();
    Instant now = world.time.instant();
    assertThat(Decide.next(seen.spec(), waiting, seen, now).changes()).endsWith(growth);
    Logbook interrupted = waiting.start(waiting.pending(), now);
    assertThat(Decide.next(seen.spec(), interrupted, seen, now).changes()).doesNotContain(growth);
  }
}
