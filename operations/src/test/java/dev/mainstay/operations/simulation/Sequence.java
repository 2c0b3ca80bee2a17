package dev.mainstay.operations.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.gate.Consent.Level;
import dev.mainstay.operations.simulation.Checkout.Ending;
import dev.mainstay.operations.simulation.World.Fault;
import dev.mainstay.operations.simulation.World.Machine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Mutable: a random history of one cluster. In the end, the faults stop and the file is reached.
 */
final class Sequence {
  private static final int EDITS = 4;
  private static final Pattern ADVICE = Pattern.compile("--(remove|replace) (\\w+)");
  private static final Pattern LOSS = Pattern.compile("--accept-loss ([\\w/:]+)");

  /** Consecutive seeds take turns, so that a few of them include each edit. */
  private enum Edit {
    TYPE,
    COUNT,
    GROUP,
    MASTERS,
    TYPE_WITH_DATA,
    COUNT_WITH_PODS,
    IMAGE,
    /** A checkout that nobody has updated. */
    STALE,
    NONE
  }

  private final long seed;
  private final Random random;
  private final Installation cluster;
  private final World world;
  private final List<ClusterText> files = new ArrayList<>();
  private final List<Checkout> checkouts = new ArrayList<>();

  /** What has happened, for the message of a failure. */
  final List<String> story = new ArrayList<>();

  Sequence(long seed, Path directory) throws IOException, InterruptedException {
    this.seed = seed;
    random = new Random(new SplittableRandom(seed).nextLong());
    cluster = Installation.of(directory, ClusterText.of(any(1, 1, 3), 2));
    world = cluster.world();
    files.add(cluster.file());
    checkouts.add(cluster.checkout());
    world.deploy("web", 2, _ -> true);
    world.deploy("broken", 1, _ -> false);
  }

  void run() throws IOException, InterruptedException {
    for (int edit = 0; edit < EDITS; edit++) {
      Edit next = Edit.values()[(int) ((seed * EDITS + edit) * 4 % Edit.values().length)];
      disturb(next);
      Ending ending = attempt(command(next));
      if (random.nextInt(3) > 0) {
        followAdvice(ending, files.getLast(), any(Level.NONE, Level.YES));
      }
    }
    converge();
  }

  @SafeVarargs
  private <T> T any(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void disturb(Edit edit) {
    if (edit == Edit.TYPE_WITH_DATA || random.nextBoolean()) {
      calmDown();
    }
    cluster.backUp();
    List<String> workers =
        world.nodes.keySet().stream()
            .filter(node -> world.isReady(node) && !node.startsWith("m"))
            .toList();
    if (workers.isEmpty()) {
      return;
    }
    String anyWorker = anyOf(workers);
    // Without its data, the newest node would leave first.
    String node = edit == Edit.COUNT ? workers.getLast() : anyWorker;
    String name = "app" + story.size();
    String event =
        switch (edit) {
          case TYPE, GROUP -> any("pinned", "pinned", "budget", "volume");
          case TYPE_WITH_DATA, COUNT -> any("volume", "volume", "disk");
          case COUNT_WITH_PODS -> any("pinned", "volume", "off");
          case MASTERS, IMAGE, STALE, NONE -> any("off", "lost", "disk");
        };
    story.add(event + " " + node);
    switch (event) {
      case "volume" -> world.addVolume(name, node);
      case "disk" -> world.machine(node).data.add("the added disk " + name);
      case "pinned" -> world.deploy(name, 1, machine -> machine.node.equals(node));
      case "budget" -> world.deploy(name, 2, _ -> true).hasStrictBudget = true;
      case "off" -> world.machine(node).isRunning = false;
      default -> world.machines.remove(canLoseMaster() ? anyOf(world.readyNodes("m")) : node);
    }
    world.schedule();
  }

  private boolean canLoseMaster() {
    return world.members.size() >= 3
        && world.members.keySet().stream()
            .allMatch(node -> world.isReady(node) && !world.machine(node).isMarked())
        && world.machines.values().stream().filter(Machine::isMaster).count()
            == world.members.size()
        && files.getLast().masters() == world.members.size();
  }

  private static boolean blocksDrains(World.Workload workload) {
    return workload.volume.isEmpty() && workload.name.startsWith("app");
  }

  private void calmDown() {
    world.workloads.removeIf(Sequence::blocksDrains);
    world.machines.values().forEach(machine -> machine.isRunning = true);
  }

  private Command command(Edit edit) {
    ClusterText file = files.getLast();
    ClusterText edited =
        switch (edit) {
          case TYPE, TYPE_WITH_DATA ->
              file.withType(file.type().equals("small") ? "large" : "small");
          case COUNT, COUNT_WITH_PODS ->
              file.withWorkers(file.group(), file.workers() > 1 ? file.workers() - 1 : 3);
          case GROUP -> file.withWorkers(file.group().equals("w") ? "app" : "w", 2);
          case MASTERS -> file.withMasters(4 - file.masters(), file.masterImage());
          case IMAGE ->
              file.withMasters(file.masters(), file.masterImage().equals("old") ? "new" : "old");
          case STALE -> anyOf(files);
          case NONE -> file;
        };
    files.add(edited);
    Command command =
        Command.of(
            edited,
            switch (edit) {
              case TYPE_WITH_DATA -> Level.YES;
              case TYPE -> any(Level.NONE, Level.YES);
              default -> any(Level.values());
            });
    List<String> workers = world.readyNodes(edited.group());
    return edited.equals(file) && !workers.isEmpty() ? command.replacing(anyOf(workers)) : command;
  }

  /** Runs the command under a fault. After a kill, the user usually repeats it. */
  private Ending attempt(Command command) throws IOException, InterruptedException {
    if (checkouts.size() < 3 && random.nextInt(3) == 0) {
      checkouts.add(cluster.newCheckout());
    }
    world.fault = random.nextInt(3) == 0 ? any(Fault.values()) : Fault.NONE;
    if (world.machines.values().stream().anyMatch(machine -> !machine.isRunning)
        && random.nextBoolean()) {
      world.fault = Fault.INCOMPLETE_LISTING;
    }
    world.quota = world.machines.size() + random.nextInt(2);
    if (random.nextInt(3) > 0) {
      killAtRandom();
    }
    Ending ending = run(command);
    if (ending.wasKilled() && random.nextInt(4) > 0) {
      boolean hasStarted = ending.text().contains("servers/") && command.level() == Level.YES;
      ending = run(command);
      assertThat(hasStarted && ending.code().equals("removal-not-confirmed"))
          .as("resuming: the same command is now refused%n%s", ending.text())
          .isFalse();
    }
    return ending;
  }

  /**
   * Most requests only read, so most kills aim at a removal. Each kind ends at its first chance.
   */
  private void killAtRandom() {
    int first = world.requests;
    int limit = random.nextInt(any(250, 2500, 2500));
    String before =
        any(
            "delete",
            "delete",
            "steps/delete-nodes",
            "nodes/remove/reset",
            "nodes/remove/remove-members",
            "label");

    List<World.Workload> running =
        world.workloads.stream().filter(one -> blocksDrains(one) && !one.pods.isEmpty()).toList();
    world.killsAt =
        request ->
            world.requests - first > limit
                || request.equals(before)
                || running.stream().anyMatch(one -> one.pods.isEmpty());
  }

  private Ending run(Command command) throws InterruptedException {
    Checkout checkout = anyOf(checkouts);
    String master = world.readyNodes("m").getFirst();
    boolean isDamaged = world.fault == Fault.SOLD_OUT || world.fault == Fault.QUOTA;
    if (isDamaged) {
      cluster.damage(master);
    }
    story.add(
        "%s in checkout %d with %s".formatted(command, checkouts.indexOf(checkout), world.fault));
    Ending ending = checkout.run(command);
    story.add("  -> %d %s %s".formatted(ending.exit(), ending.code(), world.machines.keySet()));
    assertThat(ending.wasKilled() || isExplained(ending, command))
        .as("ending: a failure without a cause%n%s", ending.text())
        .isTrue();
    if (isDamaged
        && ending.code().equals("server-sold-out")
        && !ending.wasKilled()
        && world.isReady(master)) {
      assertThat(cluster.isRepaired(master)).as("doubt: a repair did not run").isTrue();
    }
    return ending;
  }

  private boolean isExplained(Ending ending, Command command) {
    boolean isAnyDown = !world.nodes.keySet().stream().allMatch(world::isRunning);
    return switch (ending.code()) {
      case "" -> ending.exit() == 0 || isAnyDown;
      case "removal-not-confirmed" -> command.level() != Level.REVIEWED;
      case "loss-not-accepted" ->
          command.level() != Level.REVIEWED
              && !world.machines.values().stream().allMatch(command::acceptsLossOf);
      case "server-in-use" ->
          isAnyDown || world.machines.values().stream().anyMatch(one -> !one.data.isEmpty());
      case "evicted-pods-not-ready" ->
          isAnyDown || world.workloads.stream().anyMatch(Sequence::blocksDrains);
      case "drain-incomplete" -> world.workloads.stream().anyMatch(one -> one.hasStrictBudget);
      case "servers-unknown" ->
          world.fault == Fault.DOWN || world.fault == Fault.INCOMPLETE_LISTING;
      case "server-sold-out" -> world.fault == Fault.SOLD_OUT;
      case "provider-refused" -> world.fault == Fault.QUOTA;
      default -> false;
    };
  }

  private Ending followAdvice(Ending ending, ClusterText file, Level level)
      throws IOException, InterruptedException {
    String advice = ending.text().lines().reduce("", (_, last) -> last);
    List<MatchResult> options = ADVICE.matcher(advice).results().toList();
    if (ending.exit() == 6 && advice.contains("apply --yes")) {
      return attempt(Command.of(file, Level.YES));
    }
    if (ending.exit() != 6 || options.isEmpty()) {
      return ending;
    }
    String[] nodes = options.stream().map(option -> option.group(2)).toArray(String[]::new);
    Command command =
        Command.of(file, level)
            .accepting(
                LOSS.matcher(advice).results().map(loss -> loss.group(1)).toArray(String[]::new));
    command =
        options.getFirst().group(1).equals("remove")
            ? command.removing(nodes)
            : command.replacing(nodes);
    return level == Level.REVIEWED ? run(command) : attempt(command);
  }

  private void converge() throws IOException, InterruptedException {
    calmDown();
    world.schedule();
    world.fault = Fault.NONE;
    Command command = Command.of(files.getLast(), Level.REVIEWED);
    Ending ending = followAdvice(run(command), command.file(), Level.REVIEWED);
    assertThat(ending.exit()).as("the file is not reached%n%s", ending.text()).isZero();
    assertThat(world.machines.keySet()).isEqualTo(world.nodes.keySet());
    assertThat(world.members.keySet()).containsExactlyElementsOf(world.readyNodes("m"));
    assertThat(cluster.newCheckout().apply(command).plan().plan().steps()).isEmpty();
  }
}
