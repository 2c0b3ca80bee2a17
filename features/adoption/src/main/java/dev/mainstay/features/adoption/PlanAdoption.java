package dev.mainstay.features.adoption;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.cluster.certificates.CertificateAction;
import dev.mainstay.cluster.certificates.CertificateAction.RenewCertificates;
import dev.mainstay.cluster.certificates.CertificateAction.RenewCertificates.Afterwards;
import dev.mainstay.cluster.certificates.CertificateAction.RenewCertificates.Share;
import dev.mainstay.cluster.certificates.KubeletCertificate;
import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.hosts.delivery.DeliveryAction;
import dev.mainstay.cluster.hosts.files.ConfigureHost;
import dev.mainstay.cluster.hosts.files.HostDrift;
import dev.mainstay.cluster.hosts.files.HostFiles;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.BundleImages;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.WorkerTurns;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Mutable: plans the first part of an adoption, which restarts neither etcd nor an API server. A
 * pure function of the observed facts.
 *
 * <pre>
 * 1. Copy the original files, and save a verified etcd snapshot.
 * 2. Node by node: switch to Mainstay's containerd and kubelet, and start the local proxy.
 * 3. Add the endpoint's name to the API server certificates.
 * 4. Point kube-proxy and kubeadm's ConfigMaps to the endpoint.
 * 5. Node by node: point the kubeconfigs to it, and mark the node as managed.
 * </pre>
 *
 * <p>Until step 5, a node counts as its owner's, so an interrupted adoption is planned again.
 * Ordinary plans then join new nodes and restart the static pods. If certificates have expired, a
 * separate plan renews them first, because nothing can be verified without them.
 */
public final class PlanAdoption {
  private static final String BACKUP = "adopt/backup";
  private static final String HOSTS = "adopt/hosts";
  private static final String CERTIFICATES = "adopt/certificates";
  private static final String ENDPOINT = "adopt/endpoint";
  private static final String NODES = "adopt/nodes";

  /** The paths of its phases. */
  public static final Set<String> PHASES = Set.of(BACKUP, HOSTS, CERTIFICATES, ENDPOINT, NODES);

  /** No service runs these programs, so installing them disturbs nothing. */
  private static final Set<String> CLIENTS =
      Set.of("kubeadm", "kubectl", "crictl", "etcdctl", "etcdutl");

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Bundle bundle;
  private final NodeFiles features;
  private final AdoptionGuard.Inspection inspection;
  private final ClusterSpec running;
  private final List<NodeSpec> pending;
  private final HostsBlock block;
  private final String clusterId;
  private final PlanDraft draft = new PlanDraft();

  public PlanAdoption(
      ClusterSpec spec,
      ClusterFacts facts,
      Bundle bundle,
      NodeFiles features,
      AdoptionGuard.Inspection inspection) {
    this.spec = spec;
    this.facts = facts;
    this.bundle = bundle;
    this.features = features;
    this.inspection = inspection;
    this.running = spec.withNodes(runningNodes(spec, facts));
    this.pending = running.nodes().stream().filter(node -> !facts.isNode(node)).toList();
    this.block = facts.hostsBlock(spec);
    this.clusterId =
        facts
            .clusterId()
            .or(inspection::formerId)
            .orElseGet(() -> ClusterIds.ofAdopted(spec.adopt().orElseThrow()));
  }

  /** The nodes of the file that are in the cluster, whether or not they are adopted yet. */
  static List<NodeSpec> runningNodes(ClusterSpec spec, ClusterFacts facts) {
    return spec.nodes().stream()
        .filter(node -> facts.hostMatches(node, host -> host.isNode() || host.awaitsAdoption(spec)))
        .toList();
  }

  public Plan<Action> plan() {
    draft.show(BACKUP, "back up the cluster");
    draft.show(HOSTS, "take over the hosts, in turn");
    draft.show(CERTIFICATES, "issue certificates with the cluster's own CAs");
    draft.show(ENDPOINT, "change the cluster's endpoint");
    draft.show(NODES, "connect the nodes through their local proxies");
    pending.forEach(this::backUp);
    NodeSpec first = running.masters().getFirst();
    if (!inspection.expiredMasters().isEmpty() || !inspection.expiredKubelets().isEmpty()) {
      renewExpired(first);
      return draft.plan();
    }
    new Chain(BACKUP, first, draft.ids())
        .add(
            "snapshot",
            "save a verified etcd snapshot in /var/lib/mainstay/backup",
            Disruption.NONE,
            new Action.SnapshotEtcd(first, "before-adoption"));
    inTurn(HOSTS, pending, this::takeOver);
    // a node is marked as managed only after these two phases
    if (!facts.clusterExists()) {
      inTurn(
          CERTIFICATES,
          running.masters(),
          chain ->
              chain.add(
                  "names",
                  "add %s to the API server certificate".formatted(spec.domain().endpointName()),
                  Disruption.NONE,
                  new RenewCertificates(
                      chain.node, List.of(), true, Share.SOME, List.of(), Afterwards.SERVES)));
      new Chain(ENDPOINT, first, draft.ids())
          .add(
              "configmaps",
              "set the endpoint https://%s in kubeadm's ConfigMaps%s"
                  .formatted(
                      spec.endpoint(),
                      spec.network().hasKubeProxy() ? ", and restart kube-proxy with it" : ""),
              Disruption.NONE,
              new AdoptAction.SetEndpoint(
                  first, new ClusterDescription(running, List.of()).manifest(clusterId)));
    }
    inTurn(
        NODES,
        pending,
        chain ->
            chain.add(
                "finish",
                chain.node.isMaster()
                    ? "register the etcd member by name; restart the kubelet, the controller"
                        + " manager and the scheduler with this master's own API server"
                    : "restart the kubelet with the new endpoint",
                Disruption.NODE,
                new AdoptAction.Finish(chain.node)));
    return draft.plan();
  }

  private void backUp(NodeSpec node) {
    Chain chain = new Chain(BACKUP, node, Set.of());
    List<String> paths = files(node).stream().map(HostFile::path).toList();
    chain.add(
        "files",
        "copy the original files to /var/lib/mainstay/backup/before-adoption",
        Disruption.NONE,
        chain.script("copying the original files", "adoption/back-up", paths));
    deliver(
        chain, missing(node, PlanAdoption::isTool), "install command-line tools", Disruption.NONE);
  }

  /** A master's static pods restart only if its kubelet runs, so kubelets come first. */
  private void renewExpired(NodeSpec signer) {
    Set<String> backedUp = draft.ids();
    for (NodeSpec node : running.nodes()) {
      Chain chain = new Chain(CERTIFICATES, node, backedUp);
      if (inspection.expiredKubelets().contains(node.name())) {
        chain.add(
            "kubelet",
            "renew the kubelet's expired certificate",
            Disruption.NODE,
            new CertificateAction.RenewKubelet(
                node, Optional.of(signer), List.of(KubeletCertificate.CLIENT)));
      }
      if (inspection.expiredMasters().contains(node.name())) {
        chain.add(
            "renew",
            "renew the control plane's certificates, because some have expired",
            Disruption.NODE,
            new RenewCertificates(
                node, List.of(), false, Share.ALL, List.of(), Afterwards.WAITS_FOR_QUORUM));
      }
    }
    inTurn(
        CERTIFICATES,
        running.masters(),
        chain ->
            chain.add(
                "api",
                "wait until the API server is ready",
                Disruption.NONE,
                chain.script("waiting for the API server", "adoption/await-api", List.of())));
  }

  private void takeOver(Chain chain) {
    NodeSpec node = chain.node;
    HostFacts host = host(node);
    List<HostFile> dropIns = inspection.dropIns().getOrDefault(node.name(), List.of());
    if (!dropIns.isEmpty()) {
      chain.add(
          "settings",
          dropIns.stream()
              .map(HostFile::path)
              .collect(Collectors.joining(", ", "keep the custom settings in ", "")),
          Disruption.NONE,
          new AdoptAction.KeepSettings(node, dropIns));
    }
    List<String> present = inspection.images().getOrDefault(node.name(), List.of());
    List<Artifact> kept =
        missing(
            node,
            artifact -> artifact.kind() == Kind.IMAGE && present.contains(artifact.reference()));
    List<Artifact> sent = missing(node, artifact -> !isTool(artifact) && !kept.contains(artifact));
    if (!kept.isEmpty()) {
      chain.add(
          "pin",
          "keep the Kubernetes images that the node already has",
          Disruption.NONE,
          new AdoptAction.KeepImages(node, kept));
    }
    deliver(
        chain, sent, "install containerd, runc, the kubelet and the CNI plugins", Disruption.NODE);
    HostsFile hosts = host.network().hostsFile();
    chain.add(
        "configure",
        "update /etc/hosts, start the local proxy, and restart containerd and the kubelet with"
            + " Mainstay's units; pods keep running",
        Disruption.NODE,
        new ConfigureHost(
            node,
            HostDrift.of(running, node, host, files(node), block, hosts.generation() + 1),
            HostFile.hosts(hosts.text()).sha256()));
    List<Artifact> images =
        sent.stream().filter(artifact -> artifact.kind() == Kind.IMAGE).toList();
    if (!images.isEmpty()) {
      chain.add(
          "images",
          "import %d images".formatted(images.size()),
          Disruption.NONE,
          new DeliveryAction.ImportImages(node, images));
    }
    chain.add(
        "verify",
        "verify containerd, the kubelet and the local proxy",
        Disruption.NONE,
        chain.script(
            "verifying the node", "adoption/check-host", List.of("https://" + spec.endpoint())));
  }

  private void deliver(Chain chain, List<Artifact> artifacts, String what, Disruption disruption) {
    if (!artifacts.isEmpty()) {
      chain.add(
          "deliver",
          what,
          disruption,
          new DeliveryAction.Deliver(chain.node, artifacts, false, 1, Map.of(), false));
    }
  }

  private static boolean isTool(Artifact artifact) {
    return artifact.kind() == Kind.ARCHIVE || CLIENTS.contains(artifact.name());
  }

  private List<Artifact> missing(NodeSpec node, Predicate<Artifact> filter) {
    HostFacts host = host(node);
    return bundle.on(host.architecture()).artifactsFor(node.role()).stream()
        .filter(filter)
        .filter(artifact -> !host.installed().artifacts().contains(artifact.sha256()))
        .toList();
  }

  /** The proxies forward only to the masters that exist. */
  private List<HostFile> files(NodeSpec node) {
    return HostFiles.of(
        running,
        node,
        host(node),
        clusterId,
        Optional.of(BundleImages.require(bundle, "pause")),
        node.isMaster() ? ProxyConfig.Mode.SELF : ProxyConfig.Mode.OTHERS,
        features);
  }

  private HostFacts host(NodeSpec node) {
    return facts.host(node.name()).orElseThrow();
  }

  /**
   * Adds steps after all earlier ones: for one master at a time, and then for the workers in a
   * window.
   */
  private void inTurn(String phase, List<NodeSpec> nodes, Consumer<Chain> steps) {
    Set<String> previous = draft.ids();
    WorkerTurns turns = new WorkerTurns(running, facts, _ -> true);
    for (NodeSpec node : nodes) {
      Chain chain = new Chain(phase, node, turns.before().isEmpty() ? previous : turns.before());
      steps.accept(chain);
      if (node.isMaster()) {
        previous = chain.last;
      } else {
        chain.last.forEach(turns::add);
      }
    }
  }

  /** Mutable: the steps of one node in one phase. Each waits for the one before it. */
  private final class Chain {
    private final String phase;
    private final NodeSpec node;
    private Set<String> last;

    Chain(String phase, NodeSpec node, Set<String> after) {
      this.phase = phase;
      this.node = node;
      this.last = after;
    }

    void add(String name, String what, Disruption disruption, Action action) {
      String id = PlanDraft.id(phase, node) + "/" + name;
      draft.add(
          phase,
          new Step<>(
              id,
              node.name().value(),
              StepReason.NODE_NOT_ADOPTED,
              what,
              disruption,
              last,
              action));
      last = Set.of(id);
    }

    Action script(String doing, String script, List<String> arguments) {
      return new NodeScript(node, doing, script, arguments, AdoptAction.DEADLINE);
    }
  }
}
