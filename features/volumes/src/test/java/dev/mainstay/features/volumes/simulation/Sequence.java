package dev.mainstay.features.volumes.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import tools.jackson.databind.node.ObjectNode;

/** Mutable: a seeded mix of commands and accidents, after which the cluster must recover. */
final class Sequence {
  private static final List<String> CLAIMS = List.of("one", "two");
  private static final int STEPS = 25;

  private final World world = new World();
  private final long seed;
  private final Random random;
  private final List<String> story = new ArrayList<>();
  private final List<Map<String, Map<String, ObjectNode>>> etcdBackups = new ArrayList<>();

  /** The claims whose commands were disturbed. */
  private final Set<String> disturbed = new HashSet<>();

  private interface Command {
    List<String> run(Commands commands) throws InterruptedException;
  }

  Sequence(long seed, Set<World.Guard> removed) {
    this.seed = seed;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    world.removed.addAll(removed);
  }

  /** The broken rule with the events before it; empty if all rules held. */
  Optional<String> run() throws InterruptedException {
    try {
      world.createClaim("one", "w1", true);
      new Commands(world).apply();
      etcdBackups.add(world.api.backUp());
      for (int i = 0; i < STEPS; i++) {
        step(pick(CLAIMS), pick(World.WORKERS));
        world.tick();
      }
      recover();
      return Optional.empty();
    } catch (AssertionError | Failure broken) {
      return Optional.of(
          "seed %d:%s\n  %s".formatted(seed, broken.getMessage(), String.join("\n  ", story)));
    }
  }

  private <T> T pick(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  private void step(String claim, String node) throws InterruptedException {
    if (!world.api.claims().containsKey(claim) && world.down.isEmpty() && random.nextBoolean()) {
      story.add("create " + claim + " on " + node);
      world.createClaim(claim, node, false);
      return;
    }
    switch (random.nextInt(20)) {
      case 0, 1, 2 ->
          command("move " + claim + " to " + node, claim, commands -> commands.move(claim, node));
      case 3, 4 -> backUp(claim);
      case 5, 6 -> command("restore " + claim, claim, commands -> restore(commands, claim));
      case 7 -> command("undo " + claim, claim, commands -> commands.undo(claim));
      case 8 -> command("discard " + claim, claim, commands -> commands.discard(claim, ""));
      case 9, 10 -> {
        story.add("back up etcd as " + etcdBackups.size());
        etcdBackups.add(world.api.backUp());
      }
      case 11, 12 -> restoreEtcd(random.nextInt(etcdBackups.size()));
      case 13 -> command("apply", "", Commands::apply);
      case 14 -> {
        story.add("delete " + claim);
        world.deleteClaim(claim);
      }
      case 15, 16 -> replaceServer(node);
      case 17 -> disturbBucket(claim);
      case 18 -> loseDisk(node);
      default -> {
        story.add("stop " + node);
        world.stop(node);
      }
    }
    if (!world.down.isEmpty() && random.nextInt(3) != 0) {
      story.add("start " + world.down);
      world.down.clear();
    }
  }

  /** Returns whether it ran to its end with all nodes. */
  private boolean command(String name, String claim, Command command) throws InterruptedException {
    boolean hasFault = random.nextInt(3) == 0;
    boolean isOld = random.nextInt(10) == 0;
    ClusterSpec spec = isOld ? World.WITHOUT_W3 : World.SPEC;
    World.Fault fault = pick(List.of(World.Fault.values()));
    int at = hasFault ? random.nextInt(45) : -1;
    story.add(
        name
            + (hasFault ? ", " + fault + " at " + at : "")
            + (isOld ? ", from an old checkout" : ""));
    world.begin(fault, at);
    boolean isClean = false;
    try {
      command
          .run(new Commands(world, spec, Commands.FAULT_TIMEOUT))
          .forEach(step -> story.add("    " + step));
      isClean = !isOld && world.down.isEmpty();
    } catch (Failure.Usage refused) {
      story.add("    " + refused.what());
      isClean = !isOld && world.down.isEmpty();
    } catch (World.Killed | Failure ended) {
      story.add("    " + ended);
    }
    world.begin(fault, -1);
    if (!isClean) {
      disturbed.addAll(claim.isEmpty() ? CLAIMS : List.of(claim));
    }
    world.tick();
    world.ledger.replaced.removeIf(one ->
        world.containers.containsKey(ClaimName.parse(one).name())
            && world.api.transfers().stream()
                .noneMatch(transfer ->
                    !transfer.hasFinished() && transfer.claims().contains(ClaimName.parse(one))));
    return isClean;
  }

  private List<String> restore(Commands commands, String claim) throws InterruptedException {
    List<String> steps = commands.restore(claim, "", "");
    if (!world.bucket.ofCluster("shop/" + claim, SimulatedBucket.OURS).isEmpty()
        && !disturbed.contains(claim)) {
      world
          .bucket
          .ofCluster("shop/" + claim, "other")
          .forEach(foreign ->
              assertThat(steps)
                  .as("a restore")
                  .noneMatch(step -> step.contains(foreign.id().substring(0, 8))));
    }
    return steps;
  }

  private void backUp(String claim) {
    if (world.containers.containsKey(claim) && world.volume(claim).isPresent()) {
      story.add("back up " + claim);
      new Commands(world).backUp(claim);
    }
  }

  private void disturbBucket(String claim) {
    List<Snapshot> own = world.bucket.ofCluster("shop/" + claim, SimulatedBucket.OURS);
    if (!own.isEmpty() && random.nextBoolean()) {
      story.add("damage a backup of " + claim);
      world.bucket.damage("shop/" + claim, pick(own), random.nextBoolean());
    } else {
      story.add("a second cluster backs up " + claim);
      world
          .volume(claim)
          .ifPresent(volume ->
              IntStream.range(0, 3)
                  .forEach(_ -> world.bucket.add(volume, "other", List.of(-1), world.now++)));
    }
  }

  private void restoreEtcd(int number) throws InterruptedException {
    disturbed.forEach(claim -> world.ledger.ambiguous.add("shop/" + claim));
    // A claim that this backup shows as deleted may start empty.
    etcdBackups.get(number).getOrDefault("persistentvolumes", Map.of()).values().stream()
        .filter(volume -> Fields.text(volume, "/status/phase").equals("Released"))
        .forEach(volume -> world.ledger.forget(new LocalVolume(volume).claim()));
    if (!command(
        "restore etcd " + number, "", commands -> commands.restoreEtcd(etcdBackups.get(number)))) {
      // Nothing is reserved, so a new claim may start empty. Its data must still stay.
      CLAIMS.forEach(claim -> world.ledger.forget("shop/" + claim));
      CLAIMS.forEach(claim -> world.ledger.ambiguous.add("shop/" + claim));
    }
  }

  /** {@code apply --yes} deletes a server unless the gate finds data. It names deleted claims. */
  private void replaceServer(String node) throws InterruptedException {
    if (world.down.contains(node)) {
      return;
    }
    List<Loss> losses = new Commands(world).losses(node);
    story.add("replace " + node + ": " + Loss.join(losses));
    if (losses.stream().noneMatch(Loss::needsConsent)) {
      wipe(node);
      world.ledger.accept(
          claim -> losses.stream().anyMatch(loss -> loss.name().equals(claim)), world::exists);
    }
  }

  private void loseDisk(String node) {
    if (random.nextInt(3) == 0) {
      story.add("the disk of " + node + " dies");
      wipe(node);
      disturbed.addAll(CLAIMS);
      world.ledger.accept(_ -> true, world::exists);
    }
  }

  private void wipe(String node) {
    world.containers.values().removeIf(container -> container.node().equals(node));
    world.disks.put(node, new SimulatedDisk(() -> world.now));
  }

  /** With all nodes back, each claim has a running pod or a problem that names it. */
  private void recover() throws InterruptedException {
    story.add("recover");
    world.down.clear();
    world.tick();
    Commands commands = new Commands(world, World.SPEC, Duration.ofSeconds(20));
    commands.apply().forEach(step -> story.add("    " + step));
    assertThat(commands.apply()).as("a second apply").isEmpty();
    List<Problem> problems = commands.status();
    world
        .api
        .claims()
        .forEach((name, claim) -> {
          Optional<Integer> newest = world.ledger.newest(Fields.text(claim, "/metadata/uid"));
          if (!world.containers.containsKey(name)) {
            assertThat(problems)
                .as("the status of %s, whose pod waits", name)
                .anyMatch(problem -> problem.where().contains("shop/" + name));
            assertThat(
                    newest.filter(_ ->
                        !disturbed.contains(name)
                            && !world.ledger.replaced.contains("shop/" + name)))
                .as("the data of %s, whose pod waits", name)
                .isEmpty();
          }
        });
  }
}
