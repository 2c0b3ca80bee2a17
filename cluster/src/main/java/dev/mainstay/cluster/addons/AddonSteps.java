package dev.mainstay.cluster.addons;

import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.observe.ClusterApi.Stored;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.ControlPlane;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.stored.StoredSettings;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Changes the pod network, DNS and stored configuration through any ready master. */
public final class AddonSteps {
  private static final Duration SHORT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final ClusterSpec spec;
  private final KubeadmConfig.HostTraits traits;
  private final RemoteScripts remote;
  private final ControlPlane controlPlane;

  public AddonSteps(
      ClusterSpec spec,
      KubeadmConfig.HostTraits traits,
      RemoteScripts remote,
      ControlPlane controlPlane) {
    this.spec = spec;
    this.traits = traits;
    this.remote = remote;
    this.controlPlane = controlPlane;
  }

  /** Carries {@code action} out; false where its effect held already. */
  public boolean run(Action.OfAddons action, Progress progress) throws InterruptedException {
    return switch ((AddonAction) action) {
      case AddonAction.ApplyNetwork(List<String> manifests) ->
          apply(manifests, "applying the pod network manifests");
      case AddonAction.StopForwardingDns() -> configureDns("addons/dns-without-forwarding");
      case AddonAction.ForwardDns() -> configureDns("addons/dns-with-forwarding");
      case AddonAction.ConfigureDns(DnsChange change, boolean awaitsPods) ->
          configureDns(change, awaitsPods);
      case AddonAction.SpreadDns(Duration timeout) -> spreadDns(timeout, progress);
      case AddonAction.AwaitCloudController(List<NodeSpec> nodes) ->
          new AwaitCloudController(spec, remote, controlPlane).await(nodes, progress);
      case AddonAction.MarkNodes(List<String> changes) -> markNodes(changes);
      case AddonAction.UploadConfig(AddonAction.Settings settings, List<String> addons) ->
          configure(
              "storing the cluster's settings",
              "addons/upload-config",
              Stream.concat(
                      Stream.of(settings.word(), stored().controlPlane(), stored().kubelet()),
                      addons.stream())
                  .toList(),
              master -> KubeadmConfig.ofAll(spec, master, traits));
      case AddonAction.ConfigureKubeProxy() ->
          configure(
              "configuring kube-proxy",
              "addons/configure-kube-proxy",
              List.of(stored().kubeProxy()),
              master -> KubeadmConfig.ofKubeProxy(spec, master, traits));
      case AddonAction.Describe(String manifest) ->
          apply(List.of(manifest), "storing the cluster configuration");
    };
  }

  private Stored stored() {
    return StoredSettings.of(spec);
  }

  private boolean apply(List<String> manifests, String doing) throws InterruptedException {
    NodeSpec master = controlPlane.readyMaster();
    for (String manifest : manifests) {
      remote.feed(master, doing, "addons/apply-manifest", Secret.of(manifest), List.of(), SHORT);
    }
    return true;
  }

  private boolean markNodes(List<String> changes) throws InterruptedException {
    remote.run(
        controlPlane.readyMaster(),
        "labeling nodes",
        "addons/mark-nodes",
        changes,
        Stdin.EMPTY,
        SHORT);
    return true;
  }

  /** Runs a script that gives kubeadm the configuration which {@code config} has for its host. */
  private boolean configure(
      String doing, String script, List<String> arguments, Function<NodeSpec, String> config)
      throws InterruptedException {
    NodeSpec master = controlPlane.readyMaster();
    remote.feed(master, doing, script, Secret.of(config.apply(master)), arguments, SHORT);
    return true;
  }

  private boolean configureDns(String script) throws InterruptedException {
    remote.run(
        controlPlane.readyMaster(), "configuring CoreDNS", script, List.of(), Stdin.EMPTY, SHORT);
    return true;
  }

  /**
   * Reads the Corefile only now, because earlier steps of the run may have created or changed it.
   */
  private boolean configureDns(DnsChange change, boolean awaitsPods) throws InterruptedException {
    NodeSpec master = controlPlane.readyMaster();
    String corefile = "";
    if (change.changesForwarding()) {
      String current =
          remote.run(
              master, "reading the Corefile", "addons/dns-corefile", List.of(), Stdin.EMPTY, SHORT);
      corefile =
          Corefile.withForwarding(current, change.wanted().forward(), change.before().forward())
              .orElseThrow(() ->
                  new Failure.Failed(
                      AddonError.COREFILE_UNSUPPORTED,
                      "dns.forward cannot be applied, because the Corefile has no server block for"
                          + " the root zone",
                      "Run `kubectl -n kube-system edit configmap coredns` and restore the block"
                          + " `.:53 { ... }`, with one directive on each line."));
    }
    remote.feed(
        master,
        "configuring CoreDNS",
        "addons/dns-configure",
        Secret.of(corefile),
        List.of(change.patch(), awaitsPods ? "120" : "0"),
        SHORT.multipliedBy(2));
    return true;
  }

  /** Where no other node takes one, they stay: that is no reason to fail. */
  private boolean spreadDns(Duration timeout, Progress progress) throws InterruptedException {
    NodeSpec master = controlPlane.readyMaster();
    Output could =
        remote.until(
            master, "addons/dns-could-move", timeout, PAUSE, not -> progress.at(not.tail(1)));
    return could.isSuccess()
        && !remote
            .run(
                master,
                "spreading the CoreDNS pods across nodes",
                "addons/dns-spread",
                List.of(),
                Stdin.EMPTY,
                SHORT)
            .isBlank();
  }
}
