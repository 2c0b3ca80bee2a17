package dev.mainstay.cluster.facts;

import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import java.math.BigInteger;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Pure: interprets the report of {@code observe.sh}. A missing number is an {@link
 * IllegalArgumentException}.
 */
record ReadFacts(HostReport report) {
  private static final int CAP_SYS_RESOURCE = 24;
  private static final Pattern ADVERTISED = Pattern.compile("\n *- --advertise-address=(.*)");

  /** The host read its clock between {@code from} and {@code to}. */
  HostFacts of(NodeName node, String fingerprint, long from, long to, KnownBlocks blocks) {
    if (!report.has("end")) {
      throw new IllegalArgumentException("the output of the inspection script is truncated");
    }
    String stage = text("/etc/mainstay/stage").strip();
    HostFacts.Installed installed = installed();
    ResolvConf resolver = ResolvConf.ofPods(report, installed);
    Bindings bindings = bindings();
    return new HostFacts(
        node,
        fingerprint,
        machine(from, to),
        operatingSystem(),
        new HostFacts.Network(
            resolver.usable(report).size(),
            report.byName("listens").entrySet().stream()
                .collect(
                    Collectors.toUnmodifiableMap(
                        port -> Integer.valueOf(port.getKey()), Map.Entry::getValue)),
            blocks.parse(report),
            RoundTrips.parse(
                report.all("master-asked"),
                report.all("round-trip"),
                report.all("round-trip-class"))),
        NodeIdentity.parse(text(NodeIdentity.PATH)),
        stage.isEmpty() ? Stage.EMPTY : Stage.of(stage),
        installed,
        kubernetes(bindings.kubeconfigs()),
        traces(),
        bindings,
        settings(resolver),
        NodeRuntime.parse(report, bindings.manifests()),
        report);
  }

  private String text(String name) {
    return report.text(name).orElse("");
  }

  private HostFacts.Machine machine(long from, long to) {
    long clock = Long.parseLong(report.one("clock"));
    BitSet cpus = cpus(report.one("allowed-cpus"));
    report
        .first("online-cpus")
        .filter(list -> !list.isEmpty())
        .ifPresent(list -> cpus.and(cpus(list)));
    DiskUsage disk =
        DiskUsage.parse(report.one("disk"))
            .orElseThrow(() -> new IllegalArgumentException("the free disk space is unknown"));
    return new HostFacts.Machine(
        report.one("architecture"),
        report.one("hostname"),
        report.one("machine-id"),
        cpus.cardinality(),
        Long.parseLong(report.one("memory-kib")) / 1024,
        disk.freeBytes() >> 20,
        Duration.ofMillis(clock < from ? clock - from : Math.max(0, clock - to)));
  }

  /** Reads a list such as {@code 0-3,8}. */
  private static BitSet cpus(String list) {
    BitSet cpus = new BitSet();
    for (String range : list.split(",", -1)) {
      String[] ends = range.split("-", 2);
      cpus.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
    }
    return cpus;
  }

  private HostFacts.OperatingSystem operatingSystem() {
    return new HostFacts.OperatingSystem(
        report.one("init"),
        Integer.parseInt(report.one("cgroup")),
        Set.copyOf(report.all("lacks")),
        report.rows("/proc/swaps").stream().skip(1).map(List::getFirst).toList(),
        new BigInteger(report.one("capabilities"), 16).testBit(CAP_SYS_RESOURCE),
        report.has("conntrack-writable"),
        report.has("wants-reboot"));
  }

  private HostFacts.Installed installed() {
    Map<String, String> files = report.byPath("file");
    Map<String, String> modes = new HashMap<>();
    report
        .stats()
        .forEach((path, stat) -> {
          if (files.containsKey(path) || report.all("not-a-file").contains(path)) {
            modes.put(path, stat.mode());
          }
        });
    InstalledArtifacts artifacts = new InstalledArtifacts(report);
    return new HostFacts.Installed(
        Map.copyOf(files),
        Map.copyOf(modes),
        units(),
        report.all("exists").contains("/var/lib/mainstay/unsettled"),
        artifacts.intact(),
        artifacts.addonImages());
  }

  /** Reads the output of {@code systemctl show}, which has a paragraph for each unit. */
  private Map<String, String> units() {
    Map<String, String> units = new HashMap<>();
    Map<String, String> unit = new HashMap<>();
    for (String line : (text("units") + "\n").split("\n", -1)) {
      String[] property = line.split("=", 2);
      if (property.length == 2) {
        unit.put(property[0], property[1]);
      } else if (unit.containsKey("Id")) {
        String state = unit.get("ActiveState") + " " + unit.get("UnitFileState");
        units.put(unit.get("Id").replace(".service", ""), state.strip());
        unit.clear();
      }
    }
    return Map.copyOf(units);
  }

  private HostFacts.Kubernetes kubernetes(Map<String, String> servers) {
    String admin = servers.getOrDefault("admin", "");
    return new HostFacts.Kubernetes(
        report.one("kubelet"),
        report.one("ready").equals("1"),
        admin.isEmpty() || !servers.containsKey("kubelet")
            ? servers.getOrDefault("kubelet", "")
            : admin,
        report.first("foreign-node"),
        report.has("etcd-data-lost"),
        report.first("cut-off").flatMap(UnreachedPeers::parse),
        KubernetesVersion.parse(text(HostFacts.Traces.UPGRADE + "/version").strip()));
  }

  private HostFacts.Traces traces() {
    Set<String> paths = new HashSet<>(report.all("trace"));
    report
        .text(HostFacts.Traces.UPGRADE + "/version")
        .ifPresent(_ -> paths.add(HostFacts.Traces.UPGRADE));
    if (report.rows(HostFacts.Traces.RESTORE).stream()
        .anyMatch(row -> Set.of("stopped", "swapped", "started").contains(row.getLast()))) {
      paths.add(HostFacts.Traces.RESTORE);
    }
    return new HostFacts.Traces(Set.copyOf(paths));
  }

  private Bindings bindings() {
    Map<String, String> manifests = new HashMap<>();
    StaticPodState.COMPONENTS.forEach(component ->
        report
            .text(StaticPodState.path(component))
            .ifPresent(text -> manifests.put(component, text)));
    Matcher advertised = ADVERTISED.matcher(manifests.getOrDefault("kube-apiserver", ""));
    return new Bindings(
        Set.copyOf(report.all("local-address")),
        report.byName("second-address"),
        text(NodeSetup.ADDRESS).strip(),
        advertised.find() ? advertised.group(1).strip() : "",
        report.byName("server"),
        manifests,
        Set.copyOf(text("/var/lib/mainstay/amending").lines().toList()),
        report.has("etcd-sees-other-hosts"),
        report.all("exists").contains("/etc/cloud/cloud.cfg.d"),
        // The columns are those of HAProxy's "show servers state".
        report.rows("proxy-servers").stream()
            .filter(row ->
                row.size() > 18 && row.get(1).equals("masters") && !row.get(3).startsWith("last-"))
            .collect(Collectors.toMap(row -> row.get(3), row -> row.get(4) + ":" + row.get(18))),
        report.byPath("fingerprint"));
  }

  private HostSettings settings(ResolvConf resolver) {
    Map<String, String> hazards = report.byName("hazard");
    if (report.has("new-host") && resolver.usable(report).isEmpty()) {
      resolver.nameservers().stream()
          .filter(address -> !ResolvConf.isLoopback(address))
          .findFirst()
          .ifPresent(address -> hazards.put("nameservers-unreached", address));
    }
    boolean namesFile = NodeSetup.resolvConf(text(NodeSetup.KUBELET_CONFIG)).isPresent();
    return new HostSettings(
        resolver.path(),
        resolver.nameservers().stream().filter(ResolvConf::isLoopback).findFirst(),
        !report.has("hosts-unreadable"),
        report.byName("parameter"),
        report.all("swap-at-boot").stream().distinct().toList(),
        HostSettings.parseMounts(report.all("mount")),
        report.has("other-network"),
        report.all("changed").stream()
            .map(path -> ChangedFile.parse(path, text("diff " + path)))
            .toList(),
        namesFile || report.text(resolver.path()).isPresent()
            ? report.first("nameservers-gone")
            : Optional.of(resolver.path()),
        hazards,
        resolver.filtered(report));
  }
}
