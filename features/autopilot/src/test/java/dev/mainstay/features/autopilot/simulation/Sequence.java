package dev.mainstay.features.autopilot.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.controller.fencing.Budget;
import dev.mainstay.features.autopilot.simulation.SimulatedPods.Kind;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Mutable: one seeded sequence of faults, and the check that the cluster recovers from it. */
final class Sequence {
  private static final long MINUTE = 60_000;

  /** A failed replacement is tried again after 30 minutes. */
  private static final long PATIENCE = 50 * MINUTE;

  final World world;
  private final RandomGenerator random;
  private final List<Machine> all;

  /** When the last temporary fault ends. */
  private long calmAt;

  Sequence(long seed, Regression regression) {
    random = new SplittableRandom(~seed);
    World.Setup setup =
        new World.Setup(
            random.nextInt(4) == 0 ? 5 : 3,
            1 + random.nextInt(4),
            random.nextInt(4),
            Duration.ofMinutes(random.nextInt(20) == 0 ? 7 : 1),
            1 + random.nextInt(3),
            random.nextInt(5) == 0 ? 0 : 1 + random.nextInt(5) / 4,
            random.nextInt(3) == 0 ? 3 : 0,
            random.nextInt(3) == 0);
    world = new World(seed, setup, regression);
    world.note(setup.toString());
    all = List.copyOf(world.machines.values());
    for (NodeSpec node : world.wired.nodes()) {
      Machine machine = world.machine(node.name());
      machine.hasLocalData = !node.isMaster() && random.nextInt(6) == 0;
      if (random.nextInt(node.isMaster() ? 4 : 2) == 0) {
        world.api.pods(machine).add(Kind.STATEFUL);
      }
    }
  }

  void run() {
    for (int faults = 2 + random.nextInt(5); faults > 0; faults--) {
      world.time.after(random.nextLong(3 * MINUTE), this::inject);
    }
    world.time.pass(3 * MINUTE + 1000);
    world.time.pass(Math.max(0, calmAt - world.time.now()));
    all.forEach(world::powerOn);
    long giveUp = world.time.now() + PATIENCE;
    do {
      world.time.pass(MINUTE / 2);
      // A person notices a node that was fenced by mistake, and a move that has failed three times.
      all.forEach(world::powerOn);
      if (world.autopilot.logbook.halt() == Logbook.Halt.ALL) {
        world.autopilot.logbook = world.autopilot.logbook.resume();
        world.count("resumed by a person");
      }
    } while (!unfinished().isEmpty() && world.time.now() < giveUp);
    assertThat(unfinished())
        .as("after the faults; autopilot says %s", world.autopilot.alerts)
        .isEmpty();
    checkExplanations();
  }

  /** What must still happen. */
  private List<String> unfinished() {
    List<String> open = new ArrayList<>();
    if (!world.hasQuorum()) {
      return open;
    }
    SimulatedObservations seen = world.autopilot.seen();
    List<Machine> masters =
        seen.spec().masters().stream().map(master -> world.machine(master.name())).toList();
    List<Machine> lost = masters.stream().filter(master -> master.isLost).toList();
    boolean isPossible =
        masters.stream().filter(master -> master.hasJoined && !master.isLost).count()
                >= Quorum.of(masters.size())
            && seen.readySpares().size() >= lost.size()
            && lost.stream()
                .noneMatch(master -> master.isCordonedByPerson && world.api.hasNode(master))
            && (lost.isEmpty() || world.autopilot.replaced(true) < world.setup.perDay());
    if (isPossible && (!lost.isEmpty() || masters.stream().anyMatch(master -> !master.hasJoined))) {
      open.add("a lost master is not replaced");
    }
    for (NodeSpec node : seen.spec().nodes()) {
      Machine machine = world.machine(node.name());
      if (!machine.isLost
          && machine.hasJoined
          && world.isAtWiredAddress(machine)
          && (world.api.state(machine).isVerdict() || !world.api.taints(machine).isEmpty())) {
        open.add(machine.name + " is running, but has a verdict or a taint");
      }
    }
    return open;
  }

  private void checkExplanations() {
    SimulatedObservations seen = world.autopilot.seen();
    List<String> explained = world.autopilot.explanations().stream().map(Problem::where).toList();
    assertThat(explained)
        .as("the explained nodes")
        .containsAll(
            seen.spec().nodes().stream()
                .filter(node -> !seen.isPresent(node))
                .map(NodeSpec::label)
                .toList());
  }

  private void inject() {
    Machine machine = all.get(random.nextInt(all.size()));
    Machine master = all.get(random.nextInt(world.setup.masters()));
    int kind = random.nextInt(24);
    world.note("fault " + kind + " for " + machine.name + " or " + master.name);
    switch (kind) {
      case 0, 1 -> world.lose(master);
      case 2 -> world.lose(machine);
      case 3, 4 -> cut(List.of(machine));
      case 5 -> cut(all.stream().filter(_ -> random.nextBoolean()).toList());
      case 6 -> cut(all.stream().filter(other -> other.name.startsWith("w")).toList());
      case 7 -> cut(all.stream().filter(other -> other.zone.equals(machine.zone)).toList());
      case 8 -> during(1000 + random.nextInt(30_000), on -> machine.isPaused = on);
      case 9 -> during(duration(), on -> toggle(machine.brokenLinks, master.name, on));
      case 10 -> reboot(machine, random.nextBoolean());
      case 11 -> {
        master.isLost |= random.nextBoolean();
        all.forEach(each -> reboot(each, false));
      }
      case 12 ->
          master.master.ifPresent(
              random.nextBoolean()
                  ? SimulatedMaster::restartController
                  : SimulatedMaster::flushFirewall);
      case 13 -> world.autopilot.restart(duration());
      case 14 -> during(duration(), on -> world.api.failurePercent = on ? 30 : 0);
      case 15 -> during(duration(), on -> world.api.changeMillis = on ? 3000 : 0);
      case 16 ->
          all.stream()
              .filter(other -> !other.isOnNetwork() && other.hasJoined && world.hasQuorum())
              .forEach(world.api::deleteNode);
      case 17 -> during(2 * duration(), on -> world.scriptFails = on);
      case 18 -> breakWhileResponding(random.nextBoolean() ? master : machine);
      case 19 -> move(machine, random.nextInt(4) == 0 ? 20 : 1);
      case 20 -> during(duration(), on -> machine.isHiddenFromAutopilot = on);
      case 21 -> service(machine);
      case 22 ->
          during(duration(), on -> world.api.setFencing(Budget.PAUSED, on ? "a person" : ""));
      default -> {
        // Nodes fail one after another, as with a pod that crashes kernels.
        List<Machine> workers = all.stream().filter(other -> other.name.startsWith("w")).toList();
        world.lose(workers.getFirst());
        world.time.after(40_000, () -> world.lose(workers.getLast()));
        calmAt = Math.max(calmAt, world.time.now() + 2 * MINUTE);
      }
    }
  }

  private long duration() {
    return random.nextBoolean()
        ? 1000 + random.nextInt(20_000)
        : 20_000 + random.nextLong(2 * MINUTE);
  }

  private void during(long millis, Consumer<Boolean> fault) {
    world.change(() -> fault.accept(true));
    later(millis, () -> world.change(() -> fault.accept(false)));
  }

  private void later(long millis, Runnable action) {
    calmAt = Math.max(calmAt, world.time.now() + millis + 1000);
    world.time.after(millis, action);
  }

  private static void toggle(Set<String> set, String item, boolean isIn) {
    if (isIn) {
      set.add(item);
    } else {
      set.remove(item);
    }
  }

  private void cut(List<Machine> machines) {
    during(duration(), on -> machines.forEach(machine -> machine.isCut = on));
  }

  private void reboot(Machine machine, boolean isGraceful) {
    machine.hasAnnouncedShutdown |= isGraceful && isUndisturbed(machine);
    world.powerOff(machine);
    later(10_000 + random.nextInt(45_000), () -> world.powerOn(machine));
  }

  /** A person cordons a node, and switches it off for longer than autopilot waits. */
  private void service(Machine machine) {
    if (isUndisturbed(machine)) {
      during(3 * MINUTE, on -> machine.isCordonedByPerson = on);
      world.powerOff(machine);
      later(2 * MINUTE, () -> world.powerOn(machine));
    }
  }

  /** No decision about the node can be under way, so none can miss what a person does now. */
  private boolean isUndisturbed(Machine machine) {
    return machine.runsPrograms()
        && world.hasQuorum()
        && world.time.now() - machine.renewedAt <= 10_000
        && world.time.now() - machine.returnedAt > 20_000;
  }

  /** Its disk dies, or it dies and another machine gets its address. */
  private void breakWhileResponding(Machine machine) {
    if (random.nextBoolean()) {
      machine.isLost = true;
      world.change(() -> machine.hasDeadDisk = true);
      machine.master.ifPresent(SimulatedMaster::kill);
    } else {
      world.lose(machine);
      later(duration(), () -> world.change(() -> machine.hasLostAddress = true));
    }
  }

  /** The pool is small, so machines often get each other's old addresses. */
  private void move(Machine machine, int times) {
    String address = "10.77.0." + (10 + random.nextInt(40));
    if (machine.runsPrograms() && all.stream().noneMatch(other -> other.address.equals(address))) {
      world.change(() -> machine.address = address);
      if (random.nextInt(8) == 0) {
        during(duration(), on -> machine.isCloned = on);
      }
    }
    if (times > 1) {
      later(30_000, () -> move(machine, times - 1));
      calmAt = Math.max(calmAt, world.time.now() + times * 30_000L);
    }
  }
}
