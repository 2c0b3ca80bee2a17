package dev.mainstay.cluster.nodes.upgrade;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.cluster.facts.KubeletSettings;
import dev.mainstay.cluster.failover.FencingGuard;
import dev.mainstay.cluster.kubeadm.ApiServerSettings;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.lock.Relock;
import dev.mainstay.cluster.nodes.OtherMasters;
import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.cluster.nodes.drain.DrainNode.Work;
import dev.mainstay.cluster.nodes.settings.PlanSettings;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.ScriptError;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Mutable: upgrades, reboots and reconfigures running nodes. After one node fails, no other node is
 * started.
 */
final class UpgradeSteps {
  private static final String FOLDER = "/var/lib/mainstay/upgrade";
  private static final Duration UPGRADING = Duration.ofMinutes(25);
  private static final Duration CONFIGURING = Duration.ofMinutes(13);
  private static final Duration REBOOTING = Duration.ofMinutes(15);
  private static final Duration SHORT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** The failures after which nothing of ours is running on the host. */
  private static final Set<ErrorCode> FINISHED =
      Set.of(
          ScriptError.OS_UPDATE_FAILED,
          ScriptError.HOST_OUT_OF_SPACE,
          ScriptError.PACKAGE_MANAGER_BUSY);

  private final ControlPlane controlPlane;
  private final ClusterSpec spec;
  private final KubeadmConfig.HostTraits traits;
  private final boolean keepsKubeProxy;
  private final RemoteScripts remote;
  private final OtherMasters others;
  private final DrainNode drainNode;
  private final Relock lock;
  private final VerifyCluster health;
  private final AtomicReference<Optional<String>> failed = new AtomicReference<>(Optional.empty());

  UpgradeSteps(StepContext context, DrainNode drainNode) {
    this.controlPlane = context.controlPlane();
    this.spec = context.spec();
    this.traits = context.traits();
    this.keepsKubeProxy = PlanSettings.changesKubeProxy(context.spec(), context.facts());
    this.remote = context.remote();
    this.others = new OtherMasters(context.spec(), context.facts(), context.remote());
    this.drainNode = drainNode;
    this.lock = context.lock();
    this.health = context.verification();
  }

  /** Carries {@code upgrade} out; false where its effect held already. */
  boolean run(UpgradeAction upgrade, Progress progress) throws InterruptedException {
    Optional<String> before = failed.get();
    if (before.isPresent()) {
      throw new Failure.Failed(
          UpgradeError.EARLIER_NODE_FAILED,
          "this step was not started because the step on %s failed".formatted(before.get()),
          "Repair that node, then run the same command again.");
    }
    try {
      switch (upgrade) {
        case UpgradeAction.PrepareMaster(NodeSpec node, List<Artifact> binaries) ->
            feed(node, "preparing the upgrade", "nodes/upgrade/prepare", binaries);
        case UpgradeAction.UpgradeMaster master -> upgradeMaster(master, progress);
        case UpgradeAction.UpgradeWorker worker -> upgradeWorker(worker, progress);
        case UpgradeAction.ConfigureKubelet(NodeSpec node) -> configureKubelet(node);
        case UpgradeAction.Reboot reboot -> reboot(reboot, progress);
        case UpgradeAction.UpdateOs update -> {
          return updateOs(update, progress);
        }
      }
      return true;
    } catch (Failure failure) {
      failed.set(Optional.of(upgrade.node().name().value()));
      throw failure;
    }
  }

  private void upgradeMaster(UpgradeAction.UpgradeMaster upgrade, Progress progress)
      throws InterruptedException {
    NodeSpec node = upgrade.node();
    whileEmpty(
        upgrade,
        progress,
        () -> {
          awaitOtherMasters(node, progress);
          progress.at("restarting with Kubernetes " + spec.kubernetes());
          feed(node, "upgrading the master", "nodes/upgrade/master", upgrade.binaries());
        });
  }

  /** Runs one of the two scripts that take all that a master is upgraded with. */
  private void feed(NodeSpec node, String what, String script, List<Artifact> binaries)
      throws InterruptedException {
    remote.feed(
        node,
        what,
        script,
        Secret.of(
            new HostFile(
                        FOLDER + "/pods.yaml",
                        "600",
                        KubeadmConfig.staticPods(spec, node, FOLDER + "/patches"))
                    .line()
                + kubeProxySettings(node)
                + files()
                + configuration(node, FOLDER + "/patches")),
        arguments(node, binaries),
        UPGRADING);
  }

  /** An empty file where the cluster file sets nothing that a new version could refuse. */
  private String kubeProxySettings(NodeSpec node) {
    String settings =
        spec.settings().kubeProxy().isEmpty() ? "" : KubeadmConfig.ofKubeProxy(spec, node, traits);
    return new HostFile(FOLDER + "/kube-proxy.yaml", "600", settings).line();
  }

  /** What the apiserver reads, as it is to lie there with the new version. */
  private String files() {
    StringBuilder lines = new StringBuilder();
    for (HostFile file : ApiServerSettings.files(spec)) {
      String name = file.path().substring(file.path().lastIndexOf('/') + 1);
      lines.append(new HostFile(FOLDER + "/files/" + name, "600", file.content()).line());
    }
    return lines.toString();
  }

  private String configuration(NodeSpec node, String patches) {
    return new HostFile(
                FOLDER + "/upgrade.yaml",
                "600",
                KubeadmConfig.upgrade(spec, patches, keepsKubeProxy))
            .line()
        + kubeletSettings(node, FOLDER + "/settings/");
  }

  /** What {@code make_kubelet_config} and {@code remember_kubelet_settings} read. */
  private String kubeletSettings(NodeSpec node, String folder) {
    return new HostFile(folder + "kubeadm.yaml", "600", KubeadmConfig.ofKubelet(spec, node, traits))
            .line()
        + new HostFile(
                folder + "settings.yaml", "600", KubeletSettings.file(spec, node.name()).content())
            .line();
  }

  private List<String> arguments(NodeSpec node, List<Artifact> binaries) {
    List<String> arguments =
        new ArrayList<>(List.of(spec.kubernetes().tag(), spec.kubernetesName(node).value()));
    for (Artifact binary : binaries) {
      arguments.add(binary.sha256());
      arguments.add(binary.destination());
    }
    return arguments;
  }

  private void upgradeWorker(UpgradeAction.UpgradeWorker upgrade, Progress progress)
      throws InterruptedException {
    NodeSpec node = upgrade.node();
    whileEmpty(
        upgrade,
        progress,
        () -> {
          progress.at("restarting with Kubernetes " + spec.kubernetes());
          remote.feed(
              node,
              "upgrading the worker",
              "nodes/upgrade/worker",
              Secret.of(configuration(node, KubeadmConfig.PATCHES)),
              arguments(node, upgrade.binaries()),
              UPGRADING);
        });
  }

  /** Does {@code work} while the node is drained; without a drain if the action has no patience. */
  private void whileEmpty(UpgradeAction action, Progress progress, Work work)
      throws InterruptedException {
    if (action.patience().isEmpty()) {
      work.run();
    } else {
      drainNode.whileDrained(action.node(), action.patience().get(), progress, work);
    }
  }

  private void configureKubelet(NodeSpec node) throws InterruptedException {
    remote.feed(
        node,
        "configuring the kubelet",
        "nodes/upgrade/configure-kubelet",
        Secret.of(kubeletSettings(node, "")),
        List.of(),
        CONFIGURING);
  }

  private void reboot(UpgradeAction.Reboot reboot, Progress progress) throws InterruptedException {
    NodeSpec node = reboot.node();
    // The script waits too, but only briefly, because the node is drained by then.
    if (!new OsPackages(remote, node).awaitIdle(progress)) {
      throw new Failure.Failed(
          UpgradeError.DPKG_INTERRUPTED,
          node.label(),
          "the host was not rebooted, because dpkg has left packages half-installed",
          Message.of(
              "Run `dpkg --configure -a` on the host, or run %s.",
              mainstay("apply --update-os " + node.name())));
    }
    whileEmpty(
        reboot,
        progress,
        () -> {
          awaitOtherMasters(node, progress);
          unfenced(node, CONFIGURING.plus(REBOOTING), () -> restart(node, progress));
        });
  }

  private void awaitOtherMasters(NodeSpec node, Progress progress) throws InterruptedException {
    if (node.isMaster()) {
      progress.at("waiting for the other masters to be healthy");
      others.await(node, true);
    }
  }

  private boolean updateOs(UpgradeAction.UpdateOs update, Progress progress)
      throws InterruptedException {
    NodeSpec node = update.node();
    OsPackages packages = new OsPackages(remote, node);
    packages.awaitIdle(progress);
    if (!packages.needMaintenance(progress)) {
      return false;
    }
    health.await(progress);
    whileEmpty(
        update,
        progress,
        () -> {
          awaitOtherMasters(node, progress);
          // An update may restart the network.
          unfenced(
              node,
              OsPackages.INSTALLING.plus(REBOOTING),
              () -> {
                if (packages.install(progress)) {
                  // The installation may have taken long enough for another master to fail.
                  awaitOtherMasters(node, progress);
                  restart(node, progress);
                }
              });
        });
    health.await(progress);
    return true;
  }

  /** Keeps the masters from fencing the node during {@code work}, for at most {@code timeout}. */
  private void unfenced(NodeSpec node, Duration timeout, Work work) throws InterruptedException {
    if (!spec.get(FailoverKeys.FAILOVER).isFast()) {
      work.run();
      return;
    }
    FencingGuard fencing =
        new FencingGuard(remote, controlPlane.readyMaster(), spec.kubernetesName(node));
    fencing.forbid(timeout);
    try {
      work.run();
    } catch (Failure failure) {
      // After any other failure, the package manager or the reboot may still be running.
      if (FINISHED.contains(failure.code())) {
        fencing.restore();
      }
      throw failure;
    }
    fencing.restore();
  }

  private void restart(NodeSpec node, Progress progress) throws InterruptedException {
    remote.run(node, "rebooting", "nodes/upgrade/reboot", List.of(node.role().word()), CONFIGURING);
    Wait.Timer.SYSTEM.sleep(PAUSE);
    // A stop does not end this wait: the node must be uncordoned, and a master must be locked
    // again.
    Wait.upTo(REBOOTING)
        .every(PAUSE)
        .reporting(progress::at)
        .until(() -> checkRebooted(node))
        .orThrow(why ->
            new Failure.Failed(
                UpgradeError.REBOOT_TIMED_OUT,
                "%s (%s): the node has not come back %d minutes after the reboot: %s"
                    .formatted(node.name(), node.address(), REBOOTING.toMinutes(), why),
                "Check the console of the host, then run the same command again."));
  }

  private Wait.Result<Boolean> checkRebooted(NodeSpec node) throws InterruptedException {
    try {
      if (node.isMaster()) {
        lock.renew(node);
      }
      Output output =
          remote.look(
              node, "nodes/upgrade/rebooted", List.of(spec.kubernetesName(node).value()), SHORT);
      if (output.isSuccess()) {
        return Wait.done();
      }
      if (RemoteScripts.reports(output, ScriptError.PACKAGE_MANAGER_BUSY)) {
        throw RemoteScripts.failure(node, "rebooting", output);
      }
      return Wait.pending(output.tail(1));
    } catch (Failure.Unreachable down) {
      return Wait.pending("the host is down");
    }
  }
}
