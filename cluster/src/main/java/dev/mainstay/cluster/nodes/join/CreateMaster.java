package dev.mainstay.cluster.nodes.join;

import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.facts.KubeletSettings;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Secret;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** Initializes the first master, and finishes provisioning every master after kubeadm has run. */
record CreateMaster(
    ClusterSpec spec,
    KubeadmConfig.HostTraits traits,
    RemoteScripts remote,
    ControlPlane controlPlane) {
  private static final Duration KUBEADM = Duration.ofMinutes(20);
  private static final Duration FINISHING = Duration.ofMinutes(15);

  void initialise(NodeSpec node, Optional<Rebuild> rebuild) throws InterruptedException {
    StringBuilder files =
        new StringBuilder(
            new HostFile(
                    "/etc/mainstay/kubeadm/init.yaml",
                    "600",
                    KubeadmConfig.init(spec, node, rebuild.map(Rebuild::traits).orElse(traits)))
                .line());
    List<String> arguments =
        new ArrayList<>(List.of(KubeletSettings.file(spec, node.name()).content()));
    if (rebuild.isPresent()) {
      ClusterBackup backup = rebuild.get().backup();
      String id = ClusterBackup.REBUILD + UUID.randomUUID();
      backup.sendTo(node, id, spec, remote);
      files.append(new String(backup.keys().reveal(), StandardCharsets.US_ASCII));
      arguments.add(id);
      arguments.add(spec.kubernetesName(node).value());
      arguments.add(
          spec.get(NodeGroups.KEY).groups().stream()
              .map(group -> group.nodeNamePattern() + spec.nodeNames().suffix(spec.domain()))
              .collect(Collectors.joining("|")));
      arguments.add(
          spec.nodes().stream()
              .filter(other -> NodeGroups.isInGroup(spec, other.name()))
              .map(other -> spec.kubernetesName(other).value())
              .collect(Collectors.joining("\n")));
      arguments.addAll(rebuild.get().gone());
    } else {
      arguments.add("-");
    }
    remote.feed(
        node,
        "running kubeadm init",
        "nodes/join/init",
        Secret.of(files.toString()),
        arguments,
        KUBEADM);
  }

  /**
   * Names the etcd member, points the kubeconfigs to the master's own apiserver, waits for its
   * /readyz, and only then lets its proxy lead to itself.
   */
  void finish(NodeSpec node, ProxyTimeouts timeouts) throws InterruptedException {
    remote.run(
        node,
        "configuring the master to use its name instead of its IP address",
        "nodes/join/normalise-master",
        List.of(spec.kubernetesName(node).value(), "https://" + spec.endpoint()),
        FINISHING);
    remote.feed(
        node,
        "pointing the local proxy to the master's own API server",
        "nodes/join/serve",
        Secret.of(ProxyConfig.render(spec, node, ProxyConfig.Mode.SELF, timeouts).content()),
        List.of(node.address().value()),
        FINISHING);
    controlPlane.hasFinished(node);
  }

  /**
   * The first master of a new cluster is the bottleneck until the second one has joined, so its
   * node controller starts only then.
   */
  void startFirstController(NodeSpec finished, ClusterFacts facts) throws InterruptedException {
    NodeSpec first = facts.founder(spec);
    NodeSpec second =
        facts.reachable(spec.masters()).stream()
            .filter(master -> !master.equals(first))
            .findFirst()
            .orElse(first);
    if (!facts.clusterExists()
        // An adoption installs the controller in its second plan.
        && !facts.anyHost(host -> host.awaitsAdoption(spec))
        && spec.get(FailoverKeys.FAILOVER).isFast()
        && finished.equals(second)) {
      remote.run(first, "starting the node controller", "failover/start", List.of(), FINISHING);
    }
  }
}
