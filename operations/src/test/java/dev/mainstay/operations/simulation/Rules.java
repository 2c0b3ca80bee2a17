package dev.mainstay.operations.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.gate.Consent.Level;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.simulation.World.Fault;
import dev.mainstay.operations.simulation.World.Machine;
import dev.mainstay.operations.simulation.World.Workload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Mutable: judges each request by the state of the {@link World} and by what the user has typed and
 * seen. A violation is reported when the command ends, because a step would swallow an exception.
 */
final class Rules {
  private final World world;
  private final List<String> violations = new ArrayList<>();
  private final List<String> shown = new CopyOnWriteArrayList<>();

  /** By node: how many pods of each workload were ready before it was drained. */
  private final Map<String, Map<Workload, Integer>> owed = new HashMap<>();

  /** The nodes that the command has drained. */
  private final Set<String> drained = new LinkedHashSet<>();

  private Command command = Command.of(ClusterText.of(1, 0), Level.NONE);

  /** The rules are those of an apply. */
  boolean areSuspended;

  private List<Machine> readyAtStart = List.of();
  private Set<Machine> markedAtStart = Set.of();

  Rules(World world) {
    this.world = world;
  }

  void begin(Command next) {
    command = next;
    shown.clear();
    drained.clear();
    readyAtStart = world.machines.values().stream().filter(one -> world.isReady(one.node)).toList();
    markedAtStart =
        world.machines.values().stream().filter(Machine::isMarked).collect(Collectors.toSet());
  }

  void show(String text) {
    shown.add(text);
  }

  String shown() {
    return String.join("", shown);
  }

  private void require(boolean holds, String rule, String node) {
    if (!holds && !areSuspended) {
      violations.add(rule + ": " + node);
      // Without a quorum, the command would wait for minutes.
      world.killsAt = _ -> true;
    }
  }

  void afterRequest() {
    require(
        world.members.isEmpty() || world.hasQuorum(),
        "quorum: it is lost",
        world.members.toString());
    // A node that is back in service owes nothing once its workloads have recovered.
    owed.keySet()
        .removeIf(node -> world.isReady(node) && !world.node(node).isCordoned && isPaid(node));
  }

  void beforeDrain(String node) {
    beforeRemoval(node);
    Machine machine = world.machine(node);
    if (!machine.isMarked()) {
      command
          .file()
          .counts()
          .forEach((group, count) ->
              require(
                  world.nodes.keySet().stream()
                          .filter(other -> other.matches(group + "\\d+") && !other.equals(node))
                          .count()
                      >= count,
                  "successor: drained before the new nodes have joined",
                  node));
    }
    for (String earlier : drained) {
      require(
          earlier.equals(node) || isPaid(earlier), "successor: drained after a failed drain", node);
    }
    drained.add(node);
  }

  void beforeEviction(Workload workload, String node) {
    if (!workload.volume.equals(node)) {
      owed.computeIfAbsent(node, _ -> new HashMap<>())
          .merge(workload, workload.pods.size(), Math::max);
    }
  }

  private boolean isPaid(String node) {
    return owed.getOrDefault(node, Map.of()).entrySet().stream()
        .filter(debt -> world.workloads.contains(debt.getKey()))
        .allMatch(debt -> debt.getKey().pods.size() >= debt.getValue());
  }

  /** Before any step that takes a node out of the cluster. */
  void beforeRemoval(String node) {
    require(!isInDoubt(), "doubt: removed while the inventory is uncertain", node);
    Machine machine = world.machines.get(node);
    if (machine == null || command.names(node)) {
      return;
    }
    if (command.level() == Level.REVIEWED) {
      require(shown().contains("the server " + node + "."), "consent: never shown", node);
      return;
    }
    boolean hasSuccessor =
        command.file().isOutdated(machine)
            && world.readyNodes(machine.group()).size() > appliedCount(machine.group());
    require(
        command.level() == Level.YES && (machine.isMarked() || hasSuccessor),
        "consent: neither named nor a confirmed replacement",
        node);
    requireAcceptedLoss(machine);
  }

  private void requireAcceptedLoss(Machine machine) {
    require(
        command.level() == Level.REVIEWED || command.acceptsLossOf(machine),
        "data: nobody has accepted its loss",
        machine.node);
  }

  private int appliedCount(String group) {
    return ClusterApi.recordedIn(world.description)
        .orElseThrow()
        .get(NodeGroups.KEY)
        .groups()
        .stream()
        .filter(one -> one.name().equals(group))
        .mapToInt(NodeGroup::count)
        .sum();
  }

  private boolean isInDoubt() {
    return world.fault == Fault.DOWN
        || (world.fault == Fault.INCOMPLETE_LISTING
            && world.machines.values().stream()
                .anyMatch(one -> !one.isRunning && world.description.contains(one.id + "\\")));
  }

  void beforeReset(Machine machine) {
    beforeRemoval(machine.node);
    requireAcceptedLoss(machine);
    require(isPaid(machine.node), "successor: its pods are not ready elsewhere", machine.node);
    owed.remove(machine.node);
    Set<String> elsewhere =
        world.machines.values().stream()
            .filter(other -> other != machine && world.members.containsKey(other.node))
            .flatMap(other -> other.backups.values().stream())
            .collect(Collectors.toSet());
    require(
        elsewhere.containsAll(machine.backups.values()),
        "data: etcd backups are lost",
        machine.node);
  }

  void beforeDeletion(Machine machine) {
    beforeRemoval(machine.node);
    requireAcceptedLoss(machine);
    require(
        !world.nodes.containsKey(machine.node),
        "consent: deleted while it is a node",
        machine.node);
    machine.data.forEach(
        data -> require(shown().contains(data), "data: never named: " + data, machine.node));
  }

  void end(Checkout.Ending ending) {
    require(
        !ending.code().equals("internal-error") || ending.wasKilled(), "a step has crashed", "");
    for (String node : drained) {
      require(
          ending.wasKilled()
              || !world.isReady(node)
              || world.machine(node).isMarked()
              || !world.node(node).isCordoned,
          "successor: left cordoned",
          node);
    }
    Predicate<Machine> isAdvised = one -> ending.text().contains("--remove " + one.node + " ");
    for (Machine gone : readyAtStart) {
      boolean hasLeft = ending.exit() == 0 && gone.isMarked() && !markedAtStart.contains(gone);
      if (!gone.data.isEmpty() && (hasLeft || isAdvised.test(gone)) && !command.names(gone.node)) {
        readyAtStart.stream()
            .filter(kept -> kept.group().equals(gone.group()) && kept.data.isEmpty())
            .forEach(kept ->
                require(
                    kept.isMarked() || isAdvised.test(kept),
                    "data: an empty node was kept instead",
                    gone.node));
      }
    }
    if (ending.exit() == 0 && !isInDoubt()) {
      requireFile();
    }
    assertThat(violations).as("%s%n%s", command, ending.text()).isEmpty();
  }

  /** A success means that the nodes match the file, and that no confirmed deletion is left. */
  private void requireFile() {
    Map<String, Integer> counts = new HashMap<>(Map.of(command.file().group(), 0));
    for (String node : world.nodes.keySet()) {
      counts.merge(node.replaceAll("\\d", ""), 1, Integer::sum);
      require(
          !command.replaced().isEmpty() || !command.file().isOutdated(world.machine(node)),
          "ending: success with an outdated node",
          node);
    }
    require(
        counts.equals(command.file().counts()),
        "ending: success with other counts",
        counts.toString());
    for (Machine machine : world.machines.values()) {
      require(
          !command.names(machine.node)
              && !(machine.isMarked() && machine.data.isEmpty() && command.level() != Level.NONE),
          "resuming: success with a server that was to be deleted",
          machine.node);
    }
  }
}
