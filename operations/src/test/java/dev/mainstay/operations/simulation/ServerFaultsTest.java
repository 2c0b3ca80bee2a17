package dev.mainstay.operations.simulation;

import static dev.mainstay.cluster.gate.Consent.Level.NONE;
import static dev.mainstay.cluster.gate.Consent.Level.REVIEWED;
import static dev.mainstay.cluster.gate.Consent.Level.YES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.engine.Runs;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.servers.FirstBoot;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Member;
import dev.mainstay.features.servers.PlanServers;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.ServerHealth;
import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.ServerOrder;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.ApplyOperation;
import dev.mainstay.operations.RunHistory;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.operations.servers.RebuildServers;
import dev.mainstay.operations.simulation.Checkout.Ending;
import dev.mainstay.operations.simulation.World.Fault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Single incidents. The {@link Rules} also judge each command. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ServerFaultsTest {
  private static final ClusterText FILE = ClusterText.of(1, 2);
  private static final ClusterText LARGE = FILE.withType("large");

  private final Installation cluster;
  private final World world;

  ServerFaultsTest(@TempDir Path directory) throws Exception {
    cluster = Installation.of(directory, FILE);
    world = cluster.world();
  }

  private String ends(Command command, int exit, String code) throws InterruptedException {
    return ends(cluster.checkout(), command, exit, code);
  }

  private static String ends(Checkout checkout, Command command, int exit, String code)
      throws InterruptedException {
    Ending ending = checkout.run(command);
    assertThat(ending.exit() + " " + ending.code()).as(ending.text()).isEqualTo(exit + " " + code);
    return ending.text();
  }

  private void has(String... servers) {
    assertThat(world.machines.keySet()).containsExactlyInAnyOrder(servers);
  }

  @Test
  void aReplacementStopsAtTheFirstNodeWhosePodsRunNowhereElse() throws Exception {
    World.Workload web = world.deploy("web", 1, machine -> machine.node.equals("w1"));
    world.deploy("broken", 1, _ -> false);
    assertThat(ends(Command.of(LARGE, YES), 1, "evicted-pods-not-ready"))
        .contains("app/ReplicaSet/web: web-0 is not ready: Unschedulable (no node matches)")
        .doesNotContain("broken");
    has("m1", "w1", "w2", "w3");
    assertThat(web.pods).containsExactly("w1");
    web.fits = _ -> true;
    ends(Command.of(LARGE, YES), 0, "");
    has("m1", "w3", "w4");
  }

  @Test
  void evictedPodsAreStillExpectedAfterAKill() throws Exception {
    World.Workload web = world.deploy("web", 1, machine -> machine.node.equals("w1"));
    world.killsAt = _ -> web.pods.isEmpty();
    assertThat(cluster.checkout().run(Command.of(LARGE, YES)).wasKilled()).isTrue();
    ends(cluster.newCheckout(), Command.of(LARGE, YES), 1, "evicted-pods-not-ready");
    assertThat(web.pods).containsExactly("w1");
    // The user reverts the edit, and the successor leaves again.
    ends(Command.of(FILE, YES), 0, "");
    has("m1", "w1", "w2");
  }

  @Test
  void aReplacementNeedsATerminalOrYes() throws Exception {
    assertThat(ends(Command.of(LARGE, NONE), 6, "removal-not-confirmed"))
        .contains("apply --yes", "the server w1.", "the server w2.");
    has("m1", "w1", "w2");
  }

  @Test
  void theBackupsOfAMasterMoveThroughItsSuccessors() throws Exception {
    Collection<String> backups = List.copyOf(world.machine("m1").backups.values());
    assertThat(ends(Command.of(FILE.withMasters(1, "new"), YES), 0, "")).contains("etcd backups");
    ends(Command.of(FILE, YES), 0, "");
    assertThat(world.machine("m3").backups.values())
        .isNotEmpty()
        .containsExactlyElementsOf(backups);
  }

  @Test
  void aSmallerCountTakesTheEmptyNodeAndNamesTheVolumeOfTheOther() throws Exception {
    world.addVolume("db", "w2");
    assertThat(ends(Command.of(FILE.withWorkers("w", 1), YES), 6, "removal-not-confirmed"))
        .contains("apply --remove w1 --yes", "restore their group and its count");
    ends(Command.of(FILE.withWorkers("w", 1), YES).removing("w1"), 0, "");
    assertThat(ends(Command.of(FILE.withWorkers("w", 0), YES), 6, "removal-not-confirmed"))
        .contains("including the local volume app/db", "Move the data first");
    Command named = Command.of(FILE.withWorkers("w", 0), YES).removing("w2");
    assertThat(ends(named, 6, "loss-not-accepted")).contains("--accept-loss app/db --yes");
    ends(named.accepting("app/db"), 0, "");
    has("m1");
  }

  @Test
  void aRenamedGroupStaysUntilItsSuccessorsHaveJoined() throws Exception {
    world.deploy("web", 2, _ -> true);
    Command rename = Command.of(FILE.withWorkers("app", 2), YES).removing("w1", "w2");
    for (Fault fault : List.of(Fault.DOWN, Fault.SOLD_OUT)) {
      world.fault = fault;
      cluster.damage("m1");
      ends(rename, 1, fault == Fault.DOWN ? "servers-unknown" : "server-sold-out");
      assertThat(world.readyNodes("w")).containsExactly("w1", "w2");
      assertThat(cluster.isRepaired("m1")).isTrue();
    }
    world.fault = Fault.NONE;
    ends(rename, 0, "");
    has("m1", "app1", "app2");
  }

  @Test
  void aReplacementThatABudgetHasStoppedResumesUnderTheSameRules() throws Exception {
    World.Workload web = world.deploy("web", 2, _ -> true);
    web.hasStrictBudget = true;
    ends(Command.of(LARGE, YES), 1, "drain-incomplete");
    web.hasStrictBudget = false;
    ends(Command.of(LARGE, NONE), 6, "removal-not-confirmed");
    world.addVolume("db", "w1");
    world.addVolume("queue", "w2");
    assertThat(ends(Command.of(LARGE, YES), 6, "server-in-use")).contains("app/db", "app/queue");
    has("m1", "w1", "w2", "w3");
    world.workloads.removeIf(workload -> !workload.volume.isEmpty());
    world.machines.values().forEach(machine -> machine.data.clear());
    ends(Command.of(LARGE, YES), 0, "");
    has("m1", "w3", "w4");
  }

  @Test
  void repairsRunAtALimitAndAStrayMakesRoom() throws Exception {
    world.killsAt = request -> request.equals("start");
    cluster.checkout().run(Command.of(FILE.withWorkers("old", 1), YES).removing("w1", "w2"));
    ClusterText more = FILE.withWorkers("w", 3);
    cluster.damage("m1");
    ends(Command.of(more.with("  id: ours\n  maxMonthly: 40"), YES), 6, "monthly-limit-exceeded");
    assertThat(cluster.isRepaired("m1")).isTrue();
    world.fault = Fault.QUOTA;
    world.quota = 4;
    cluster.damage("m1");
    ends(Command.of(more, YES), 1, "provider-refused");
    assertThat(cluster.isRepaired("m1")).isTrue();
    ends(Command.of(more, YES).removing("old1"), 0, "");
    has("m1", "w1", "w2", "w3");
  }

  @Test
  void aClusterAboveItsLimitGetsAWarning() throws Exception {
    assertThat(ends(Command.of(FILE.with("  id: ours\n  maxMonthly: 30"), YES), 0, ""))
        .doesNotContain("monthly-limit-exceeded");
    ClusterText lower = FILE.with("  id: ours\n  maxMonthly: 29");
    assertThat(ends(Command.of(lower, YES), 0, ""))
        .contains("is 29, but the servers cost 30.00 EUR a month", "monthly-limit-exceeded");
    ProvidedCluster provided = provided(lower);
    assertThat(
            new ServerHealth(provided.cluster().spec(), provided.confirmedInventory())
                .problems(provided.pricesIfAvailable()))
        .map(problem -> problem.code().id())
        .containsExactly("monthly-limit-exceeded");
  }

  @Test
  void theCheckOfARebuildCountsTheScaledNodesOfTheBackup() throws Exception {
    ClusterText scaled = FILE.withWorkers("other", 0).listing(", w: {count: {min: 0, max: 5}}");
    assertThat(
            RebuildServers.checkOffers(
                    provided(scaled), provided(FILE).confirmedInventory().stored(), "")
                .create())
        .containsExactly("m2", "w3", "w4");
  }

  @Test
  void aReplacementDoesNotTakeAServerThatAutopilotHasOrderedMeanwhile() throws Exception {
    world.rules.areSuspended = true;
    world.killsAt =
        request -> {
          if (request.equals("delete") && !world.machines.containsKey("w4")) {
            Map<String, String> labels =
                Map.of(
                    Provider.CLUSTER,
                    "demo",
                    Provider.ID,
                    "ours",
                    "mainstay-node",
                    "w4",
                    "mainstay-joining",
                    "true");
            new SimulatedProvider(world)
                .create(
                    new ServerOrder("w4.demo.internal", "w", "small", "a", "old", labels, "", ""));
          }
          return false;
        };
    assertThat(cluster.checkout().run(Command.of(LARGE, YES)).text())
        .contains("another run has ordered w4");
    has("m1", "w2", "w3", "w4");
  }

  private ProvidedCluster provided(ClusterText file) {
    return new ProvidedCluster(cluster.checkout().cluster(file), new SimulatedProvider(world));
  }

  @Test
  void aProtectedStrayFailsOnlyTheApplyThatNamesIt() throws Exception {
    world.killsAt = request -> request.equals("start");
    cluster.checkout().run(Command.of(FILE.withWorkers("old", 1), YES).removing("w1", "w2"));
    world.machine("old1").isProtected = true;
    assertThat(ends(Command.of(FILE, REVIEWED), 0, "")).contains("server-stray");
    ends(Command.of(FILE, YES).removing("old1"), 1, "provider-refused");
    has("m1", "w1", "w2", "old1");
  }

  @Test
  void aRepairOrdersNoSecondServerWhileTheFirstDoesNotBoot() throws Exception {
    world.machine("w1").isRunning = false;
    world.newServersHang = true;
    world.rules.begin(Command.of(FILE, YES));
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> createSuccessorOfW1(Duration.ZERO))
          .hasMessageContaining("the new server is not ready: ");
      has("m1", "w1", "w2", "w3");
    }
    world.machine("w3").hangsAtBoot = false;
    assertThat(createSuccessorOfW1(FirstBoot.TIMEOUT).name().value()).isEqualTo("w3");
    has("m1", "w1", "w2", "w3");
  }

  /** The requests of autopilot, with a {@code timeout} for the boot. */
  private Member createSuccessorOfW1(Duration timeout) throws InterruptedException {
    ProvidedCluster provided = provided(FILE);
    Inventory inventory = provided.confirmedInventory();
    Prices prices = provided.pricesIfAvailable();
    ServerPlan plan =
        new PlanServers(provided.cluster().spec(), inventory, prices, Map.of())
            .successorOf(
                new NodeName("w1"),
                inventory.members().stream().map(Member::name).collect(Collectors.toSet()));
    return provided
        .steps(inventory, prices)
        .create(
            plan.creations().getFirst(),
            provided.cluster()::connect,
            timeout,
            _ -> {},
            new StopSignal());
  }

  @Test
  void aFileWithoutProofChangesNothing() throws Exception {
    Checkout other = cluster.newCheckout();
    Command takeover = Command.of(FILE.withWorkers("w", 3).with(""), REVIEWED);
    assertThat(Checkout.text(other.apply(takeover).plan())).contains("servers-not-proven");
    assertThat(ends(other, takeover, 6, "servers-not-proven")).contains("`provider.id` to ours");
    has("m1", "w1", "w2");
    ends(takeover, 0, "");
  }

  @Test
  void anAddedDiskOrAVolumeIsReplacedOnlyByName() throws Exception {
    world.machine("w1").data.add("the added disk scsi1");
    assertThat(ends(Command.of(LARGE, REVIEWED), 6, "server-in-use"))
        .contains("scsi1", "apply --replace w1");
    has("m1", "w1", "w3");
    world.addVolume("db", "w1");
    Command named = Command.of(LARGE, NONE).replacing("w1");
    ends(named.accepting("w1:disks"), 6, "loss-not-accepted");
    has("m1", "w1", "w3");
    assertThat(ends(named.accepting("w1:disks", "app/db"), 0, ""))
        .contains("this data is lost: the local volume app/db on w1", "the added disk scsi1 on w1");
    has("m1", "w3", "w4");
  }

  @Test
  void dataThatAppearsDuringARunKeepsItsServer() throws Exception {
    world.killsAt =
        request ->
            request.equals("nodes/drain/drain")
                && !world.machine("w1").data.add("the added disk scsi1");
    Ending ending =
        cluster.checkout().run(Command.of(FILE.withWorkers("w", 1), NONE).removing("w1"));
    assertThat(ending.text()).contains("data that the plan did not name: the added disk scsi1");
    assertThat(world.readyNodes("w")).containsExactly("w1", "w2");
  }

  @Test
  void anUnlistedServerIsGoneOnlyIfTheProviderConfirmsIt() throws Exception {
    world.machine("w2").isRunning = false;
    world.fault = Fault.INCOMPLETE_LISTING;
    assertThat(ends(cluster.newCheckout(), Command.of(FILE, YES), 1, ""))
        .contains("the server of w2 exists, but the provider does not list it");
    assertThat(world.nodes).containsOnlyKeys("m1", "w1", "w2");
    world.machines.remove("w2");
    ends(cluster.newCheckout(), Command.of(FILE, NONE), 0, "");
    assertThat(world.nodes).containsOnlyKeys("m1", "w1", "w3");
  }

  @Test
  void aLostNodeNeedsNoNameAfterItsSuccessorHasBegunToJoin() throws Exception {
    world.machines.remove("w2");
    world.killsAt = _ -> world.machines.containsKey("w3") && world.machine("w3").host != null;
    cluster.checkout().run(Command.of(FILE, NONE));
    ends(Command.of(FILE, NONE), 0, "");
    assertThat(world.nodes).containsOnlyKeys("m1", "w1", "w3");
  }

  @Test
  void aLabelInTheFileIsSetBeforeTheNextDrain() throws Exception {
    world.deploy(
        "web",
        1,
        machine -> machine.node.equals("w1") || world.node(machine.node).labels.containsKey("web"));
    ends(Command.of(LARGE, YES), 1, "evicted-pods-not-ready");
    ends(Command.of(LARGE.labeling("web: allowed"), YES), 0, "");
  }

  @Test
  void theJournalOfAFailedReplacementHasItsOption() throws Exception {
    world.deploy("web", 1, machine -> machine.node.equals("w1"));
    ends(Command.of(FILE, NONE).replacing("w1"), 1, "evicted-pods-not-ready");
    assertThat(new RunHistory(cluster.checkout().cluster(FILE)).list())
        .filteredOn(run -> run.result().equals("failed"))
        .hasSize(2)
        .allMatch(run -> run.facts().get(PlanRunner.RESUME).contains("--replace w1"));
  }

  @Test
  void aReplacementIsResumedEvenIfItsLastApplySucceeded() throws Exception {
    world.killsAt = request -> request.equals("list") && !world.machines.containsKey("w1");
    assertThat(cluster.checkout().run(Command.of(FILE, NONE).replacing("w1", "w2")).wasKilled())
        .isTrue();
    RunHistory history = new RunHistory(cluster.checkout().cluster(FILE));
    assertThat(history.list().getLast().result()).isEqualTo("done");
    Runs.Run run = history.unfinished().orElseThrow();
    assertThat(run.facts()).containsEntry("replaced", "w1 w2");
    assertThat(history.resume(run)).isInstanceOf(ApplyOperation.class);
    ends(Command.of(FILE, NONE).replacing("w1", "w2"), 0, "");
    assertThat(history.unfinished()).isEmpty();
  }

  @Test
  void aListedNodeStaysWhileItsSuccessorIsSoldOut() throws Exception {
    World.Machine metal = new World.Machine();
    metal.node = "metal";
    metal.id = metal.type = metal.location = metal.hostKey = "other";
    metal.address = "10.77.0.200";
    metal.labels = Map.of();
    world.machines.put("metal", metal);
    ClusterText listed = FILE.listing(", metal: 10.77.0.200");
    cluster
        .checkout()
        .apply(Command.of(listed, NONE))
        .run(Approval.UNATTENDED, RunObserver.NONE, new StopSignal());
    world.fault = Fault.SOLD_OUT;
    ends(Command.of(FILE.withWorkers("w", 3), YES).removing("metal"), 1, "server-sold-out");
    assertThat(world.isReady("metal")).isTrue();
  }

  @Test
  void nothingIsBoughtForAFileThatTheClusterRefuses() throws Exception {
    ends(
        Command.of(FILE.withWorkers("w", 3).with("  id: ours\ndomain: other.internal"), YES),
        6,
        "domain-immutable");
    has("m1", "w1", "w2");
  }

  @Test
  void theSameCommandFinishesAfterItsFirstNodeIsGone() throws Exception {
    Command both = Command.of(FILE, NONE).replacing("w1", "w2");
    world.killsAt = _ -> !world.machines.containsKey("w1");
    assertThat(cluster.checkout().run(both).wasKilled()).isTrue();
    ends(both, 0, "");
    has("m1", "w3", "w4");
    ends(both.replacing("w9"), 2, "node-not-in-file");
  }

  @Test
  void theVolumeOfAServerThatIsOffNeedsMoreThanItsName() throws Exception {
    world.addVolume("db", "w1");
    world.machine("w1").isRunning = false;
    Command replace = Command.of(FILE, YES).replacing("w1");

    assertThat(ends(replace, 6, "loss-not-accepted")).contains("the local volume app/db on w1");
    has("m1", "w1", "w2");

    ends(replace.accepting("app/db"), 0, "");
    has("m1", "w2", "w3");
  }

  @Test
  void theJournalKeepsAnAcceptedLoss() throws Exception {
    world.addVolume("db", "w1");
    world.deploy("web", 1, machine -> machine.node.equals("w1"));
    ends(Command.of(FILE, NONE).replacing("w1").accepting("app/db"), 1, "evicted-pods-not-ready");

    Runs.Run run = new RunHistory(cluster.checkout().cluster(FILE)).unfinished().orElseThrow();
    assertThat(run.facts()).containsEntry("acceptedLosses", "app/db");
    assertThat(run.facts().get(PlanRunner.RESUME)).contains("--accept-loss app/db");
  }
}
