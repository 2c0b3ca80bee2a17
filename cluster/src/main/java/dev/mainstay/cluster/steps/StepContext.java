package dev.mainstay.cluster.steps;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.gate.AnnouncedLosses;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.lock.Relock;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the steps of one plan, and gives them access to the hosts.
 *
 * @param lock the cluster lock, which a master loses when it reboots
 * @param state what the steps of a feature share during this run
 */
public record StepContext(
    ClusterSpec spec,
    ClusterFacts facts,
    Bundle bundle,
    RemoteScripts remote,
    ControlPlane controlPlane,
    Observe observe,
    Relock lock,
    ConcurrentMap<Class<?>, Object> state)
    implements StepRunner<Action> {
  /** The deadline of a script that only calls the API. */
  public static final Duration API_DEADLINE = Duration.ofMinutes(2);

  /** The deadline of a short script that may first wait for its host's step lock. */
  public static final Duration HOST_DEADLINE = Duration.ofMinutes(12);

  /** {@code timeout} is the longest wait for a ready master. */
  public StepContext(
      ClusterSpec spec,
      ClusterFacts facts,
      Bundle bundle,
      RemoteScripts remote,
      Observe observe,
      Relock lock,
      Duration timeout) {
    this(
        spec,
        facts,
        bundle,
        remote,
        new ControlPlane(spec, facts, remote, timeout),
        observe,
        lock,
        new ConcurrentHashMap<>());
  }

  @Override
  public boolean run(Step<Action> step, Progress progress) throws InterruptedException {
    CommonSteps common = new CommonSteps(spec, remote, observe.clock());
    return switch (step.action()) {
      case RunnableAction action -> action.run(this, progress);
      case Action.RegisterNode(NodeSpec node) -> common.register(node);
      case Action.SnapshotEtcd(NodeSpec node, String occasion) -> common.snapshot(node, occasion);
      case Action.Verify() -> verification().await(progress);
      default -> throw new IllegalArgumentException("an apply cannot run " + step.action());
    };
  }

  public VerifyCluster verification() {
    return new VerifyCluster(spec, facts, remote, controlPlane, observe);
  }

  /** The API of a ready master. {@code doing} describes the step in the message of a failure. */
  public KubeClient api(String doing) throws InterruptedException {
    return KubeClient.doing(doing, remote, controlPlane.readyMaster());
  }

  /** The one instance of {@code type} in this run. */
  public <T> T shared(Class<T> type, Supplier<T> create) {
    return type.cast(state.computeIfAbsent(type, _ -> create.get()));
  }

  /** The losses that the gate has allowed for this plan. */
  public AnnouncedLosses announced() {
    return shared(AnnouncedLosses.class, () -> AnnouncedLosses.NONE);
  }

  public KubeadmConfig.HostTraits traits() {
    return KubeadmConfig.HostTraits.of(facts);
  }

  /** Runs a script without input on a ready master. */
  public void runOnMaster(String doing, String script, List<String> arguments, Duration deadline)
      throws InterruptedException {
    remote.run(controlPlane.readyMaster(), doing, script, arguments, deadline);
  }

  /**
   * Runs a script on a ready master, with the input that {@code input} renders for that master.
   * Returns its output.
   */
  public String feedMaster(
      String doing, String script, Function<NodeSpec, String> input, List<String> arguments)
      throws InterruptedException {
    NodeSpec master = controlPlane.readyMaster();
    return remote.feed(
        master, doing, script, Secret.of(input.apply(master)), arguments, API_DEADLINE);
  }

  /** Runs a script without input on a host, within {@link #HOST_DEADLINE}. Returns its output. */
  public String runOn(NodeSpec node, String doing, String script, List<String> arguments)
      throws InterruptedException {
    return remote.run(node, doing, script, arguments, HOST_DEADLINE);
  }

  /** Runs a script with input on a host, within {@link #HOST_DEADLINE}. */
  public void feed(NodeSpec node, String doing, String script, Secret input, List<String> arguments)
      throws InterruptedException {
    remote.feed(node, doing, script, input, arguments, HOST_DEADLINE);
  }
}
