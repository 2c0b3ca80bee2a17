package dev.mainstay.features.volumes.simulation;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.engine.Step;
import dev.mainstay.features.volumes.VolumeAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.features.volumes.data.FindVolumeData;
import dev.mainstay.features.volumes.move.PlanMoves;
import dev.mainstay.features.volumes.repair.PlanRepairs;
import dev.mainstay.features.volumes.repair.Repair;
import dev.mainstay.features.volumes.restore.PlanRestores;
import dev.mainstay.features.volumes.restore.RestoreRequest;
import dev.mainstay.features.volumes.status.DiskHealth;
import dev.mainstay.features.volumes.status.VolumeHealth;
import dev.mainstay.features.volumes.transfer.ChooseCopy;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs the real plans of the commands in a {@link World}.
 *
 * @param timeout the limit of each wait for pods
 */
record Commands(World world, ClusterSpec spec, Duration timeout) {
  /** A run without a fault must not time out, even on a busy machine. */
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** A run with a fault may wait for a stopped node, and may fail at any point. */
  static final Duration FAULT_TIMEOUT = Duration.ofMillis(400);

  private record Tools() implements AddonSupply {
    @Override
    public Path rsync(Architecture architecture) {
      return Path.of("/dev/null");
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

  Commands(World world) {
    this(world, World.SPEC, TIMEOUT);
  }

  static ClaimName claim(String name) {
    return new ClaimName("shop", name);
  }

  VolumeContext context() {
    return world.context(spec);
  }

  Inventory inventory() throws InterruptedException {
    return Inventory.query(context());
  }

  /** Returns the descriptions of the steps. */
  List<String> run(VolumePlan plan) throws InterruptedException {
    for (Step<Action> step : plan.plan().steps()) {
      ((VolumeAction) step.action()).run(context(), _ -> {});
    }
    return plan.plan().steps().stream().map(Step::what).toList();
  }

  List<String> move(String name, String node) throws InterruptedException {
    VolumeContext context = context();
    return run(
        new PlanMoves(context, context.volumes(), new Tools(), timeout)
            .toNode(claim(name), context.require(node)));
  }

  VolumePlan planRestore(RestoreRequest request) throws InterruptedException {
    return new PlanRestores(context(), request, timeout).plan();
  }

  List<String> restore(String name, String backup, String copy) throws InterruptedException {
    world.ledger.replaced.add("shop/" + name);
    return run(
        planRestore(new RestoreRequest(List.of(claim(name)), backup, "", Optional.empty(), copy)));
  }

  List<String> undo(String name) throws InterruptedException {
    world.ledger.replaced.add("shop/" + name);
    return run(new ChooseCopy(context(), timeout).undo(claim(name)));
  }

  List<String> discard(String name, String copy) throws InterruptedException {
    world.discarded.add("shop/" + name);
    try {
      return run(new ChooseCopy(context(), timeout).discard(claim(name), copy));
    } finally {
      world.discarded.clear();
    }
  }

  /** The part of an apply that repairs volumes. */
  VolumePlan planApply() throws InterruptedException {
    return VolumePlan.of(
        "volumes/repair",
        "",
        new PlanRepairs(context(), inventory(), timeout)
            .forApply(_ -> false, Set.of()).stream().map(Repair::part).toList());
  }

  List<String> apply() throws InterruptedException {
    return run(planApply());
  }

  List<String> restoreEtcd(Map<String, Map<String, ObjectNode>> backup)
      throws InterruptedException {
    world.api.restore(backup);
    world.tick();
    return world.has(World.Guard.FOLLOWING)
        ? run(new PlanRepairs(context(), inventory(), timeout).afterRestore())
        : List.of();
  }

  Snapshot backUp(String name) {
    LocalVolume volume = world.volume(name).orElseThrow();
    return world.bucket.add(
        volume,
        SimulatedBucket.OURS,
        Optional.ofNullable(world.containers.get(name)).orElseThrow().directory().writes,
        world.now++);
  }

  /** What the gate finds on a node. */
  List<Loss> losses(String node) throws InterruptedException {
    return new FindVolumeData(context()).on(new KubernetesName(World.nodeName(node)));
  }

  List<Problem> status() throws InterruptedException {
    Inventory inventory = inventory();
    return Stream.concat(
            new DiskHealth(context(), inventory).problems().stream(),
            new VolumeHealth(context()).problems(inventory.volumes()).stream())
        .toList();
  }
}
