package dev.mainstay.cluster.volumes.move;

import static dev.mainstay.cluster.volumes.VolumeObjects.CLAIM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.FindNodeData;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.volumes.VolumeAction;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.VolumePlan;
import dev.mainstay.cluster.volumes.transfer.ChooseCopy;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Step;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation also checks, between any two commands, that the pod sees all of its writes. */
final class MoveFaultsTest {
  /** A run without a fault must not time out, even on a busy machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** A run with a fault may wait for a stopped node, and may fail at any point. */
  private static final Duration FAULT_TIMEOUT = Duration.ofMillis(400);

  @TempDir private static Path directory;

  private record Tools() implements AddonSupply {
    @Override
    public Path rsync(Architecture architecture) {
      return directory.resolve("rsync");
    }

    @Override
    public Path helm() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Path chart(String key, AddonSource.RemoteChart chart) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Path manifests(String key, AddonSource.RemoteManifests manifests) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Bundle extend(Bundle bundle, ClusterSpec spec, Set<Pack> additional) {
      return bundle;
    }

    @Override
    public PackContents contents(Pack pack, Architecture architecture) {
      throw new UnsupportedOperationException();
    }
  }

  @BeforeAll
  static void createArchive() throws IOException {
    Files.createFile(directory.resolve("rsync"));
  }

  private static VolumeContext context(SimulatedMove cluster) {
    return new VolumeContext(
        SimulatedMove.SPEC,
        new RemoteScripts(cluster.hosts),
        SimulatedMove.SPEC.masters(),
        List.of(),
        Clock.systemUTC());
  }

  private static void run(SimulatedMove cluster, VolumePlan plan) throws InterruptedException {
    for (Step<Action> step : plan.plan().steps()) {
      ((VolumeAction) step.action()).run(context(cluster), _ -> {});
    }
  }

  private static void move(SimulatedMove cluster, Duration timeout) throws InterruptedException {
    VolumeContext context = context(cluster);
    run(
        cluster,
        new PlanMoves(context, context.volumes(), new Tools(), timeout)
            .toNode(CLAIM, SimulatedMove.SPEC.workers().getLast()));
  }

  private static void interruptedMove(SimulatedMove cluster, SimulatedMove.Fault fault, int command)
      throws InterruptedException {
    cluster.begin(fault, command);
    try {
      move(cluster, FAULT_TIMEOUT);
    } catch (SimulatedMove.Killed | Failure _) {
      // The fault has ended the run.
    }
  }

  private static void hasOneCompleteCopyOn(SimulatedMove cluster, String node) {
    cluster.runPod();
    assertThat(cluster.mounted).startsWith(node);
    assertThat(cluster.directories).containsOnlyKeys(cluster.mounted);
    assertThat(cluster.records).isEmpty();
    assertThat(Fields.text(cluster.volume.orElseThrow(), "/spec/persistentVolumeReclaimPolicy"))
        .isEqualTo("Delete");
  }

  /** The runs mostly wait, so all of them run in parallel. */
  private static void atEachCommand(FanOut.Task<Integer, Boolean> scenario)
      throws InterruptedException {
    SimulatedMove whole = new SimulatedMove();
    move(whole, TIMEOUT);
    hasOneCompleteCopyOn(whole, SimulatedMove.TARGET);
    assertThat(FanOut.map(IntStream.range(0, whole.commands).boxed().toList(), scenario))
        .contains(true);
  }

  @ParameterizedTest
  @EnumSource(SimulatedMove.Fault.class)
  void theSameCommandFinishesAMoveAfterTwoFaults(SimulatedMove.Fault fault)
      throws InterruptedException {
    atEachCommand(command -> {
      SimulatedMove cluster = new SimulatedMove();
      Random random = new Random(command);
      interruptedMove(cluster, fault, command);
      boolean wasUnfinished = !cluster.records.isEmpty();
      List<SimulatedMove.Fault> faults = List.of(SimulatedMove.Fault.values());
      interruptedMove(cluster, faults.get(command % faults.size()), random.nextInt(40));
      cluster.begin(fault, -1);
      move(cluster, TIMEOUT);
      hasOneCompleteCopyOn(cluster, SimulatedMove.TARGET);
      return wasUnfinished;
    });
  }

  @Test
  void thePodRunsOnTheSourceAgainIfTheTargetStopsDuringTheCopy() throws InterruptedException {
    atEachCommand(command -> {
      SimulatedMove cluster = new SimulatedMove();
      interruptedMove(cluster, SimulatedMove.Fault.TARGET_STOPS, command);
      assertThat(cluster.volume).isPresent();
      return !cluster.records.isEmpty() && cluster.mounted.startsWith(SimulatedMove.SOURCE);
    });
  }

  @Test
  void anUnfinishedMoveKeepsBothNodesAndCanBeCanceled() throws InterruptedException {
    atEachCommand(command -> {
      SimulatedMove cluster = new SimulatedMove();
      interruptedMove(cluster, SimulatedMove.Fault.KILLED_AFTER, command);
      cluster.begin(SimulatedMove.Fault.KILLED_AFTER, -1);
      if (cluster.records.isEmpty() || cluster.mounted.startsWith(SimulatedMove.TARGET)) {
        return false;
      }
      for (String node : List.of(SimulatedMove.SOURCE, SimulatedMove.TARGET)) {
        assertThat(
                new FindNodeData(new RemoteScripts(cluster.hosts), SimulatedMove.SPEC.masters())
                    .unfinishedTransfer(new KubernetesName(node), Set.of()))
            .isPresent();
      }
      run(cluster, new ChooseCopy(context(cluster), TIMEOUT).undo(CLAIM));
      hasOneCompleteCopyOn(cluster, SimulatedMove.SOURCE);
      return true;
    });
  }
}
