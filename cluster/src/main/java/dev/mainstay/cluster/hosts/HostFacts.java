package dev.mainstay.cluster.hosts;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The observed state of one host.
 *
 * @param cgroup the version of the cgroup hierarchy, 1 or 2
 * @param nameservers the number of its nameservers that pods can reach
 * @param clockAhead the minimum by which the host's clock is ahead of the control machine's;
 *     negative if it is behind
 * @param listeners what listens on a TCP port, by port
 * @param hostsFile the content of /etc/hosts, with one character for each byte
 * @param lacks the programs that Mainstay's scripts need and that are missing on the host
 * @param cpus how many processors it has
 * @param files the sha256 of managed files that are there, by path
 * @param modes their modes in octal digits, by path, as far as they are known
 * @param units {@code ACTIVE ENABLED} by unit, as systemd reports them
 * @param unsettled whether files were written whose changes have not taken effect yet
 * @param artifacts the sha256 of the artifacts that are installed and unchanged
 * @param traces the existing paths that belong to this or another cluster
 * @param foreignNode the size and version of the other cluster that the host is a node of, if there
 *     is one
 * @param bindings the configuration that ties it to names and addresses
 * @param etcdDataLost whether etcd should run here but its data is missing
 * @param peers the peers that its etcd member cannot reach; empty if it reports none
 * @param ready whether the host's own apiserver is ready to serve
 * @param upgradesTo the target version of an unfinished upgrade
 * @param wantsReboot whether package updates require a reboot
 * @param roundTrips the latency to the other masters
 * @param settings the settings that the host's administrator controls
 * @param runtime what runs on it, and its disks
 */
public record HostFacts(
    NodeName node,
    String fingerprint,
    String architecture,
    String init,
    int cgroup,
    String hostname,
    String machineId,
    Set<String> lacks,
    int cpus,
    long memoryMib,
    long diskFreeMib,
    List<String> swaps,
    boolean capSysResource,
    boolean conntrackWritable,
    int nameservers,
    Duration clockAhead,
    Map<Integer, String> listeners,
    HostsFile hostsFile,
    Optional<NodeIdentity> identity,
    Stage stage,
    Map<String, String> files,
    Map<String, String> modes,
    Map<String, String> units,
    boolean unsettled,
    Set<String> artifacts,
    Set<String> traces,
    String clusterEndpoint,
    Optional<String> foreignNode,
    Bindings bindings,
    boolean etcdDataLost,
    Optional<UnreachedPeers> peers,
    boolean ready,
    String kubelet,
    Optional<KubernetesVersion> upgradesTo,
    boolean wantsReboot,
    RoundTrips roundTrips,
    HostSettings settings,
    NodeRuntime runtime) {

  /** Where the manifests of a master that is about to leave lie aside. */
  public static final String RETIRED = "/var/lib/mainstay/retired";

  /** Whether a removal that did not end has stopped this master's static pods. */
  public boolean isRetired() {
    return traces.contains(RETIRED);
  }

  private static final String UPGRADE = "/var/lib/mainstay/upgrade";

  /** Whether an upgrade of this node began and did not end. */
  public boolean isInUpgrade() {
    return traces.contains(UPGRADE);
  }

  private static final String DRILL = "/run/mainstay/drill";
  private static final String HOLD = "/var/lib/mainstay/etcd-restore/hold";
  private static final String RESTORE = "/var/lib/mainstay/etcd-restore/state";

  /** Whether a restore or recovery of etcd keeps kubelet from starting. */
  public boolean isHeld() {
    return traces.contains(HOLD);
  }

  /** Whether a restore or recovery of etcd that stopped this master did not come to its end. */
  public boolean isInRestore() {
    return isHeld() || traces.contains(RESTORE);
  }

  /** Whether what this finished master's etcd member had is gone, and no restore is why. */
  public boolean hasLostItsMember() {
    return isProvisioned() && etcdDataLost && !isInRestore();
  }

  /** What to do then. */
  public static Message madeAnew(NodeName master) {
    return Message.of(
        "If the etcd disk is only unmounted, mount it and restart the kubelet. If the data is lost"
            + " and the other masters have a quorum, run %s. If they have no quorum, run %s. If no"
            + " master has data, run %s with the backup's .json file in the same directory.",
        mainstay("apply --replace " + master),
        mainstay("etcd recover"),
        mainstay("etcd restore FILE"));
  }

  /** Whether a drill has broken something here and not healed it yet. */
  public boolean isInDrill() {
    return traces.contains(DRILL);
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
        architecture,
        init,
        cgroup,
        hostname,
        machineId,
        lacks,
        cpus,
        memoryMib,
        diskFreeMib,
        swaps,
        capSysResource,
        conntrackWritable,
        nameservers,
        clockAhead,
        listeners,
        hostsFile,
        identity,
        Stage.STARTED,
        files,
        modes,
        units,
        unsettled,
        artifacts,
        traces,
        clusterEndpoint,
        foreignNode,
        bindings,
        etcdDataLost,
        peers,
        ready,
        kubelet,
        upgradesTo,
        wantsReboot,
        roundTrips,
        settings,
        runtime);
  }

  /**
   * A warning for each file that kubelet reads and that somebody else changed on this node, unless
   * {@code spec} says the same by now.
   */
  public List<Problem> changedByHand(ClusterSpec spec) {
    return !isProvisioned() || isInRestore() || isInUpgrade()
        ? List.of()
        : settings.changed().stream()
            .filter(file -> !file.onlySets(spec.settings().flagsOf(file.component())))
            .map(file ->
                Problem.warning(
                    HostError.FILE_EDITED_MANUALLY,
                    node.value(),
                    file.toString(),
                    "To keep the change, add it to the cluster file. Mainstay applies the flags in"
                        + " the cluster file, and an upgrade overwrites the edited file."))
            .toList();
  }

  /** The components that do not run as their manifests specify, unless a run is changing them. */
  public List<StaticPodState.Stale> staleComponents() {
    return !isProvisioned() || isInRestore() || isInUpgrade()
        ? List.of()
        : runtime.staticPods().stale();
  }

  /** Whether its pods get nameservers that they can reach. */
  public boolean givesNameservers(ClusterSpec spec) {
    return nameservers > 0 || hasOwnResolvConf(spec);
  }

  /** Whether the cluster file names another file for them than the one that was looked at. */
  public boolean hasOwnResolvConf(ClusterSpec spec) {
    return spec.settings()
        .nameserverFile()
        .filter(file -> !file.equals(HostSettings.USUAL.resolvConf()))
        .filter(file -> !file.equals(settings.resolvConf()))
        .isPresent();
  }

  /** Whether the host is a node of a cluster: kubeadm has ended well there. */
  public boolean isNode() {
    return stage.compareTo(Stage.JOINED) >= 0;
  }

  public boolean isProvisioned() {
    return stage == Stage.PROVISIONED;
  }

  /** Whether systemd says that {@code unit} is active. */
  public boolean isActive(String unit) {
    return units.getOrDefault(unit, "").startsWith("active ");
  }

  public boolean isEnabled(String unit) {
    return units.getOrDefault(unit, "").endsWith(" enabled");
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
    Map<String, List<String>> all = new HashMap<>();
    for (String line : text.split("\n", -1)) {
      int space = line.indexOf(' ');
      if (space > 0) {
        all.computeIfAbsent(line.substring(0, space), key -> new ArrayList<>())
            .add(line.substring(space + 1).strip());
      }
    }
    if (!all.containsKey("end")) {
      throw new IllegalArgumentException("the output of the inspection script is truncated");
    }
    Map<Integer, String> listeners = new TreeMap<>();
    for (String listener : list(all, "listens")) {
      listeners.put(Integer.parseInt(before(listener)), after(listener));
    }
    Map<String, String> files = new TreeMap<>();
    list(all, "file").forEach(file -> files.put(after(file), before(file)));
    Map<String, String> modes = new TreeMap<>();
    list(all, "mode").forEach(mode -> modes.put(after(mode), before(mode)));
    String stage = decoded(all, "stage").replace("\0", "").strip();
    Set<String> traces = Set.copyOf(list(all, "trace"));
    Bindings bindings = bindings(all);
    return new HostFacts(
        node,
        fingerprint,
        one(all, "architecture"),
        one(all, "init"),
        Integer.parseInt(one(all, "cgroup")),
        one(all, "hostname"),
        one(all, "machine-id"),
        Set.copyOf(list(all, "lacks")),
        Integer.parseInt(one(all, "cpus")),
        Long.parseLong(one(all, "memory-mib")),
        Long.parseLong(one(all, "disk-free-mib")),
        List.copyOf(list(all, "swap")),
        one(all, "cap-sys-resource").equals("1"),
        one(all, "conntrack-writable").equals("1"),
        Integer.parseInt(one(all, "nameservers")),
        ahead(Long.parseLong(one(all, "clock")), from, to),
        Map.copyOf(listeners),
        blocks.parse(one(all, "hosts-file")),
        NodeIdentity.parse(decoded(all, "node-json")),
        stage.isEmpty() ? Stage.EMPTY : Stage.of(stage),
        Map.copyOf(files),
        Map.copyOf(modes),
        keyed(all, "unit"),
        one(all, "unsettled").equals("1"),
        Set.copyOf(new HashSet<>(list(all, "artifact"))),
        traces,
        one(all, "cluster-endpoint"),
        list(all, "foreign-node").stream().findFirst(),
        bindings,
        one(all, "etcd-data-lost").equals("1"),
        UnreachedPeers.find(text),
        one(all, "ready").equals("1"),
        one(all, "kubelet"),
        KubernetesVersion.parse(one(all, "upgrades-to")),
        one(all, "wants-reboot").equals("1"),
        RoundTrips.parse(
            list(all, "master-asked"), list(all, "round-trip"), list(all, "round-trip-class")),
        HostSettings.parse(
            one(all, "resolv-conf"),
            one(all, "loopback-nameserver"),
            !all.containsKey("hosts-unreadable"),
            list(all, "parameter"),
            list(all, "swap-at-boot").stream().distinct().toList(),
            list(all, "mount"),
            all.containsKey("other-network"),
            list(all, "changed"),
            list(all, "nameservers-gone").stream().findFirst(),
            keyed(all, "hazard")),
        NodeRuntime.parse(all, bindings.manifests()));
  }

  private static Bindings bindings(Map<String, List<String>> all) {
    Map<String, String> manifests = new TreeMap<>();
    keyed(all, "manifest").forEach((name, base64) -> manifests.put(name, text(base64)));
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
        fingerprints(list(all, "fingerprint")));
  }

  /** Reads what {@code fingerprints.sh} printed: sha256 by file. */
  public static Map<String, String> fingerprints(String text) {
    return fingerprints(
        text.lines()
            .filter(line -> line.startsWith("fingerprint "))
            .map(HostFacts::after)
            .toList());
  }

  private static Map<String, String> fingerprints(List<String> lines) {
    Map<String, String> fingerprints = new TreeMap<>();
    lines.forEach(line -> fingerprints.put(after(line), before(line)));
    return fingerprints;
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
    return text(one(all, key));
  }

  private static String text(String base64) {
    return new String(bytes(base64), StandardCharsets.UTF_8);
  }

  private static byte[] bytes(String base64) {
    return Base64.getDecoder().decode(base64);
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
