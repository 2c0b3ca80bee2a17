package dev.mainstay.cluster.facts;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The observed state of one host.
 *
 * @param fingerprint the fingerprint of its SSH host key
 * @param bindings the configuration that ties it to names and addresses
 * @param settings the settings that the host's administrator controls
 * @param runtime what runs on it, and its disks
 * @param report the output that these facts were read from, in which other packages find theirs
 */
public record HostFacts(
    NodeName node,
    String fingerprint,
    Machine machine,
    OperatingSystem os,
    Network network,
    Optional<NodeIdentity> identity,
    Stage stage,
    Installed installed,
    Kubernetes kubernetes,
    Traces traces,
    Bindings bindings,
    HostSettings settings,
    NodeRuntime runtime,
    HostReport report) {

  /**
   * The identity and the resources of the machine.
   *
   * @param clockAhead the minimum by which the host's clock is ahead of the control machine's;
   *     negative if it is behind
   */
  public record Machine(
      String architecture,
      String hostname,
      String machineId,
      int cpus,
      long memoryMib,
      long diskFreeMib,
      Duration clockAhead) {}

  /**
   * The capabilities and the state of the operating system.
   *
   * @param cgroup the version of the cgroup hierarchy, 1 or 2
   * @param lacks the programs that Mainstay's scripts need and that are missing on the host
   * @param wantsReboot whether package updates require a reboot
   */
  public record OperatingSystem(
      String init,
      int cgroup,
      Set<String> lacks,
      List<String> swaps,
      boolean capSysResource,
      boolean conntrackWritable,
      boolean wantsReboot) {}

  /**
   * The host's name resolution, ports and latency.
   *
   * @param nameservers the number of its nameservers that pods can reach
   * @param listeners what listens on a TCP port, by port
   * @param hostsFile the content of /etc/hosts, with one character for each byte
   * @param roundTrips the latency to the other masters
   */
  public record Network(
      int nameservers,
      Map<Integer, String> listeners,
      HostsFile hostsFile,
      RoundTrips roundTrips) {}

  /**
   * The files, systemd units and artifacts on the host.
   *
   * @param files the sha256 of the managed files that exist, by path
   * @param modes their modes in octal digits, by path, as far as they are known
   * @param units {@code ACTIVE ENABLED} by unit, as systemd reports them
   * @param unsettled whether files were written whose changes have not taken effect yet
   * @param artifacts the sha256 of the artifacts that are installed and unchanged
   * @param addonImages the references of the images that are pinned for add-ons
   */
  public record Installed(
      Map<String, String> files,
      Map<String, String> modes,
      Map<String, String> units,
      boolean unsettled,
      Set<String> artifacts,
      Set<String> addonImages) {

    /** Whether the host has this content and mode, or lacks an absent file. */
    public boolean matches(HostFile file) {
      return file.isWhatIsThere(files.get(file.path()), modes.get(file.path()));
    }

    public boolean hasFile(String path) {
      return files.containsKey(path);
    }

    public boolean isActive(String unit) {
      return units.getOrDefault(unit, "").startsWith("active ");
    }

    public boolean isEnabled(String unit) {
      return units.getOrDefault(unit, "").endsWith(" enabled");
    }
  }

  /**
   * The state of the Kubernetes components on the host.
   *
   * @param kubelet the kubelet's version; empty if it is not installed
   * @param ready whether the host's own API server is ready to serve
   * @param foreignNode the size and version of the other cluster that the host is a node of, if
   *     there is one
   * @param etcdDataLost whether etcd should run here but its data is missing
   * @param peers the peers that its etcd member cannot reach; empty if it reports none
   * @param upgradesTo the target version of an unfinished upgrade
   */
  public record Kubernetes(
      String kubelet,
      boolean ready,
      String clusterEndpoint,
      Optional<String> foreignNode,
      boolean etcdDataLost,
      Optional<UnreachedPeers> peers,
      Optional<KubernetesVersion> upgradesTo) {}

  /** The paths that a cluster or an unfinished operation has left on the host. */
  public record Traces(Set<String> paths) {
    /** Where a master that is being removed keeps its static pod manifests. */
    public static final String RETIRED = "/var/lib/mainstay/retired";

    static final String UPGRADE = "/var/lib/mainstay/upgrade";
    private static final String DRILL = "/run/mainstay/drill";
    private static final String HOLD = "/var/lib/mainstay/etcd-restore/hold";
    static final String RESTORE = "/var/lib/mainstay/etcd-restore/state";
    public static final String ETCD_DATA = "/var/lib/etcd/member";

    /** Whether an unfinished removal has stopped this master's static pods. */
    public boolean isRetired() {
      return paths.contains(RETIRED);
    }

    /** Whether an upgrade of this node has started and not finished. */
    public boolean isInUpgrade() {
      return paths.contains(UPGRADE);
    }

    /** Whether a restore or recovery of etcd keeps the kubelet from starting. */
    public boolean isHeld() {
      return paths.contains(HOLD);
    }

    /** Whether a restore or recovery of etcd has stopped this master and not finished. */
    public boolean isInRestore() {
      return isHeld() || paths.contains(RESTORE);
    }

    /** Whether this is a node that Mainstay has released. */
    public boolean isReleased() {
      return paths.contains("/etc/mainstay/unmanaged");
    }

    /** Whether a CA rotation has started and not finished. */
    public boolean isInCaRotation() {
      return paths.contains("/var/lib/mainstay/ca-rotation");
    }

    /** Whether a drill has injected a fault here and not reverted it yet. */
    public boolean isInDrill() {
      return paths.contains(DRILL);
    }

    /** The sorted paths that conflict with a new node. etcd's data does no harm on a worker. */
    public List<String> conflictingWith(NodeSpec node) {
      return paths.stream()
          .filter(path -> node.isMaster() || !path.equals(ETCD_DATA))
          .sorted()
          .toList();
    }
  }

  public String architecture() {
    return machine.architecture();
  }

  /** Whether what this finished master's etcd member had is gone, and no restore is why. */
  public boolean hasLostItsMember() {
    return isProvisioned() && kubernetes.etcdDataLost() && !traces.isInRestore();
  }

  /**
   * Whether somebody has removed all that kubeadm wrote on this node, as {@code kubeadm reset}
   * does.
   */
  public boolean wasReset() {
    return isProvisioned()
        && runtime.setup().lostFiles().contains(NodeSetup.KUBELET_CONFIG)
        && bindings.manifests().isEmpty()
        && !traces.paths().contains("/etc/kubernetes/kubelet.conf")
        && !traces.paths().contains("/etc/kubernetes/pki/ca.key")
        && (identity.filter(its -> its.role().equals(Role.WORKER.word())).isPresent()
            || !traces.paths().contains(Traces.ETCD_DATA))
        && !traces.isInRestore();
  }

  /** What to do after {@link #hasLostItsMember}. */
  public static Message madeAnew(NodeName master) {
    return Message.of(
        "If the etcd disk is only unmounted, mount it and restart the kubelet. If the data is lost"
            + " and the other masters have a quorum, run %s. If they have no quorum, run %s. If no"
            + " master has data, restore a backup with %s. The backup's .json metadata file must be"
            + " in the same directory as the backup.",
        mainstay("apply --replace " + master),
        mainstay("etcd recover"),
        mainstay("etcd restore FILE"));
  }

  /** What whoever comes while a drill's fault is there is refused with. */
  public Failure inDrill() {
    return new Failure.Locked(
        HostError.DRILL_IN_PROGRESS,
        node + " still has a fault that a drill injected",
        "A timer reverts the fault within minutes (see `systemctl list-timers"
            + " mainstay-drill-heal.timer` on the host). Wait for that, then run the same command"
            + " again.");
  }

  /** These facts of a host whose node has to be made anew. */
  public HostFacts unfinished() {
    return new HostFacts(
        node,
        fingerprint,
        machine,
        os,
        network,
        identity,
        Stage.STARTED,
        installed,
        kubernetes,
        traces,
        bindings,
        settings,
        runtime,
        report);
  }

  /**
   * A warning for each file that kubelet reads and that somebody else changed on this node, unless
   * {@code spec} says the same by now.
   */
  public List<Problem> changedByHand(ClusterSpec spec) {
    return !isProvisioned() || traces.isInRestore() || traces.isInUpgrade()
        ? List.of()
        : settings.changed().stream()
            .filter(file -> !file.onlySets(spec.settings().flagsOf(file.component())))
            .map(file ->
                Problem.warning(
                    HostError.FILE_EDITED_MANUALLY,
                    node.value(),
                    file.toString(),
                    "If the component fails, undo the edit. If it works, add the change to the"
                        + " cluster file, because the next upgrade overwrites the edited file."))
            .toList();
  }

  /** The components that do not run as their manifests specify, unless a run is changing them. */
  public List<StaticPodState.Stale> staleComponents() {
    return !isProvisioned() || traces.isInRestore() || traces.isInUpgrade()
        ? List.of()
        : runtime.staticPods().stale();
  }

  /** Whether its pods get nameservers that they can reach. */
  public boolean givesNameservers(ClusterSpec spec) {
    return network.nameservers() > 0 || hasOwnResolvConf(spec);
  }

  /** Whether the cluster file names another file for them than the one that was looked at. */
  public boolean hasOwnResolvConf(ClusterSpec spec) {
    return spec.settingsOf(node)
        .nameserverFile()
        .filter(file -> !file.equals(HostSettings.USUAL.resolvConf()))
        .filter(file -> !file.equals(settings.resolvConf()))
        .isPresent();
  }

  /** Whether the host is a node of a cluster: kubeadm has ended well there. */
  public boolean isNode() {
    return stage.compareTo(Stage.JOINED) >= 0;
  }

  /** Whether the host is a node of the cluster that {@code spec} adopts, and is not managed yet. */
  public boolean awaitsAdoption(ClusterSpec spec) {
    return identity.isEmpty()
        && stage == Stage.EMPTY
        && bindings.kubeconfigs().containsKey("kubelet")
        && spec.adopt()
            .filter(ca -> ca.equals(bindings.fingerprints().get("/etc/kubernetes/pki/ca.crt")))
            .isPresent();
  }

  /** Whether the host was set up with another role than that of {@code wanted}. */
  public boolean hasOtherRole(NodeSpec wanted) {
    return identity.filter(its -> !its.role().equals(wanted.role().word())).isPresent();
  }

  public boolean isProvisioned() {
    return stage == Stage.PROVISIONED;
  }

  /**
   * Reads what {@code observe.sh} printed.
   *
   * @param from our own clock when the observation began, milliseconds since the epoch
   * @param to our own clock when it was over
   * @throws IllegalArgumentException if the text is torn
   */
  public static HostFacts parse(
      NodeName node, String fingerprint, String text, long from, long to) {
    return parse(node, fingerprint, text, from, to, new KnownBlocks());
  }

  /** The same for a host that was given the digests of {@code blocks}. */
  public static HostFacts parse(
      NodeName node, String fingerprint, String text, long from, long to, KnownBlocks blocks) {
    return new ReadFacts(HostReport.parse(text)).of(node, fingerprint, from, to, blocks);
  }

  /** Reads what {@code fingerprints.sh} printed: sha256 by file. */
  public static Map<String, String> fingerprints(String text) {
    return HostReport.parse(text).byPath("fingerprint");
  }
}
