package dev.mainstay.cluster.nodes.lifecycle;

import static java.util.stream.Collectors.joining;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.tools.ControllerProgram;
import dev.mainstay.cluster.etcd.bucket.BucketAccess;
import dev.mainstay.cluster.etcd.bucket.PlanBackups;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.hosts.delivery.AddonArtifacts;
import dev.mainstay.cluster.hosts.delivery.DeliveryAction;
import dev.mainstay.cluster.hosts.files.ConfigureHost;
import dev.mainstay.cluster.hosts.files.HostDrift;
import dev.mainstay.cluster.hosts.files.HostFiles;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.AddonWork;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.plan.BundleImages;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.plan.WorkerTurns;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Disruption;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Mutable: plans the preparation of new hosts and the repair of existing ones, in this order:
 * artifacts, files and units, images.
 */
public final class PlanHosts {
  public static final String DELIVER = "hosts/deliver";
  public static final String CONFIGURE = "hosts/configure";
  public static final String IMAGES = DeliveryAction.IMAGES;

  /** Connects a prepared host to the encrypted pod network, before its node joins. */
  public static final String TUNNEL = "hosts/wireguard";

  /** Has the steps of the three phases above for the nodes that change their role. */
  public static final String CHANGE_ROLE = "nodes/change-role";

  /**
   * Masters receive this much for add-ons in parallel. More could slow down etcd on all of them.
   */
  private static final long PARALLEL_BYTES = 256_000_000;

  /** More hosts could leave a streamed image too little of the link to meet its deadline. */
  private static final int MOST_STREAMING_HOSTS = 10;

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Bundle bundle;
  private final String clusterId;
  private final NodeFiles features;
  private final PlanDraft draft;
  private final List<NodeSpec> joining;
  private final Set<NodeName> upgraded;
  private final HostsBlock block;
  private final int generation;
  private final int lackingHosts;
  private final Map<String, NodeSpec> relayed;
  private final WorkerTurns workers;
  private final WorkerTurns replacing;
  private final PlanBackups backups;
  private final AddonArtifacts addons;
  private final boolean unpinsImages;
  private Set<String> disturbed = Set.of();

  /** What keeps the disk of the master in use before this one busy. */
  private Set<String> busy = Set.of();

  /**
   * Plans nothing yet.
   *
   * @param joining the masters that join, in their order
   * @param upgraded the nodes that get another version: their binaries wait until it is their turn
   */
  PlanHosts(PlanInput input, PlanDraft draft, List<NodeSpec> joining, Set<NodeName> upgraded) {
    // Releases that the plan does not change may need older images.
    this.unpinsImages = AddonWork.of(input).isComplete();
    this.spec = input.spec();
    this.facts = input.facts();
    this.bundle = input.bundle();
    this.clusterId = input.clusterId();
    this.features = input.files();
    this.draft = draft;
    this.joining = List.copyOf(joining);
    this.upgraded = Set.copyOf(upgraded);
    this.block = facts.hostsBlock(spec);
    this.addons = new AddonArtifacts(spec, facts, bundle);
    this.generation = nextGeneration();
    this.lackingHosts = lackingHosts();
    this.relayed = relayed();
    this.backups = new PlanBackups(spec.etcdBackup(), bundle, input.find(BucketAccess.class));
    this.workers = new WorkerTurns(spec, facts, _ -> false);
    this.replacing = new WorkerTurns(spec, facts, _ -> false);
  }

  /** Hosts that a run has missed get the generation that it gave to the others. */
  private int nextGeneration() {
    List<HostsFile> files =
        facts.hosts().values().stream().map(host -> host.network().hostsFile()).toList();
    int newest = files.stream().mapToInt(HostsFile::generation).max().orElse(0);
    boolean isCurrent =
        newest > 0
            && files.stream()
                .filter(file -> file.generation() == newest)
                .allMatch(file -> file.isCurrent(block));
    return isCurrent ? newest : newest + 1;
  }

  /**
   * Plans what {@code node}'s host lacks; nothing where it was not observed.
   *
   * @param phase the one in which its files are written
   * @param start the steps that all its steps wait for
   * @param after the steps that its files wait for
   */
  public void prepare(NodeSpec node, String phase, Set<String> start, Set<String> after) {
    facts.host(node.name()).ifPresent(host -> prepare(node, host, phase, start, after));
  }

  private void prepare(
      NodeSpec node, HostFacts host, String phase, Set<String> start, Set<String> after) {
    boolean fresh =
        host.stage() == Stage.EMPTY
            && (host.installed().artifacts().isEmpty()
                || (!facts.clusterExists() && host.identity().isEmpty())
                || host.installed().hasFile(HostPaths.SPARE));
    List<Artifact> lacking = lacking(node, host);
    Set<String> before = new HashSet<>(start);
    // etcd waits for its disk: never on all masters at once
    boolean writes =
        !notArrived(host, lacking).isEmpty()
            || lacking.stream().anyMatch(artifact -> artifact.kind() != Kind.BINARY)
            || !upgraded.contains(node.name());
    boolean isSmall =
        !lacking.isEmpty()
            && areAddons(host, lacking)
            && lacking.stream().mapToLong(Artifact::size).sum() <= PARALLEL_BYTES;
    // A controller that does not start must stop the run before it has reached a majority.
    boolean inTurn =
        node.isMaster()
            && host.isNode()
            && writes
            && (!isSmall || replacesController(host, lacking));
    if (!lacking.isEmpty()) {
      Set<String> waits = new HashSet<>(inTurn ? busy : turn(node, host, lacking));
      waits.addAll(start);
      before = Set.of(deliver(node, host, lacking, fresh, waits));
    }
    List<Artifact> images =
        lacking.stream().filter(artifact -> artifact.kind() == Kind.IMAGE).toList();
    // containerd's new configuration may name an image that is among them
    boolean imagesFirst =
        !images.isEmpty() && host.isNode() && host.installed().isActive("containerd");
    if (imagesFirst) {
      before = Set.of(importImages(DELIVER, node, images, before));
    }
    if (inTurn && !before.isEmpty()) {
      busy = Set.copyOf(before);
    }
    Set<String> first = new HashSet<>(before);
    first.addAll(after);
    Optional<String> configured = configure(node, host, fresh, phase, first);
    if (!images.isEmpty() && !imagesFirst) {
      Set<String> ready = new HashSet<>(configured.map(Set::of).orElse(before));
      ready.addAll(firstMaster(IMAGES));
      importImages(facts.changesRole(node) ? CHANGE_ROLE : IMAGES, node, images, ready);
    }
    addons
        .unpin(node, host, configured.map(Set::of).orElse(before))
        .filter(_ -> unpinsImages)
        .ifPresent(step -> draft.add(IMAGES, step));
    if (node.isMaster()) {
      backups
          .step(node, host, configured.map(Set::of).orElse(first))
          .ifPresent(step -> draft.add(phase, step));
    }
  }

  /**
   * What the delivery to any host but a master in use waits for. A worker whose programs are
   * replaced at once has a turn: what does not start on one would start nowhere.
   */
  private Set<String> turn(NodeSpec node, HostFacts host, List<Artifact> lacking) {
    if (!host.isNode()
        || !host.installed().isActive("containerd")
        || upgraded.contains(node.name())
        || areAddons(host, lacking)
        || lacking.stream().noneMatch(artifact -> artifact.kind() == Kind.BINARY)) {
      return served(node);
    }
    Set<String> before = replacing.before();
    replacing.add(PlanDraft.id(DELIVER, node));
    return before;
  }

  private List<Artifact> lacking(NodeSpec node, HostFacts host) {
    return Stream.concat(
            bundle.on(host.architecture()).artifactsFor(node.role()).stream(),
            addons.neededBy(node, host).stream())
        .filter(artifact -> !host.installed().artifacts().contains(artifact.sha256()))
        .toList();
  }

  /** Whether all of {@code artifacts} belong to add-ons. Installing those restarts no pod. */
  private boolean areAddons(HostFacts host, List<Artifact> artifacts) {
    return bundle.on(host.architecture()).addonArtifacts().containsAll(artifacts);
  }

  private int lackingHosts() {
    return Math.toIntExact(
        spec.nodes().stream()
            .filter(node -> facts.hostMatches(node, host -> !lacking(node, host).isEmpty()))
            .count());
  }

  /** What hosts still keep for others, if it came compressed and so over a slow line. */
  private Map<String, NodeSpec> relayed() {
    Map<String, NodeSpec> holders = new HashMap<>();
    for (NodeSpec node : spec.nodes()) {
      List<Map.Entry<String, String>> kept =
          facts.host(node.name()).stream()
              .flatMap(host -> host.installed().files().entrySet().stream())
              .filter(file -> file.getKey().startsWith(HostPaths.SHARED + "/"))
              .toList();
      if (kept.stream().anyMatch(file -> file.getKey().endsWith(".gz"))) {
        kept.forEach(file -> holders.putIfAbsent(file.getValue(), node));
      }
    }
    return Map.copyOf(holders);
  }

  private String deliver(
      NodeSpec node, HostFacts host, List<Artifact> lacking, boolean fresh, Set<String> after) {
    boolean upgrades = upgraded.contains(node.name());
    boolean keepsRunning = upgrades || areAddons(host, lacking);
    // An upgrade that stops before its first node leaves a newer kubeadm, which no service runs.
    boolean restartsNothing =
        areAddons(
            host, lacking.stream().filter(artifact -> !artifact.name().equals("kubeadm")).toList());
    return draft.add(
        facts.changesRole(node) ? CHANGE_ROLE : DELIVER,
        Steps.onNode(
            DELIVER,
            node,
            StepReason.ARTIFACTS_MISSING,
            transfer(host, lacking)
                + (upgrades ? "" : " and install them")
                + (replacesController(host, lacking) ? "; restart the node controller" : ""),
            fresh || upgrades || restartsNothing ? Disruption.NONE : Disruption.NODE,
            after,
            new DeliveryAction.Deliver(
                node,
                lacking,
                keepsRunning,
                lackingHosts,
                relayed,
                !host.isNode() && lackingHosts <= MOST_STREAMING_HOSTS)));
  }

  private static boolean replacesController(HostFacts host, List<Artifact> lacking) {
    return host.installed().isActive(HostService.NODE_FAILOVER.unit())
        && lacking.stream().anyMatch(ControllerProgram::needs);
  }

  private static List<Artifact> notArrived(HostFacts host, List<Artifact> lacking) {
    return lacking.stream()
        .filter(
            artifact -> !host.installed().hasFile(HostPaths.ARTIFACTS + "/" + artifact.sha256()))
        .toList();
  }

  /** How {@code lacking} get to {@code host}, where an earlier run may have left some. */
  private String transfer(HostFacts host, List<Artifact> lacking) {
    List<Artifact> missing = notArrived(host, lacking);
    if (missing.isEmpty()) {
      return "verify %d artifacts that are already on the host".formatted(lacking.size());
    }
    String amount =
        "%d artifact%s (%d MB)"
            .formatted(
                missing.size(),
                missing.size() == 1 ? "" : "s",
                Math.ceilDiv(missing.stream().mapToLong(Artifact::size).sum(), 1_000_000));
    if (downloadsFromUpstream()) {
      return "download " + amount + " from upstream where possible";
    }
    return spec.delivery().mirrorInUse().isPresent()
        ? "download " + amount + " from the mirror"
        : "send " + amount;
  }

  private boolean downloadsFromUpstream() {
    return spec.delivery().mode() == DeliverySpec.Mode.UPSTREAM
        && bundle.manifest().source() == Source.FETCH;
  }

  private String importImages(
      String phase, NodeSpec node, List<Artifact> images, Set<String> after) {
    return draft.add(
        phase,
        Steps.onNode(
            IMAGES,
            node,
            StepReason.ARTIFACTS_MISSING,
            "import %d images".formatted(images.size()),
            Disruption.NONE,
            after,
            new DeliveryAction.ImportImages(node, images)));
  }

  /**
   * What a delivery waits for, so that who is needed first does not share the line with those who
   * are not: a new cluster needs its first master first; masters that join a cluster do so one at a
   * time, and the artifacts of one come while the one before it joins.
   */
  private Set<String> served(NodeSpec node) {
    if (!facts.clusterExists()) {
      return downloadsFromUpstream() ? Set.of() : firstMaster(DELIVER);
    }
    return joining.subList(0, Math.max(0, joining.indexOf(node))).reversed().stream()
        .map(before -> PlanDraft.id(DELIVER, before))
        .filter(draft::has)
        .findFirst()
        .map(Set::of)
        .orElse(Set.of());
  }

  /** A new cluster needs its first master first, so that one has the link to itself. */
  private Set<String> firstMaster(String phase) {
    String id = PlanDraft.id(phase, facts.founder(spec));
    return !facts.clusterExists() && draft.has(id) ? Set.of(id) : Set.of();
  }

  private Optional<String> configure(
      NodeSpec node, HostFacts host, boolean fresh, String phase, Set<String> first) {
    HostDrift drift =
        HostDrift.of(
            spec,
            node,
            host,
            HostFiles.of(
                spec,
                node,
                host,
                clusterId,
                Optional.of(BundleImages.require(bundle, "pause")),
                mode(node, host),
                features),
            block,
            generation);
    if (drift.isEmpty()) {
      return Optional.empty();
    }
    Set<String> after = new HashSet<>(first);
    if (host.isNode() && host.installed().isActive("containerd") && drift.changesNode()) {
      // what does not start here would start nowhere. Who is down already waits for nobody, and
      // nobody for him
      after.addAll(disturbed);
      if (node.isMaster()) {
        disturbed = Set.of(PlanDraft.id(CONFIGURE, node));
      } else if (drift.hosts().isEmpty() && drift.proxyFile().isEmpty()) {
        // what else leads it to masters that moved must not wait for a worker that fails
        after.addAll(workers.before());
        workers.add(PlanDraft.id(CONFIGURE, node));
      }
    }
    return Optional.of(
        draft.add(
            phase,
            Steps.onNode(
                CONFIGURE,
                node,
                fresh ? StepReason.HOST_NOT_PREPARED : StepReason.HOST_DIFFERS,
                fresh
                    ? "update /etc/hosts, write %s files and units, and start containerd and the local proxy"
                        .formatted(drift.files().size())
                    : drift.describe(host),
                fresh || !drift.disturbsNode() ? Disruption.NONE : Disruption.NODE,
                after,
                new ConfigureHost(
                    node, drift, HostFile.hosts(host.network().hostsFile().text()).sha256()))));
  }

  private ProxyConfig.Mode mode(NodeSpec node, HostFacts host) {
    if (!node.isMaster()) {
      return ProxyConfig.Mode.OTHERS;
    }
    if (host.isProvisioned()) {
      return ProxyConfig.Mode.SELF;
    }
    return node.equals(facts.founder(spec)) ? ProxyConfig.Mode.BOOTSTRAP : ProxyConfig.Mode.OTHERS;
  }
}
