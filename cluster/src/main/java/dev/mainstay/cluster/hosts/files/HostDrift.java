package dev.mainstay.cluster.hosts.files;

import dev.mainstay.cluster.etcd.EtcdBackupFiles;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.hosts.containerd.ContainerdFiles;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.proxy.MasterWatch;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The differences between a prepared host and its desired files, units, /etc/hosts block and proxy.
 * A pure function of the observed facts.
 *
 * @param files the desired version of each file that is missing or modified
 * @param hosts the desired /etc/hosts, if it differs
 * @param staleAddresses the old addresses of moved nodes in the host's current block
 * @param unitsDown the units that are not running or not enabled, but should be
 * @param roundTrip the round trip to the masters that the proxy should be tuned for, if it is tuned
 *     for another
 * @param proxyElsewhere where the running proxy forwards to, if that differs from its configuration
 * @param authorityLost whether a master's proxy cannot read the CA certificate that it verifies its
 *     API server with, so that it could not restart
 * @param kernel the kernel parameters that were changed, with their values
 * @param unsettled whether an earlier run wrote files whose changes have not taken effect
 * @param hasNewDropIns whether containerd must restart to read changes in {@link
 *     HostPaths#CONTAINERD_DROP_INS}
 */
public record HostDrift(
    List<HostFile> files,
    Optional<HostFile> hosts,
    Set<String> staleAddresses,
    List<String> unitsDown,
    Optional<Duration> roundTrip,
    Optional<String> proxyElsewhere,
    boolean authorityLost,
    List<String> kernel,
    boolean unsettled,
    boolean hasNewDropIns) {

  private static final String AUTHORITY = "/etc/kubernetes/pki/ca.crt";
  private static final String KUBELET = "kubelet";
  private static final String CONTAINERD = "containerd";
  private static final List<String> UNITS = List.of(CONTAINERD, "mainstay-proxy");
  // by the file whose presence means that there should be one
  private static final Map<String, String> OPTIONAL_UNITS =
      Map.of(
          EtcdBackupFiles.TIMER,
          EtcdBackupFiles.TIMER_UNIT,
          MtuFiles.SERVICE,
          MtuFiles.UNIT,
          MasterWatch.APISERVER.service(),
          MasterWatch.APISERVER.unit(),
          MasterWatch.ETCD.service(),
          MasterWatch.ETCD.unit());

  /**
   * Compares {@code host} with what it should be.
   *
   * @param wanted the files that {@code node} should have
   * @param generation the number that a new hosts block gets
   */
  public static HostDrift of(
      ClusterSpec spec,
      NodeSpec node,
      HostFacts host,
      List<HostFile> wanted,
      HostsBlock block,
      int generation) {
    List<HostFile> differing =
        wanted.stream().filter(file -> !host.installed().matches(file)).toList();
    HostsFile hosts = host.network().hostsFile();
    Optional<HostFile> newHosts =
        hosts.isCurrent(block) && host.settings().hostsReadable()
            ? Optional.empty()
            : Optional.of(HostFile.hosts(hosts.withBlock(block, generation).text()));
    Set<String> stale = new TreeSet<>();
    if (newHosts.isPresent()) {
      Map<String, String> now = block.addresses();
      hosts
          .addresses()
          .forEach((name, address) -> {
            if (!address.equals(now.getOrDefault(name, address))) {
              stale.add(address);
            }
          });
    }
    boolean proxyFileIsRight =
        differing.stream().noneMatch(file -> file.path().equals(ProxyConfig.PATH));
    return new HostDrift(
        differing,
        newHosts,
        stale,
        units(host, wanted)
            .filter(unit -> !host.installed().isActive(unit) || !host.installed().isEnabled(unit))
            .toList(),
        roundTrip(host, differing),
        proxyFileIsRight && host.installed().isActive("mainstay-proxy")
            ? proxyElsewhere(spec, node, host, block)
            : Optional.empty(),
        node.isMaster() && host.isProvisioned() && authorityLost(host),
        host.isNode() ? kernel(spec, host) : List.of(),
        host.installed().unsettled(),
        host.runtime().hasNewDropIns());
  }

  /** Without these, pods reach no other node, or services none of their pods. */
  private static List<String> kernel(ClusterSpec spec, HostFacts host) {
    return host.settings().kernel().entrySet().stream()
        .filter(parameter -> spec.network().concerns(parameter.getKey()))
        .filter(parameter -> !parameter.getValue().equals("1"))
        .map(parameter -> parameter.getKey() + " = " + parameter.getValue())
        .sorted()
        .toList();
  }

  private static boolean authorityLost(HostFacts host) {
    String authority = host.bindings().fingerprints().get(AUTHORITY);
    // without that one there is none to lay
    return authority != null
        && !(authority.equals(host.installed().files().get(ProxyConfig.AUTHORITY))
            && host.installed().modes().getOrDefault(ProxyConfig.AUTHORITY, "644").equals("644"));
  }

  private static Optional<Duration> roundTrip(HostFacts host, List<HostFile> differing) {
    return differing.stream()
        .filter(
            file -> file.path().equals(ProxyConfig.PATH) && host.installed().hasFile(file.path()))
        .map(file -> ProxyConfig.timeouts(file.content()))
        .filter(wanted -> wanted != ProxyTimeouts.inForce(host.network().roundTrips()))
        .map(ProxyTimeouts::limit)
        .findFirst();
  }

  private static Stream<String> units(HostFacts host, List<HostFile> wanted) {
    return Stream.of(
            UNITS.stream(),
            // before it is a node kubelet has nothing to run with
            Stream.of(KUBELET).filter(_ -> host.isProvisioned() && !host.traces().isHeld()),
            wanted.stream()
                .filter(file -> !file.isAbsent())
                .flatMap(file -> Stream.ofNullable(OPTIONAL_UNITS.get(file.path()))),
            HostService.ALL.stream()
                .filter(service ->
                    wanted.stream()
                        .anyMatch(
                            file -> !file.isAbsent() && file.path().equals(service.unitFile())))
                .map(HostService::unit))
        .flatMap(units -> units);
  }

  private static Optional<String> proxyElsewhere(
      ClusterSpec spec, NodeSpec node, HostFacts host, HostsBlock block) {
    Map<String, String> running = host.bindings().backends();
    if (running.isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> addresses = block.addresses();
    Map<String, String> wanted = new HashMap<>();
    boolean serves = node.isMaster() && host.isProvisioned() && !host.traces().isRetired();
    if (running.containsKey("self") || serves) {
      wanted.put("self", "127.0.0.1:6443");
    } else {
      for (NodeSpec master : spec.masters()) {
        if (!master.equals(node)) {
          String name = master.name().value();
          wanted.put(name, addresses.getOrDefault(name, master.address().value()) + ":6443");
        }
      }
    }
    return running.equals(wanted)
        ? Optional.empty()
        : Optional.of(
            running.entrySet().stream()
                .filter(backend -> !backend.getValue().equals(wanted.get(backend.getKey())))
                .map(backend -> backend.getKey() + " at " + backend.getValue())
                .sorted()
                .findFirst()
                .orElse("only some of the masters"));
  }

  public boolean isEmpty() {
    return files.isEmpty()
        && hosts.isEmpty()
        && unitsDown.isEmpty()
        && proxyElsewhere.isEmpty()
        && !authorityLost
        && kernel.isEmpty()
        && !unsettled
        && !hasNewDropIns;
  }

  /** What a plan does about it. Services that {@code host} gains or loses are named as a whole. */
  public String describe(HostFacts host) {
    List<String> repaired = new ArrayList<>(phrases());
    Map<String, List<String>> byVerb = new LinkedHashMap<>();
    for (HostService service : HostService.ALL) {
      boolean isInstalled = service.isInstalled(host);
      if (files.stream()
          .anyMatch(
              file -> file.path().equals(service.unitFile()) && file.isAbsent() == isInstalled)) {
        byVerb
            .computeIfAbsent(isInstalled ? "remove" : "install", _ -> new ArrayList<>())
            .add(service.purpose());
        repaired.removeAll(service.paths());
        repaired.removeIf(path -> path.startsWith("/etc/mainstay/" + service.name()));
        repaired.removeIf(unit -> service.unitFile().endsWith("/" + unit));
      }
    }
    // These follow the cluster file's settings, so a difference is rarely damage.
    List<String> patches =
        repaired.stream().filter(path -> path.startsWith(KubeadmConfig.PATCHES + "/")).toList();
    if (repaired.removeAll(patches)) {
      byVerb.put("update", patches.stream().map("kubeadm's patch "::concat).toList());
    }
    if (!repaired.isEmpty()) {
      byVerb.put("repair", repaired);
    }
    if (host.isProvisioned()
        && files.stream().anyMatch(file -> ContainerdFiles.NEED_RESTART.contains(file.path()))) {
      byVerb.put("restart", List.of("containerd"));
    }
    return byVerb.entrySet().stream()
        .map(verb -> verb.getKey() + " " + String.join(", ", verb.getValue()))
        .collect(Collectors.joining("; "));
  }

  /** What is not as it should be, a phrase each; the hosts block first. */
  public List<String> phrases() {
    List<String> phrases = new ArrayList<>();
    hosts.ifPresent(file -> phrases.add("Mainstay's block in /etc/hosts"));
    files.forEach(file -> phrases.add(file.path() + suits(file).map(", "::concat).orElse("")));
    if (authorityLost) {
      phrases.add(ProxyConfig.AUTHORITY);
    }
    unitsDown.forEach(unit -> phrases.add(unit.contains(".") ? unit : unit + ".service"));
    // a new hosts block says as much
    proxyElsewhere
        .filter(_ -> hosts.isEmpty())
        .ifPresent(where -> phrases.add("the local proxy (it still forwards to " + where + ")"));
    kernel.forEach(parameter -> phrases.add("the kernel parameter " + parameter));
    if (hasNewDropIns) {
      phrases.add(
          "containerd (restart it to load the changes in " + HostPaths.CONTAINERD_DROP_INS + ")");
    }
    if (unsettled) {
      phrases.add("the configuration that an interrupted run wrote but did not activate");
    }
    return phrases;
  }

  /** What one of the files has to suit and does not; empty where it merely differs. */
  public Optional<String> suits(HostFile file) {
    return roundTrip
        .filter(limit -> file.path().equals(ProxyConfig.PATH))
        .map(limit ->
            "tuned for round trips of up to %d ms to the masters".formatted(limit.toMillis()));
  }

  /** The proxy's configuration as it should be, where it is not. */
  public Optional<HostFile> proxyFile() {
    return files.stream().filter(file -> file.path().equals(ProxyConfig.PATH)).findFirst();
  }

  /** Whether repairing it restarts what pods depend on. */
  public boolean disturbsNode() {
    // a kubelet that does not run, or not after the next boot, is disturbed by nothing
    return changesNode() || unitsDown.contains(CONTAINERD);
  }

  /** Whether what pods depend on is restarted with another configuration than it has now. */
  public boolean changesNode() {
    return hasNewDropIns
        || files.stream().anyMatch(file -> HostFiles.PODS_DEPEND_ON.contains(file.path()));
  }
}
