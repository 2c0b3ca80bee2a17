package dev.mainstay.features.autopilot.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.features.autopilot.scaling.Scaler;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.autopilot.AutopilotSpec;
import dev.mainstay.model.autopilot.Window;
import dev.mainstay.model.file.AutopilotKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Mutable: machines, their network and etcd around the real controllers and the real policy of
 * autopilot. The parts assert the guarantees at the moment when something acts.
 */
final class World {
  static final Window WINDOW = Window.parse("00:01-00:03 UTC").orElseThrow();

  /** What a cluster starts with. */
  record Setup(
      int masters,
      int workers,
      int spares,
      Duration after,
      int perDay,
      int maxFenced,
      int zones,
      boolean hasMaintenance) {
    static final Setup SMALL = new Setup(3, 2, 1, Duration.ofMinutes(2), 1, 1, 0, false);
  }

  final Timeline time = new Timeline();
  final RandomGenerator random;
  final Setup setup;
  final Regression regression;
  final Map<String, Integer> tally = new TreeMap<>();
  final Map<String, Machine> machines = new TreeMap<>();
  final Set<String> members = new TreeSet<>();
  final SimulatedApi api = new SimulatedApi(this);
  final SimulatedAutopilot autopilot;
  final List<String> log = new ArrayList<>();

  /**
   * The nodes for which the fence script has run, until they return or a person acknowledges them.
   */
  final Set<String> fenced = new TreeSet<>();

  /** The configuration that the masters' proxies have. */
  ClusterSpec wired;

  boolean scriptFails;

  /** A controller reads it when it starts. */
  long evictAfter = 30_000;

  Scaler.Needs needs = Scaler.Needs.NONE;

  World(long seed, Setup setup, Regression regression) {
    this.random = new SplittableRandom(seed);
    this.setup = setup;
    this.regression = regression;
    wired =
        Fixture.spec(setup.masters(), setup.workers())
            .withSpares(
                IntStream.rangeClosed(1, setup.spares())
                    .mapToObj(n -> Fixture.node("s" + n, Role.WORKER, "10.77.0.4" + n))
                    .toList())
            .with(
                AutopilotKeys.AUTOPILOT,
                new AutopilotSpec(
                    Optional.of(new AutopilotSpec.Addresses(List.of())),
                    Optional.of(
                        new AutopilotSpec.Replace(setup.after(), setup.perDay(), setup.perDay())),
                    Optional.of(
                            new AutopilotSpec.Maintenance(
                                WINDOW,
                                true,
                                true,
                                AutopilotSpec.Maintenance.DEFAULT_RELEASE_AGE,
                                AutopilotSpec.Maintenance.DEFAULT_DRAIN_TIMEOUT))
                        .filter(_ -> setup.hasMaintenance()),
                    Optional.empty(),
                    AutopilotSpec.Alerts.NONE,
                    false));
    for (NodeSpec node : wired.machines()) {
      String zone = setup.zones() > 0 ? "zone-" + machines.size() % setup.zones() : "";
      machines.put(
          node.name().value(), new Machine(node.name().value(), node.address().value(), zone));
    }
    autopilot = new SimulatedAutopilot(this, wired);
    wired.nodes().forEach(this::join);
    time.pass(30_000);
  }

  void join(NodeSpec node) {
    Machine machine = machine(node.name());
    change(() -> {
      machine.hasJoined = true;
      api.register(machine);
      if (node.isMaster()) {
        members.add(machine.name);
        machine.master = Optional.of(new SimulatedMaster(this, machine));
        machine.master.get().boot();
      }
    });
    machine.renewedAt = time.now();
    time.after(random.nextInt(10_000), () -> renew(machine));
  }

  private void renew(Machine machine) {
    if (machine.isLost || machine.isRetired) {
      return;
    }
    // A master uses its own API server, and a worker can use the API from a new address.
    if (machine.master.isPresent()
        ? servesApi(machine)
        : machine.runsPrograms() && !machine.isRestarting && hasQuorum()) {
      if (time.now() - machine.renewedAt > 10_000) {
        machine.leftAt = machine.renewedAt;
        machine.returnedAt = time.now();
      }
      machine.renewedAt = time.now();
      machine.isConfirmedOff = false;
      fenced.remove(machine.name);
      api.renew(machine);
    }
    time.after(10_000, () -> renew(machine));
  }

  /** Every change of a machine or of the network goes through this method. */
  void change(Runnable change) {
    masters().forEach(SimulatedMaster::notePackets);
    machines.values().stream()
        .filter(Machine::isOnNetwork)
        .forEach(machine -> machine.unreachableSince = time.now());
    change.run();
    time.after(700, () -> masters().forEach(SimulatedMaster::updateProbes));
  }

  void powerOff(Machine machine) {
    change(() -> {
      machine.isOn = false;
      machine.master.ifPresent(SimulatedMaster::kill);
    });
  }

  void powerOn(Machine machine) {
    if (!machine.isOn && !machine.isLost && !machine.isRetired) {
      change(() -> {
        machine.isOn = true;
        machine.hasAnnouncedShutdown = false;
        machine.master.ifPresent(SimulatedMaster::boot);
      });
    }
  }

  void lose(Machine machine) {
    machine.isLost = true;
    powerOff(machine);
  }

  /** The user's fence script. */
  int fence(Machine target, SimulatedMaster by) {
    note(by.machine.name + " runs the fence script for " + target.name);
    assertThat(target.hasVolumes || api.hasPod(target, SimulatedPods.Kind.STATEFUL))
        .as("fencing frees a pod")
        .isTrue();
    assertThat(by.hears(target.address)).as("the fenced node is reachable").isFalse();
    assertThat(target.absentFor(time.now(), 5000))
        .as("time without a renewal")
        .isGreaterThanOrEqualTo(15_000);
    assertThat(target.isCordonedByPerson).as("a cordoned node is fenced").isFalse();
    assertThat(target.hasAnnouncedShutdown).as("a node is fenced after its shutdown").isFalse();
    assertThat(api.isPausedFor(5000)).as("fencing during a pause").isFalse();
    assertThat(isZoneDownFor(target, 180_000)).as("fencing in a zone that is down").isFalse();
    fenced.add(target.name);
    assertThat(fenced).as("the budget of fencing").hasSizeLessThanOrEqualTo(setup.maxFenced());
    boolean fails = scriptFails;
    // A script can fail after it has cut the power.
    if (!fails || random.nextInt(4) == 0) {
      powerOff(target);
      target.isConfirmedOff |= !fails;
    }
    count(fails ? "failed fence scripts" : "fenced nodes");
    time.pass(fails && random.nextBoolean() ? 60_000 : 2000);
    return fails ? 1 : 0;
  }

  private boolean isZoneDownFor(Machine node, long millis) {
    List<Machine> zone =
        machines.values().stream()
            .filter(other -> api.hasNode(other) && !other.isRetired && other.zone.equals(node.zone))
            .toList();
    return setup.zones() > 0
        && zone.size() > 1
        && zone.stream()
            .allMatch(other ->
                !other.isOnNetwork()
                    && !other.hasLostAddress
                    && time.now() - other.unreachableSince > millis);
  }

  List<SimulatedMaster> masters() {
    return machines.values().stream().flatMap(machine -> machine.master.stream()).toList();
  }

  Machine machine(String name) {
    return requireNonNull(machines.get(name), name);
  }

  Machine machine(NodeName name) {
    return machine(name.value());
  }

  boolean isAtWiredAddress(Machine machine) {
    for (NodeSpec node : wired.nodes()) {
      if (node.name().value().equals(machine.name)) {
        return node.address().value().equals(machine.address);
      }
    }
    return !machine.isRetired;
  }

  boolean isHealthyMember(Machine machine) {
    return members.contains(machine.name)
        && machine.runsPrograms()
        && !machine.isRestarting
        && isAtWiredAddress(machine);
  }

  boolean hasQuorum() {
    int healthy = 0;
    for (String name : members) {
      healthy += isHealthyMember(machine(name)) ? 1 : 0;
    }
    return healthy >= Quorum.of(members.size());
  }

  boolean servesApi(Machine master) {
    return isHealthyMember(master) && hasQuorum();
  }

  void count(String event) {
    tally.merge(event, 1, Integer::sum);
  }

  void note(String event) {
    log.add("%7.1f s  %s".formatted(time.now() / 1000.0, event));
  }
}
