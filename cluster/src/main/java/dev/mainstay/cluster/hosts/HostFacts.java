package dev.mainstay.cluster.hosts;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The observed state of one host.
 *
 * @param fingerprint the fingerprint of its SSH host key
 * @param bindings the configuration that ties it to names and addresses
 * @param settings the settings that the host's administrator controls
 * @param runtime what runs on it, and its disks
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
    NodeRuntime runtime) {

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
    /** Without images of add-ons. */
    public Installed(
        Map<String, String> files,
        Map<String, String> modes,
        Map<String, String> units,
        boolean unsettled,
        Set<String> artifacts) {
      this(files, modes, units, unsettled, artifacts, Set.of());
    }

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

    private static final String UPGRADE = "/var/lib/mainstay/upgrade";
    private static final String DRILL = "/run/mainstay/drill";
    private static final String HOLD = "/var/lib/mainstay/etcd-restore/hold";
    private static final String RESTORE = "/var/lib/mainstay/etcd-restore/state";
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
        runtime);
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
    Map<String, List<String>> all = KeyedLines.parse(text);
    if (!all.containsKey("end")) {
      throw new IllegalArgumentException("the output of the inspection script is truncated");
    }
    Map<Integer, String> listeners = new TreeMap<>();
    for (String listener : list(all, "listens")) {
      listeners.put(Integer.parseInt(before(listener)), after(listener));
    }

    String stage = decoded(all, "stage").replace("\0", "").strip();
    Bindings bindings = bindings(all);
    return new HostFacts(
        node,
        fingerprint,
        new Machine(
            one(all, "architecture"),
            one(all, "hostname"),
            one(all, "machine-id"),
            Integer.parseInt(one(all, "cpus")),
            Long.parseLong(one(all, "memory-mib")),
            Long.parseLong(one(all, "disk-free-mib")),
            ahead(Long.parseLong(one(all, "clock")), from, to)),
        new OperatingSystem(
            one(all, "init"),
            Integer.parseInt(one(all, "cgroup")),
            Set.copyOf(list(all, "lacks")),
            List.copyOf(list(all, "swap")),
            one(all, "cap-sys-resource").equals("1"),
            one(all, "conntrack-writable").equals("1"),
            one(all, "wants-reboot").equals("1")),
        new Network(
            Integer.parseInt(one(all, "nameservers")),
            Map.copyOf(listeners),
            blocks.parse(one(all, "hosts-file")),
            RoundTrips.parse(
                list(all, "master-asked"), list(all, "round-trip"), list(all, "round-trip-class"))),
        NodeIdentity.parse(decoded(all, "node-json")),
        stage.isEmpty() ? Stage.EMPTY : Stage.of(stage),
        new Installed(
            Map.copyOf(byPath(list(all, "file"))),
            Map.copyOf(byPath(list(all, "mode"))),
            keyed(all, "unit"),
            one(all, "unsettled").equals("1"),
            Set.copyOf(new HashSet<>(list(all, "artifact"))),
            Set.copyOf(list(all, "addon-image"))),
        new Kubernetes(
            one(all, "kubelet"),
            one(all, "ready").equals("1"),
            one(all, "cluster-endpoint"),
            list(all, "foreign-node").stream().findFirst(),
            one(all, "etcd-data-lost").equals("1"),
            UnreachedPeers.find(text),
            KubernetesVersion.parse(one(all, "upgrades-to"))),
        new Traces(Set.copyOf(list(all, "trace"))),
        bindings,
        settings(all),
        NodeRuntime.parse(all, bindings.manifests()));
  }

  private static Bindings bindings(Map<String, List<String>> all) {
    Map<String, String> manifests = new TreeMap<>();
    keyed(all, "manifest")
        .forEach((name, base64) -> manifests.put(name, KeyedLines.decode(base64)));
    return new Bindings(
        Set.copyOf(list(all, "local-address")),
        keyed(all, "second-address"),
        decoded(all, "settled").strip(),
        one(all, "advertises"),
        keyed(all, "kubeconfig"),
        manifests,
        Set.copyOf(list(all, "amending")),
        one(all, "etcd-sees-other-hosts").equals("1"),
        one(all, "cloud-init").equals("1"),
        keyed(all, "backend"),
        byPath(list(all, "fingerprint")));
  }

  /** Reads what {@code fingerprints.sh} printed: sha256 by file. */
  public static Map<String, String> fingerprints(String text) {
    return byPath(
        text.lines()
            .filter(line -> line.startsWith("fingerprint "))
            .map(HostFacts::after)
            .toList());
  }

  private static Map<String, String> byPath(List<String> lines) {
    Map<String, String> values = new TreeMap<>();
    lines.forEach(line -> values.put(after(line), before(line)));
    return values;
  }

  private static HostSettings settings(Map<String, List<String>> all) {
    Map<String, String> kernel = new TreeMap<>();
    list(all, "parameter")
        .forEach(line -> kernel.put(before(line), line.substring(line.indexOf(' ') + 1)));
    String resolvConf = one(all, "resolv-conf");
    return new HostSettings(
        resolvConf.isEmpty() ? HostSettings.USUAL.resolvConf() : resolvConf,
        Optional.of(one(all, "loopback-nameserver")).filter(address -> !address.isEmpty()),
        !all.containsKey("hosts-unreadable"),
        kernel,
        list(all, "swap-at-boot").stream().distinct().toList(),
        HostSettings.parseMounts(list(all, "mount")),
        all.containsKey("other-network"),
        list(all, "changed").stream().map(ChangedFile::parse).toList(),
        list(all, "nameservers-gone").stream().findFirst(),
        keyed(all, "hazard"),
        list(all, "pod-resolv-conf").stream()
            .findFirst()
            .map(text -> new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8)));
  }

  private static Duration ahead(long theirs, long from, long to) {
    return Duration.ofMillis(theirs < from ? theirs - from : Math.max(0, theirs - to));
  }

  private static List<String> list(Map<String, List<String>> all, String key) {
    return all.getOrDefault(key, List.of());
  }

  private static String one(Map<String, List<String>> all, String key) {
    List<String> values = list(all, key);
    return values.isEmpty() ? "" : values.getFirst();
  }

  private static String decoded(Map<String, List<String>> all, String key) {
    return KeyedLines.decode(one(all, key));
  }

  private static Map<String, String> keyed(Map<String, List<String>> all, String key) {
    Map<String, String> values = new TreeMap<>();
    list(all, key).forEach(value -> values.put(before(value), after(value)));
    return Map.copyOf(values);
  }

  private static String before(String pair) {
    int space = pair.indexOf(' ');
    return space < 0 ? pair : pair.substring(0, space);
  }

  private static String after(String pair) {
    int space = pair.indexOf(' ');
    return space < 0 ? "" : pair.substring(space + 1);
  }
}
