package dev.mainstay.cluster.autopilot.policy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.autopilot.logbook.Logbook;
import dev.mainstay.cluster.discovery.DiscoveryError;
import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.failover.DeadVotes;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.model.autopilot.AutopilotSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.Change.Kind;
import dev.mainstay.model.autopilot.Window;
import dev.mainstay.model.file.AutopilotKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Mutable: a model of machines and etcd around the real policy, logbook and quorum rules. It
 * asserts the guarantees whenever autopilot acts.
 */
final class SimulatedCluster implements Observations {
  private static final Duration AFTER = Duration.ofMinutes(15);
  private static final Window WINDOW = Window.parse("01:00-02:00 UTC").orElseThrow();

  enum Fault {
    NONE,
    REBOOT,
    LOST,
    ISOLATED,
    HIDDEN_FROM_AUTOPILOT,
    HIDDEN_FROM_A_MINORITY,
    MOVED_AND_CLONED
  }

  private static final class Machine {
    Address address;
    Fault fault = Fault.NONE;
    Instant since = Instant.EPOCH;
    Instant heard = Instant.EPOCH;
    boolean hasVolume;

    Machine(Address address) {
      this.address = address;
    }

    boolean isOnNetwork() {
      return fault != Fault.REBOOT && fault != Fault.LOST && fault != Fault.ISOLATED;
    }

    boolean isVisible() {
      return isOnNetwork()
          && fault != Fault.HIDDEN_FROM_AUTOPILOT
          && fault != Fault.HIDDEN_FROM_A_MINORITY;
    }
  }

  private final Random random;
  private final Map<String, Integer> tally;
  private final Map<NodeName, Machine> machines = new TreeMap<>();
  private final Set<NodeName> members = new TreeSet<>();
  private final List<Instant> replacements = new ArrayList<>();
  private final List<Instant> moves = new ArrayList<>();
  private final int perDay;
  private final int masters;
  private ClusterSpec applied;
  private ClusterSpec expected;
  private Logbook logbook = Logbook.NONE;
  private Instant now = Instant.EPOCH;
  private Instant apiSince = Instant.EPOCH;
  private Instant autopilotStarts = Instant.EPOCH;
  private boolean awaitsPerson;

  SimulatedCluster(long seed, Map<String, Integer> tally) {
    this.random = new Random(new java.util.SplittableRandom(seed).nextLong());
    this.tally = tally;
    perDay = 1 + random.nextInt(2);
    masters = random.nextInt(3) == 0 ? 5 : 3;
    applied =
        Fixture.spec(masters, 1 + random.nextInt(4))
            .withSpares(
                IntStream.range(0, random.nextInt(4))
                    .mapToObj(n -> Fixture.node("s" + n, Role.WORKER, "10.77.0.3" + n))
                    .toList())
            .with(
                AutopilotKeys.AUTOPILOT,
                new AutopilotSpec(
                    Optional.of(new AutopilotSpec.Addresses(List.of()))
                        .filter(_ -> random.nextInt(4) > 0),
                    Optional.of(new AutopilotSpec.Replace(AFTER, perDay)),
                    Optional.of(new AutopilotSpec.Maintenance(WINDOW, true, false))));
    expected = applied;
    applied.machines().forEach(node -> machines.put(node.name(), new Machine(node.address())));
    applied.masters().forEach(node -> members.add(node.name()));
    applied.workers().forEach(node -> machine(node.name()).hasVolume = random.nextInt(5) == 0);
  }

  void run(int rounds) throws InterruptedException {
    boolean flaps = random.nextInt(20) == 0;
    for (int round = 0; round < rounds; round++) {
      pass(Duration.ofMinutes(flaps ? 1 : 1 + random.nextInt(8)));
      if (flaps) {
        move(applied.workers().getFirst().name());
      }
      expected = Change.apply(logbook.pending(), applied);
      boolean hasLock =
          members.stream().filter(name -> machine(name).isVisible()).count() >= Quorum.of(masters);
      if (hasLock && !now.isBefore(autopilotStarts)) {
        Decision decision = Decide.next(expected, logbook, this, now);
        decision.alerts().forEach(alert -> count(alert.code().id()));
        if (!decision.changes().isEmpty()) {
          act(decision.changes());
        }
      }
    }
  }

  private void pass(Duration time) {
    now = now.plus(time);
    if (!hasQuorum()) {
      apiSince = now;
    }
    machines.forEach((name, machine) -> {
      if (machine.fault == Fault.REBOOT && Duration.between(machine.since, now).toMinutes() >= 6) {
        machine.fault = Fault.NONE;
      }
      if (serves(name)) {
        machine.heard = now;
      }
    });
    NodeName name = List.copyOf(machines.keySet()).get(random.nextInt(machines.size()));
    Machine machine = machine(name);
    switch (random.nextInt(32)) {
      case 0, 1 -> inject(name, Fault.values()[random.nextInt(Fault.values().length)]);
      case 2 -> inject(name, random.nextBoolean() ? Fault.LOST : Fault.REBOOT);
      case 3 -> move(name);
      case 4 ->
          machines
              .keySet()
              .forEach(random.nextInt(4) == 0 ? this::move : each -> inject(each, Fault.REBOOT));
      case 5 -> autopilotStarts = now.plus(Duration.ofMinutes(random.nextInt(40)));
      case 6 -> {
        logbook = logbook.resume();
        awaitsPerson = false;
      }
      case 7, 8, 9, 10, 11, 12 -> {
        machine.fault = Fault.NONE;
        machine.heard = now;
      }
      default -> {}
    }
  }

  /**
   * A node that moves unheard and then disappears cannot be told from a dead one, so a fault needs
   * a healthy node.
   */
  private void inject(NodeName name, Fault fault) {
    Machine machine = machine(name);
    if (machine.fault == Fault.NONE && serves(name)) {
      if (fault == Fault.MOVED_AND_CLONED) {
        move(name);
      }
      machine.fault = fault;
      machine.since = now;
    }
  }

  /** The pool is small, so machines often get each other's old addresses. */
  private void move(NodeName name) {
    Address address = new Address("10.77.0." + (10 + random.nextInt(30)));
    if (machine(name).fault == Fault.NONE
        && machines.values().stream().noneMatch(other -> other.address.equals(address))) {
      machine(name).address = address;
    }
  }

  private void act(List<Change> changes) {
    assertThat(awaitsPerson).as("an action after a failed repair").isFalse();
    Change first = changes.getFirst();
    if (logbook.pending().isEmpty() && first.kind() == Kind.MOVE) {
      limit(moves, Duration.ofHours(1), Decide.MOVES_PER_HOUR);
    }
    if (logbook.pending().isEmpty() && first.kind() == Kind.UPDATE_OS) {
      assertThat(WINDOW.openSince(now)).isPresent();
      assertThat(applied.nodes()).allMatch(node -> serves(node.name()));
    }
    logbook = logbook.start(changes, now);
    if (crashes() || (first.kind() == Kind.REPLACE && !replace(first, changes))) {
      return;
    }
    applied = Change.apply(changes, applied);
    assertThat(applied.machines().stream().map(NodeSpec::address)).doesNotHaveDuplicates();
    assertThat(members).hasSize(masters);
    if (!crashes()) {
      logbook = logbook.finish();
      count(first.kind().name());
    }
  }

  private boolean replace(Change change, List<Change> all) {
    NodeName dead = change.nodeName();
    if (!logbook.retired().contains(change.node())) {
      pass(Duration.ZERO);
      if (!votes(applied.node(dead).orElseThrow()).agreeOn(AFTER, masters)) {
        logbook = logbook.withdraw();
        return false;
      }
      assertThat(machine(dead).fault).isIn(Fault.LOST, Fault.ISOLATED);
      assertThat(machine(dead).since.plus(AFTER)).isBeforeOrEqualTo(now);
      assertThat(machine(dead).hasVolume).isFalse();
      limit(replacements, Duration.ofDays(1), perDay);
      logbook = logbook.retire(dead);
    }
    applied = Change.apply(all.subList(1, all.size()), applied);
    NodeName spare = new NodeName(change.to());
    boolean isMaster = Change.apply(all, applied).node(spare).orElseThrow().isMaster();
    return !isMaster || (changeMember(dead, false) && changeMember(spare, true));
  }

  /** Other faults can happen before each step. */
  private boolean changeMember(NodeName name, boolean joins) {
    pass(Duration.ofSeconds(20));
    if (crashes()) {
      return false;
    }
    if (members.contains(name) == joins) {
      return true;
    }
    Quorum quorum = new Quorum(members.stream().map(this::member).toList());
    if (joins
        ? !members.stream().allMatch(this::serves) || !serves(name)
        : quorum.refusalToRemove(member(name)).isPresent()) {
      logbook = logbook.fail("etcd is not healthy");
      awaitsPerson = true;
      count("failed repairs");
      return false;
    }
    if (joins) {
      members.add(name);
    } else {
      members.remove(name);
    }
    assertThat(hasQuorum()).as("quorum").isTrue();
    assertThat(members.size()).isBetween(masters - 1, masters);
    return true;
  }

  private boolean crashes() {
    boolean crashes = random.nextInt(8) == 0;
    if (crashes) {
      count("crashes");
    }
    return crashes;
  }

  private void limit(List<Instant> starts, Duration period, int most) {
    starts.add(now);
    assertThat(starts.stream().filter(now.minus(period)::isBefore).count())
        .isLessThanOrEqualTo(most);
  }

  private void count(String event) {
    tally.merge(event, 1, Integer::sum);
  }

  private Machine machine(NodeName name) {
    return Objects.requireNonNull(machines.get(name));
  }

  private boolean serves(NodeName name) {
    return machine(name).isOnNetwork()
        && applied
            .machine(name)
            .filter(node -> node.address().equals(machine(name).address))
            .isPresent();
  }

  private boolean hasQuorum() {
    return 2 * members.stream().filter(this::serves).count() > members.size();
  }

  private ClusterApi.Member member(NodeName name) {
    return new ClusterApi.Member(
        name.value(), name.in(applied.domain()), List.of(), false, serves(name), false);
  }

  @Override
  public FindNodes.Presence presence() {
    FindNodes.Presence presence =
        new FindNodes.Presence(new HashMap<>(), new HashSet<>(), Map.of());
    for (NodeSpec node : expected.machines()) {
      if (machine(node.name()).isVisible() && machine(node.name()).address.equals(node.address())) {
        presence.present().put(node.name(), 1);
      } else {
        presence.missing().add(node.name());
      }
    }
    return presence;
  }

  @Override
  public FindNodes.Found search(boolean isUrgent) {
    FindNodes.Found found = new FindNodes.Found(new HashMap<>(), new HashMap<>());
    for (NodeName name :
        isUrgent || random.nextBoolean() ? presence().missing() : Set.<NodeName>of()) {
      if (machine(name).fault == Fault.MOVED_AND_CLONED) {
        found
            .inconclusive()
            .put(name, Problem.error(DiscoveryError.SEARCH_AMBIGUOUS, name.value(), "", ""));
      } else if (machine(name).isVisible()) {
        found.addresses().put(name, machine(name).address);
      }
    }
    return found;
  }

  /** The worst case: the masters never hear from a node that has moved. */
  @Override
  public DeadVotes votes(NodeSpec node) {
    Machine machine = machine(node.name());
    boolean isMinority = machine.fault == Fault.HIDDEN_FROM_A_MINORITY;
    Duration silence =
        Duration.between(
            Collections.max(List.of(apiSince, isMinority ? machine.since : machine.heard)), now);
    return new DeadVotes(
        members.stream()
            .filter(name -> serves(name) && machine(name).isVisible())
            .limit(isMinority ? masters / 2 : masters)
            .map(_ -> silence)
            .toList());
  }

  @Override
  public List<ClusterApi.Member> members() {
    return hasQuorum() ? members.stream().map(this::member).toList() : List.of();
  }

  @Override
  public List<String> localVolumes(NodeSpec node) {
    return machine(node.name()).hasVolume ? List.of("shop/data") : List.of();
  }

  @Override
  public List<NodeName> readySpares() {
    return applied.spares().stream()
        .map(NodeSpec::name)
        .filter(presence().present()::containsKey)
        .toList();
  }

  @Override
  public Optional<String> whyDegraded() {
    return whyIncomplete();
  }

  @Override
  public Optional<String> whyIncomplete() {
    return applied.nodes().stream()
        .filter(node -> !serves(node.name()))
        .map(NodeSpec::label)
        .findFirst();
  }

  @Override
  public KubernetesVersion newestPatch() {
    return applied.kubernetes();
  }
}
