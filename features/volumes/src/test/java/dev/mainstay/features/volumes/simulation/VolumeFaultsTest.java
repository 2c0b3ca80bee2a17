package dev.mainstay.features.volumes.simulation;

import static dev.mainstay.features.volumes.simulation.Commands.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.engine.FanOut;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeObjects;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.copies.Copy;
import dev.mainstay.features.volumes.copies.DiskLosses;
import dev.mainstay.features.volumes.loss.RecoverVolumes;
import dev.mainstay.features.volumes.restore.RestoreRequest;
import dev.mainstay.features.volumes.transfer.Rebind;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Single incidents. The world checks all the time that no acknowledged write is lost. */
final class VolumeFaultsTest {
  private final World world = new World();
  private final Commands commands = new Commands(world);

  @BeforeEach
  void createClaim() {
    world.createClaim("one", "w2", false);
  }

  private String nodeOf(String name) {
    world.tick();
    return Optional.ofNullable(world.containers.get(name))
        .map(World.Container::node)
        .orElse("waiting");
  }

  private List<Integer> writesOf(String name) {
    world.tick();
    return List.copyOf(
        Optional.ofNullable(world.containers.get(name)).orElseThrow().directory().writes);
  }

  private List<String> status() throws InterruptedException {
    return commands.status().stream()
        .map(problem ->
            problem.severity().word() + " " + problem.code().id() + " " + problem.where())
        .toList();
  }

  private List<Copy> copies(String name) throws InterruptedException {
    return commands.inventory().copies(claim(name));
  }

  private void restartPod(String name) {
    world.api.all("pods").remove(name);
    world.tick();
  }

  private RestoreRequest restoreAs(String target) {
    return new RestoreRequest(List.of(claim("one")), "", "", Optional.of(claim(target)), "");
  }

  /** Kills {@code command} at each of its steps in turn, until {@code isReached}. */
  private static World interrupted(
      Supplier<World> create,
      FanOut.Task<Commands, List<String>> command,
      Predicate<World> isReached)
      throws InterruptedException {
    for (int at = 0; at < 100; at++) {
      World world = create.get();
      world.begin(World.Fault.KILLED_AFTER, at);
      try {
        command.apply(new Commands(world));
      } catch (World.Killed _) {
        world.begin(World.Fault.KILLED_AFTER, -1);
        if (isReached.test(world)) {
          return world;
        }
      }
    }
    throw new AssertionError("the state was not reached");
  }

  private static World withClaim() {
    World world = new World();
    world.createClaim("one", "w2", false);
    return world;
  }

  @Test
  void aRestoreOfEtcdKeepsMovedRestoredAndNewerClaimsWithTheirData() throws InterruptedException {
    world.createClaim("two", "w2", true);
    commands.backUp("two");
    var backup = world.api.backUp();
    commands.move("one", "w1");
    commands.restore("two", "", "");
    world.createClaim("three", "w3", false);
    List<Integer> restored = writesOf("two");
    List<Integer> newer = writesOf("three");

    assertThat(commands.restoreEtcd(backup))
        .satisfiesExactly(
            step -> assertThat(step).contains("shop/one", "on w1", "on w2"),
            step -> assertThat(step).contains("reserve", "shop/three"),
            step -> assertThat(step).contains("shop/two"));

    world.createClaim("three", "w1", false);
    assertThat(nodeOf("one")).isEqualTo("w1");
    assertThat(writesOf("two")).containsAll(restored);
    assertThat(writesOf("three")).containsAll(newer);
    assertThat(status()).isEmpty();
  }

  @Test
  void dataThatNoVolumeNamesKeepsItsServerUntilAnApplyBindsIt() throws InterruptedException {
    var backup = world.api.backUp();
    commands.move("one", "w1");
    world.api.restore(backup);

    assertThat(nodeOf("one")).isEqualTo("waiting");
    assertThat(commands.losses("w1"))
        .singleElement()
        .matches(loss -> loss.needsConsent() && loss.name().equals("shop/one"));
    assertThat(status()).containsExactly("error volume-directory-missing shop/one");
    world.stop("w1");
    assertThat(Loss.join(commands.losses("w1")))
        .isEqualTo("possibly the missing directory of shop/one");
    world.down.clear();
    commands.apply();
    assertThat(nodeOf("one")).isEqualTo("w1");
    assertThat(status()).isEmpty();
  }

  @Test
  void aNodeWhoseDirectoriesCannotBeListedIsNotEmpty() throws InterruptedException {
    world.hosts.answer("volumes/disks/scan", new Output(1, "", "Input/output error"));

    assertThat(commands.losses("w3")).singleElement().matches(Loss::needsConsent);
    assertThat(commands.apply()).isEmpty();
    assertThat(status())
        .contains("warning observation-failed w2")
        .noneMatch(line -> line.startsWith("error"));
  }

  @Test
  void aRunningNodeWithoutSshIsNotEmpty() throws InterruptedException {
    world.stop("w3");
    assertThat(commands.losses("w3")).isEmpty();

    world.api.isDown = _ -> false;

    assertThat(commands.losses("w3")).map(Loss::name).containsExactly("w3:directories");
  }

  @Test
  void aKilledRepairLeavesAtMostOneClaimWithoutAVolumeAndDegradesTheCluster()
      throws InterruptedException {
    World killed =
        interrupted(
            () -> {
              World old = new World();
              List.of("a", "b", "c").forEach(name -> old.createClaim(name, "w1", true));
              return old;
            },
            Commands::apply,
            state -> state.volume("c").isEmpty());
    Commands later = new Commands(killed);

    assertThat(killed.api.volumes()).hasSize(2);
    assertThat(later.status())
        .filteredOn(Problem::isError)
        .singleElement()
        .asString()
        .contains("its repair is unfinished");

    later.apply();

    assertThat(later.status()).isEmpty();
    assertThat(killed.api.volumes().values())
        .map(LocalVolume::new)
        .map(PersistentVolumes::reclaimPolicy)
        .containsExactly("Delete", "Delete", "Delete");
  }

  @Test
  void aRepairKeepsAPolicyThatWasSetAfterItsPlan() throws InterruptedException {
    world.createClaim("old", "w1", true);
    VolumePlan plan = commands.planApply();
    ((ObjectNode) world.volume("old").orElseThrow().object())
        .withObject("/spec")
        .put("persistentVolumeReclaimPolicy", "Retain");

    commands.run(plan);

    assertThat(world.volume("old").map(PersistentVolumes::reclaimPolicy)).contains("Retain");
  }

  @Test
  void aDeletedDirectoryIsNotPreferredToANewerBackup() throws InterruptedException {
    world.deleteClaim("one");
    world.createClaim("one", "w1", false);
    String newer = commands.backUp("one").id().substring(0, 8);
    world.deleteClaim("one");
    world.stop("w1");

    assertThat(commands.restore("one", "", ""))
        .singleElement()
        .asString()
        .contains("from the backup " + newer);
  }

  @Test
  void theDirectoryOfAnEarlierClaimIsOfferedAndIsDiscardedOnlyByItsId()
      throws InterruptedException {
    String old = commands.backUp("one").id().substring(0, 8);
    world.deleteClaim("one");
    world.createClaim("one", "w1", false);
    commands.backUp("one");
    String deleted = copies("one").getFirst().id();
    assertThatThrownBy(() -> commands.restore("one", "1970-01-01T00:00:00Z", ""))
        .isInstanceOfSatisfying(
            Failure.Usage.class, none -> assertThat(none.advice()).contains("--copy " + deleted));
    assertThatThrownBy(() -> commands.discard("one", "")).hasMessageContaining("an earlier claim");

    VolumePlan plan =
        commands.planRestore(
            new RestoreRequest(List.of(claim("one")), old, "", Optional.empty(), ""));
    commands.run(plan);
    assertThat(plan.notes().toString())
        .contains(
            "gets the backup " + old, "discard shop/one --copy " + copies("one").getLast().id());
    commands.discard("one", "");

    assertThat(copies("one")).map(Copy::id).containsExactly(deleted);
    commands.discard("one", deleted);
    assertThat(copies("one")).isEmpty();
  }

  @Test
  void aShorterTimeForDeletedClaimsNamesThoseThatExpire() throws InterruptedException {
    world.createClaim("two", "w1", false);
    world.deleteClaim("one");
    world.now += 7200;
    world.deleteClaim("two");

    assertThat(new DiskLosses(commands.context()).olderThan(Duration.ofHours(1)))
        .singleElement()
        .matches(loss -> loss.needsConsent() && loss.name().equals("shop/one"));
  }

  @Test
  void undoAndDiscardChangeOnlyTheNamedClaim() throws InterruptedException {
    world.createClaim("two", "w2", false);
    List.of("one", "two").forEach(commands::backUp);
    world.ledger.replaced.addAll(List.of("shop/one", "shop/two"));
    commands.run(
        commands.planRestore(
            new RestoreRequest(List.of(claim("one"), claim("two")), "", "", Optional.empty(), "")));
    World.Container other = world.containers.get("two");

    assertThat(commands.undo("one")).singleElement().asString().doesNotContain("shop/two");
    assertThat(commands.discard("one", "")).singleElement().asString().doesNotContain("shop/two");

    assertThat(world.containers).containsEntry("two", other);
    assertThat(copies("one")).isEmpty();
    assertThat(copies("two")).singleElement().matches(copy -> copy.directory().isPresent());
  }

  @Test
  void aPodWaitsForAMissingDirectoryAlsoWithAVolumeOfTheLastRelease() throws InterruptedException {
    world.createClaim("old", "w1", true);
    World.Container running = world.containers.get("old");
    assertThat(status()).containsExactly("warning volume-needs-repair shop/old");
    commands.apply();
    assertThat(world.containers).containsEntry("old", running);
    LocalVolume volume = world.volume("old").orElseThrow();
    assertThat(PersistentVolumes.reclaimPolicy(volume)).isEqualTo("Delete");

    world
        .disk("m1")
        .directories
        .put("/elsewhere", world.disk("w1").directories.remove(volume.path()));
    restartPod("old");

    assertThat(nodeOf("old")).isEqualTo("waiting");
    assertThat(status()).containsExactly("error volume-directory-missing shop/old");
    assertThat(commands.apply()).isEmpty();
  }

  @Test
  void anUnmountedDiskDoesNotBringBackTheDataOfAnEarlierClaim() throws InterruptedException {
    world.deleteClaim("one");
    world.createClaim("one", "w1", false);
    world
        .disk("m1")
        .directories
        .put(
            "/elsewhere",
            world.disk("w1").directories.remove(world.volume("one").orElseThrow().path()));

    assertThat(commands.apply()).isEmpty();
    assertThatThrownBy(() -> commands.discard("one", ""))
        .hasMessageContaining("its own directory is missing");
  }

  @Test
  void aDeletedClaimIsNamedButBlocksNothingAndComesBackWithoutABucket()
      throws InterruptedException {
    List<Integer> before = writesOf("one");
    world.deleteClaim("one");

    assertThat(commands.losses("w2"))
        .singleElement()
        .matches(loss -> !loss.needsConsent() && loss.name().equals("shop/one"));
    assertThat(status()).isEmpty();
    world.hosts.answer("volumes/backup/snapshots", new Output(1, "", "connection refused"));
    world.createClaim("one", "w1", false);
    assertThat(commands.restore("one", "", ""))
        .singleElement()
        .asString()
        .contains("deleted with its claim");
    assertThat(writesOf("one")).containsAll(before);
  }

  @Test
  void aShortDiskIsReportedWithItsLargestClaims() throws InterruptedException {
    world.disk("w2").space = "100000 4096 1000 1000 yes";
    assertThat(commands.status())
        .singleElement()
        .matches(problem -> !problem.isError())
        .asString()
        .contains("410 MB left", "shop/one (1 kB)");
    world.disk("w2").space = "100000 4096 0 1000 yes";
    assertThat(status()).containsExactly("error volume-disk-full w2");
  }

  @Test
  void aVolumeThatTheProvisionerCannotDeleteIsNamedAndRepaired() throws InterruptedException {
    world.isProvisionerBlocked = true;
    world
        .api
        .all("namespaces")
        .values()
        .forEach(namespace ->
            namespace
                .withObject("/metadata/labels")
                .put("pod-security.kubernetes.io/enforce", "baseline"));
    world.deleteClaim("one");
    world.now += 61;

    assertThat(status())
        .containsExactly(
            "error volume-needs-repair addons.local-storage",
            "warning volume-needs-repair shop/one");
    commands.apply();
    assertThat(status()).isEmpty();
    assertThat(world.api.volumes()).isEmpty();
    assertThat(copies("one")).singleElement().matches(copy -> copy.kind() == Copy.Kind.DELETED);
  }

  @Test
  void theServerOfARecoveredVolumeStillHasData() throws InterruptedException {
    Snapshot backup = commands.backUp("one");
    world.tick();
    world.stop("w2");
    world.ledger.replaced.add("shop/one");
    VolumeContext context = commands.context();
    Transfer recovery =
        context.save(
            Transfer.of(
                    Transfer.Kind.RECOVERY,
                    "",
                    SimulatedDisk.PARENT,
                    List.of(
                        new Transfer.Item(
                            world.volume("one").orElseThrow().object(),
                            "",
                            "",
                            Optional.of(
                                new Transfer.Origin(
                                    "shop/one",
                                    backup.backup().orElseThrow(),
                                    backup.path(),
                                    false)))),
                    context.now())
                .at(Transfer.Stage.SWITCHING));
    new Rebind(context).hold(recovery);
    new RecoverVolumes(recovery.claims(), Commands.TIMEOUT, true).run(context, _ -> {});

    assertThat(nodeOf("one")).isEqualTo("w1");
    assertThat(commands.losses("w2"))
        .singleElement()
        .matches(loss -> loss.needsConsent() && loss.name().equals("shop/one"));
    world.down.clear();
    assertThat(commands.apply()).singleElement().asString().startsWith("set aside");
  }

  @Test
  void aMoveKeepsAPolicyThatWasSetDuringItsCopy() throws InterruptedException {
    world.hosts.answer(
        "volumes/move/open",
        _ -> {
          world
              .api
              .volumes()
              .values()
              .forEach(volume ->
                  volume.withObject("/spec").put("persistentVolumeReclaimPolicy", "Retain"));
          return new Output(0, "certificate", "");
        });
    commands.move("one", "w1");
    commands.backUp("one");
    commands.run(commands.planRestore(restoreAs("two")));

    assertThat(world.api.volumes().values())
        .hasSize(2)
        .allMatch(
            volume -> PersistentVolumes.reclaimPolicy(new LocalVolume(volume)).equals("Retain"));
  }

  @Test
  void aRestoreIntoAnExistingClaimSaysSoAndDeclaresTheLoss() throws InterruptedException {
    commands.backUp("one");
    assertThat(commands.planRestore(restoreAs("two")).losses()).isEmpty();
    world.createClaim("two", "w1", false);

    VolumePlan plan = commands.planRestore(restoreAs("two"));

    assertThat(plan.plan().steps().getFirst().what()).contains("the existing claim shop/two");
    assertThat(plan.losses())
        .singleElement()
        .matches(loss -> loss.needsConsent() && loss.name().equals("shop/two"));
  }

  @Test
  void aResumedRestoreIntoAnExistingClaimDeclaresTheLossAgain() throws InterruptedException {
    world.bucket.damage("shop/one", commands.backUp("one"), false);
    world.createClaim("two", "w1", false);
    assertThatThrownBy(() -> commands.run(commands.planRestore(restoreAs("two"))))
        .hasMessageContaining("could not be restored");

    assertThat(commands.planRestore(restoreAs("two")).losses())
        .map(Loss::name)
        .containsExactly("shop/two");
  }

  @Test
  void aRestoreWhoseClaimCannotBeCreatedIsRefusedOrCanBeUndone() throws InterruptedException {
    String id = commands.backUp("one").id().substring(0, 8);
    assertThatThrownBy(() -> ClaimName.parse("default/a..b")).isInstanceOf(Failure.Usage.class);
    world.api.rejectsDryRuns = true;
    assertThatThrownBy(() -> commands.planRestore(restoreAs("two")))
        .hasMessageContaining("exceeded quota");
    world.api.rejectsDryRuns = false;
    world.api.rejectsClaims = true;

    assertThatThrownBy(() -> commands.run(commands.planRestore(restoreAs("two"))))
        .hasMessageContaining("exceeded quota");

    assertThat(commands.status())
        .singleElement()
        .asString()
        .contains(
            "volumes restore shop/one --backup " + id + " --to w2 --as shop/two",
            "volumes undo shop/two");
    commands.undo("two");
    assertThat(status()).isEmpty();
    assertThat(world.api.transfers()).isEmpty();
    assertThat(world.api.volumes()).hasSize(1);
  }

  @Test
  void aRestoreOfADamagedBackupDoesNotBlockOneOfAnother() throws InterruptedException {
    Snapshot good = commands.backUp("one");
    world.bucket.damage("shop/one", commands.backUp("one"), false);
    assertThatThrownBy(() -> commands.restore("one", "", "")).isInstanceOf(Failure.Failed.class);

    commands.restore("one", good.id(), "");

    assertThat(status()).isEmpty();
    assertThat(copies("one")).singleElement().matches(copy -> copy.kind() == Copy.Kind.KEPT);
  }

  @Test
  void eachPlanNamesItsCopySoThatASecondApprovalLapses() throws InterruptedException {
    commands.backUp("one");
    commands.restore("one", "", "");
    Copy original = copies("one").getFirst();
    List<String> first = commands.undo("one");
    commands.move("one", "w1");
    Copy restored = copies("one").getFirst();

    assertThat(first)
        .singleElement()
        .asString()
        .contains(original.id(), "replaced by a restore at " + original.time());
    assertThat(commands.undo("one"))
        .singleElement()
        .asString()
        .contains(restored.id(), "replaced by an undo")
        .doesNotContain(original.id());
  }

  @Test
  void aRestoreOfAllClaimsLeavesOutThoseThatItHasJustRestored() throws InterruptedException {
    RestoreRequest all = new RestoreRequest(List.of(), "", "", Optional.empty(), "");
    commands.backUp("one");
    world.disks.put("w2", new SimulatedDisk(() -> world.now));
    world.ledger.accept(_ -> true, _ -> false);
    world.containers.clear();

    assertThat(commands.run(commands.planRestore(all))).hasSize(1);
    assertThat(copies("one")).isEmpty();
    assertThat(commands.run(commands.planRestore(all))).isEmpty();
  }

  @Test
  void cancelingTheMoveOfADeletedClaimKeepsWhatItsPodWroteOnTheTarget()
      throws InterruptedException {
    World killed =
        interrupted(
            VolumeFaultsTest::withClaim,
            run -> run.move("one", "w1"),
            state ->
                state.containers.values().stream()
                        .anyMatch(container -> container.node().equals("w1"))
                    && state
                        .volume("one")
                        .map(PersistentVolumes::reclaimPolicy)
                        .equals(Optional.of("Delete")));
    killed.deleteClaim("one");

    new Commands(killed).undo("one");

    assertThat(killed.disk("w1").directories).hasSize(1);
  }

  @Test
  void aMoveFromABackupOfEtcdNeverOverwritesOrDeletesItsTarget() throws InterruptedException {
    World killed =
        interrupted(
            VolumeFaultsTest::withClaim,
            run -> run.move("one", "w1"),
            state -> !state.disk("w1").directories.isEmpty());
    Commands later = new Commands(killed);
    var backup = killed.api.backUp();
    later.move("one", "w1");
    killed.api.restore(backup);

    assertThatThrownBy(() -> later.move("one", "w1"))
        .hasMessageContaining("would overwrite newer data");
    later.undo("one");
    later.apply();
    killed.tick();
    assertThat(killed.containers.values())
        .singleElement()
        .matches(container -> container.node().equals("w1"));
  }

  /** Release 0.3.0 left them in place, without records, and in one record for all claims. */
  @Test
  void theKeptCopiesOfTheLastReleaseAreListedSetAsideAndUsable() throws InterruptedException {
    world.now += 5;
    world.disk("w2").create("/data/pvc-00000001_shop_one.0123abcd").writes.add(-7);
    ObjectNode old =
        PersistentVolumes.at(
            world.volume("one").orElseThrow().object(),
            World.nodeName("w2"),
            "/data/pvc-00000001_shop_one.0123abcd");
    ObjectNode record = VolumeObjects.yaml("metadata: {name: mainstay-volume-0123abcd}");
    record
        .putObject("data")
        .put(
            "transfer",
            """
            {"id":"0123abcd","started":1798761600,"kind":"UNDO","stage":"KEPT","source":"w2.demo.internal","target":"w2.demo.internal","awaitsPod":true,
             "items":[{"volume":%s,"identity":"","directory":"/data/pvc-00000001_shop_one","origin":null}]}\
            """
                .formatted(old));
    world.api.all("configmaps").put("mainstay-volume-0123abcd", record);

    assertThat(status()).containsExactly("warning volume-needs-repair shop/one");
    commands.apply();
    assertThat(status()).isEmpty();
    commands.undo("one");
    assertThat(writesOf("one")).startsWith(-7);
  }
}
