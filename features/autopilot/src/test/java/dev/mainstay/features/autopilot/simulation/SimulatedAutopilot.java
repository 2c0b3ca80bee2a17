package dev.mainstay.features.autopilot.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.logbook.Pause;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.controller.api.ApiException;
import dev.mainstay.features.autopilot.policy.Decide;
import dev.mainstay.features.autopilot.policy.Decision;
import dev.mainstay.features.autopilot.replacement.Replacements;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.Change.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Mutable: the process of autopilot. The decisions, the logbook and the rules for the quorum are
 * the real ones. Only the steps of a plan are modeled, and faults can happen between any two of
 * them.
 */
final class SimulatedAutopilot {
  private record Replacement(long at, boolean isMaster) {}

  /** The result of a step. */
  private enum Result {
    NEXT,
    AGAIN,
    STOP
  }

  private final World world;
  private final List<Replacement> replacements = new ArrayList<>();
  private final List<Long> moves = new ArrayList<>();
  private final Set<String> upgraded = new HashSet<>();
  private ClusterSpec applied;
  private int process;

  Logbook logbook = Logbook.NONE;
  List<Problem> alerts = List.of();

  SimulatedAutopilot(World world, ClusterSpec spec) {
    this.world = world;
    this.applied = spec;
    later(10_000, this::round);
  }

  void restart(long downMillis) {
    process++;
    later(downMillis, this::round);
  }

  SimulatedObservations seen() {
    return new SimulatedObservations(world, Change.apply(logbook.pending(), applied));
  }

  /** What the status says about the missing nodes. */
  List<Problem> explanations() {
    return explanations(false);
  }

  List<Problem> explanations(boolean isLocked) {
    LogbookStore.Reading reading =
        new LogbookStore.Reading(logbook, Pause.NONE, List.of(), isLocked, List.of());
    try {
      return Replacements.explain(seen().spec(), reading, seen(), world.time.instant());
    } catch (InterruptedException never) {
      throw new AssertionError(never);
    }
  }

  long replaced(boolean masters) {
    return replacements.stream().filter(one -> one.isMaster() == masters).count();
  }

  private void later(long millis, Runnable action) {
    int own = process;
    world.time.after(
        millis,
        () -> {
          if (own == process) {
            action.run();
          }
        });
  }

  private void round() {
    Deque<Supplier<Result>> steps = new ArrayDeque<>();
    SimulatedObservations seen = seen();
    if (seen.reachesMajority()) {
      try {
        Decision decision = Decide.next(seen.spec(), logbook, seen, world.time.instant());
        alerts = decision.alerts();
        alerts.forEach(alert -> world.count(alert.code().id()));
        if (!decision.changes().isEmpty()) {
          steps.addAll(new Run(decision.changes(), seen).plan());
        }
      } catch (InterruptedException never) {
        throw new AssertionError(never);
      }
    }
    proceed(steps);
  }

  private void proceed(Deque<Supplier<Result>> steps) {
    int own = process;
    // A run that loses its lock is interrupted.
    Result result =
        steps.isEmpty() || !seen().reachesMajority() ? Result.STOP : steps.getFirst().get();
    if (own != process) {
      return;
    }
    if (result == Result.NEXT) {
      steps.removeFirst();
    }
    later(
        result == Result.STOP ? 10_000 : 4000,
        result == Result.STOP ? this::round : () -> proceed(steps));
  }

  private Result write(UnaryOperator<Logbook> change, Result result) {
    logbook = change.apply(logbook).numbered(world.time.instant().toEpochMilli());
    return result;
  }

  /** One task. It follows {@code TaskRun} and {@code TaskPlans}. */
  private final class Run {
    private final List<Change> changes;
    private final SimulatedObservations before;
    private final ClusterSpec target;
    private final boolean isRepair;
    private final List<Change> swaps;
    private final List<NodeSpec> dead;
    private final long start = world.time.now();

    Run(List<Change> changes, SimulatedObservations before) {
      this.changes = changes;
      this.before = before;
      this.target = Change.apply(changes, applied);
      this.isRepair = logbook.repairsDuringUpgrade(changes);
      this.swaps = changes.stream().filter(change -> change.kind() == Kind.REPLACE).toList();
      this.dead =
          swaps.stream()
              .filter(change -> !logbook.retired().contains(change.node()))
              .map(change -> before.spec().node(change.nodeName()).orElseThrow())
              .toList();
    }

    List<Supplier<Result>> plan() {
      Optional<String> hopeless =
          logbook
              .whyHopeless(isRepair)
              .or(() ->
                  before
                      .whyIncomplete()
                      .filter(_ ->
                          Change.find(logbook.pending(), Kind.UPDATE_OS, Kind.PREPARE)
                              .isPresent()));
      if (hopeless.isPresent()) {
        return List.of(() -> fail(hopeless.get()));
      }
      SimulatedObservations after = new SimulatedObservations(world, target);
      if (swaps.stream()
          .filter(change -> !logbook.retired().contains(change.node()))
          .flatMap(change -> target.node(new NodeName(change.to())).stream())
          .anyMatch(spare -> !after.isPresent(spare))) {
        return List.of();
      }
      List<Supplier<Result>> steps = new ArrayList<>(List.of(this::begin));
      if (!dead.isEmpty()) {
        steps.addAll(List.of(() -> whenAbsent(this::fence), () -> whenAbsent(this::retire)));
      }
      swaps.forEach(change -> steps.add(() -> remove(world.machine(change.node()))));
      steps.add(this::rewire);
      List<NodeSpec> spares =
          swaps.stream()
              .flatMap(change -> target.node(new NodeName(change.to())).stream())
              .toList();
      spares.stream().filter(after::isPresent).forEach(spare -> steps.add(() -> join(spare)));
      if (!spares.stream().allMatch(after::isPresent)
          && (isRepair || Change.find(changes, Kind.UPGRADE).isEmpty())) {
        steps.add(() -> fail("a spare is unreachable"));
      }
      for (NodeSpec node : target.nodes()) {
        boolean upgrades =
            Change.find(changes, Kind.UPGRADE).isPresent()
                && !isRepair
                && !upgraded.contains(node.name().value());
        if (upgrades
            || (logbook.pending().isEmpty() && changes.contains(Change.updateOs(node.name())))) {
          Machine machine = world.machine(node.name());
          steps.addAll(
              List.of(
                  () -> drain(machine),
                  () -> Result.NEXT,
                  () -> restart(machine),
                  () -> Result.NEXT,
                  () -> uncordon(machine)));
        }
      }
      steps.add(this::finish);
      return steps;
    }

    private Result begin() {
      world.note("autopilot starts to " + Change.describe(changes));
      if (logbook.pending().isEmpty() && changes.getFirst().kind() == Kind.MOVE) {
        moves.add(start);
        assertThat(moves.stream().filter(at -> start - at < 3_600_000))
            .as("moves in an hour")
            .hasSizeLessThanOrEqualTo(12);
      }
      if (logbook.pending().isEmpty()
          && Change.find(changes, Kind.UPGRADE, Kind.UPDATE_OS).isPresent()) {
        assertThat(World.WINDOW.openSince(world.time.instant())).isPresent();
        assertThat(before.whyIncomplete()).isEmpty();
      }
      return write(book -> book.start(changes, world.time.instant()), Result.NEXT);
    }

    private Result fail(String why) {
      world.note("autopilot fails: " + why);
      world.count("failed runs");
      return write(book -> book.fail(why, isRepair), Result.STOP);
    }

    private Result postpone(String why) {
      world.note("autopilot postpones: " + why);
      world.count("postponed runs");
      return write(
          book ->
              book.postpone(
                  why, Change.find(changes, Kind.UPGRADE).isPresent() && !upgraded.isEmpty()),
          Result.STOP);
    }

    private Result whenAbsent(Supplier<Result> step) {
      Duration remaining = Replacements.untilAllAreDue(before.spec(), dead, before.reports());
      if (!remaining.isPositive()) {
        return step.get();
      }
      return remaining.toSeconds() > 30 || world.time.now() - start > 120_000
          ? postpone("not dead")
          : Result.AGAIN;
    }

    private Result fence() {
      for (NodeSpec node : dead) {
        String renewal =
            before.reports().about(node.name()).stream()
                .map(report -> report.absence().renewal())
                .max(Comparator.naturalOrder())
                .orElse("");
        try {
          world.masters().stream()
              .filter(master -> world.servesApi(master.machine) && master.report().isPresent())
              .findFirst()
              .ifPresent(master -> master.fenceOnce(node.name().value(), renewal));
        } catch (ApiException | IllegalStateException | SimulatedMaster.Killed failed) {
          world.count("replacements after an error in fencing");
        }
      }
      return Result.NEXT;
    }

    private Result retire() {
      boolean isMaster = dead.getFirst().isMaster();
      if (dead.stream().anyMatch(node -> world.api.hasNode(world.machine(node.name())))) {
        assertThat(replaced(isMaster))
            .as("earlier replacements of this role")
            .isLessThan(world.setup.perDay());
      }
      for (NodeSpec node : dead) {
        Machine machine = world.machine(node.name());
        world.note("autopilot retires " + machine.name);
        // The reports are a few seconds old, and a slow request can delay them.
        assertThat(machine.absentFor(world.time.now(), 15_000))
            .as("time without a renewal")
            .isGreaterThanOrEqualTo(world.setup.after().toMillis());
        assertThat(machine.hasLocalData).as("a node with local data is replaced").isFalse();
        assertThat(machine.isCordonedByPerson && world.api.hasNode(machine))
            .as("a cordoned node is replaced")
            .isFalse();
        replacements.add(new Replacement(world.time.now(), isMaster));
        world.count(
            dead.size() > 1
                ? "masters replaced together"
                : isMaster ? "replaced masters" : "replaced workers");
        machine.isRetired = true;
      }
      return write(book -> book.retire(changes), Result.NEXT);
    }

    private Result remove(Machine machine) {
      if (!world.hasQuorum()) {
        return fail("no quorum");
      }
      if (world.members.contains(machine.name)) {
        List<ClusterApi.Member> members = before.members();
        if (new Quorum(members)
            .refusalToRemove(
                members.stream()
                    .filter(member -> member.id().equals(machine.name))
                    .findFirst()
                    .orElseThrow())
            .isPresent()) {
          return fail("the removal would cost the quorum");
        }
        world.members.remove(machine.name);
        assertThat(world.hasQuorum()).as("the quorum after a removal").isTrue();
        assertThat(world.members)
            .as("members")
            .hasSizeGreaterThanOrEqualTo(Quorum.of(world.setup.masters()));
      }
      world.api.deleteNode(machine);
      return Result.NEXT;
    }

    private Result rewire() {
      assertThat(target.machines().stream().map(NodeSpec::address)).doesNotHaveDuplicates();
      world.change(() -> world.wired = target);
      return Result.NEXT;
    }

    private Result join(NodeSpec spare) {
      Machine machine = world.machine(spare.name());
      if (!machine.hasJoined) {
        if (!new SimulatedObservations(world, target).isPresent(spare)
            || !before.members().stream().allMatch(ClusterApi.Member::healthy)) {
          return fail("the join failed");
        }
        world.join(spare);
        upgraded.addAll(isRepair ? Set.of(machine.name) : Set.of());
        assertThat(world.members).hasSizeLessThanOrEqualTo(world.setup.masters());
      }
      return Result.NEXT;
    }

    private Result drain(Machine machine) {
      if (World.WINDOW.openSince(world.time.instant()).isEmpty()
          || before.whyIncomplete().isPresent()) {
        return postpone("the gate is closed");
      }
      machine.isDrained = true;
      return Result.NEXT;
    }

    private Result restart(Machine machine) {
      machine.isRestarting = true;
      world.time.after(6000, () -> machine.isRestarting = false);
      return Result.NEXT;
    }

    private Result uncordon(Machine machine) {
      if (!SimulatedObservations.isVisible(machine)) {
        return fail(machine.name + " has failed in its maintenance");
      }
      machine.isDrained = false;
      upgraded.add(machine.name);
      return Result.NEXT;
    }

    private Result finish() {
      world.count(isRepair ? "repairs during an upgrade" : "finished " + changes.getFirst().kind());
      if (isRepair) {
        return write(book -> book.suspend("repaired"), Result.STOP);
      }
      applied = target;
      return write(Logbook::finish, Result.STOP);
    }
  }
}
