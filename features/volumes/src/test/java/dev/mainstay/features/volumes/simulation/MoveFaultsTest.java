package dev.mainstay.features.volumes.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.engine.FanOut;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.data.FindVolumeData;
import dev.mainstay.features.volumes.transfer.ChooseCopy;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A move from w1 to w2. The world also checks, between any two commands, that no write is lost. */
final class MoveFaultsTest {
  private static World world() {
    World world = new World();
    world.createClaim("data", "w1", true);
    return world;
  }

  private static void interruptedMove(World world, World.Fault fault, int command)
      throws InterruptedException {
    world.down.clear();
    world.begin(fault, command);
    try {
      new Commands(world, World.SPEC, Commands.FAULT_TIMEOUT).move("data", "w2");
    } catch (World.Killed | Failure _) {
      // The fault has ended the run.
    }
    world.begin(fault, -1);
  }

  private static String nodeOfPod(World world) {
    return Optional.ofNullable(world.containers.get("data")).map(World.Container::node).orElse("");
  }

  private static void hasOneCompleteCopyOn(World world, String node) {
    world.tick();
    assertThat(nodeOfPod(world)).isEqualTo(node);
    assertThat(world.disks.values().stream().flatMap(disk -> disk.directories.keySet().stream()))
        .containsExactly(world.volume("data").orElseThrow().path());
    assertThat(world.api.transfers()).isEmpty();
    assertThat(PersistentVolumes.reclaimPolicy(world.volume("data").orElseThrow()))
        .isEqualTo("Delete");
  }

  /** The runs mostly wait, so all of them run in parallel. */
  private static void atEachCommand(FanOut.Task<Integer, Boolean> scenario)
      throws InterruptedException {
    World whole = world();
    new Commands(whole).move("data", "w2");
    hasOneCompleteCopyOn(whole, "w2");
    assertThat(FanOut.map(IntStream.range(0, whole.commands).boxed().toList(), scenario))
        .contains(true);
  }

  @ParameterizedTest
  @EnumSource(World.Fault.class)
  void theSameCommandFinishesAMoveAfterTwoFaults(World.Fault fault) throws InterruptedException {
    atEachCommand(command -> {
      World world = world();
      interruptedMove(world, fault, command);
      boolean wasUnfinished = !world.api.transfers().isEmpty();
      List<World.Fault> faults = List.of(World.Fault.values());
      interruptedMove(world, faults.get(command % faults.size()), new Random(command).nextInt(40));
      world.down.clear();
      new Commands(world).move("data", "w2");
      hasOneCompleteCopyOn(world, "w2");
      return wasUnfinished;
    });
  }

  @Test
  void thePodRunsOnTheSourceAgainIfTheTargetStopsDuringTheCopy() throws InterruptedException {
    atEachCommand(command -> {
      World world = world();
      interruptedMove(world, World.Fault.W2_STOPS, command);
      assertThat(world.volume("data")).isPresent();
      return !world.api.transfers().isEmpty() && nodeOfPod(world).equals("w1");
    });
  }

  @Test
  void anUnfinishedMoveKeepsBothNodesAndCanBeCanceled() throws InterruptedException {
    atEachCommand(command -> {
      World world = world();
      interruptedMove(world, World.Fault.KILLED_AFTER, command);
      if (world.api.transfers().isEmpty() || nodeOfPod(world).equals("w2")) {
        return false;
      }
      for (String node : List.of("w1", "w2")) {
        assertThat(
                new FindVolumeData(world.context(World.SPEC))
                    .unfinishedTransfer(new KubernetesName(World.nodeName(node)), Set.of()))
            .isPresent();
      }
      new Commands(world)
          .run(
              new ChooseCopy(world.context(World.SPEC), Commands.TIMEOUT)
                  .undo(Commands.claim("data")));
      hasOneCompleteCopyOn(world, "w1");
      return true;
    });
  }
}
