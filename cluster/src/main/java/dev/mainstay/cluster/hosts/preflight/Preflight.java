package dev.mainstay.cluster.hosts.preflight;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostProblems;
import dev.mainstay.cluster.facts.HostSettings;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.hosts.containerd.RuntimeBinaries;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that hosts meet the requirements of their nodes. It finds, before anything is changed,
 * what would later make kubeadm, etcd or the kubelet fail. A pure function of the observed facts.
 */
public final class Preflight {
  // kubeadm's own limits for a control plane: 1700 MB and 2 processors
  private static final long MASTER_MEMORY_MIB = 1700;
  private static final long WORKER_MEMORY_MIB = 700;
  private static final int MASTER_CPUS = 2;
  // images, binaries, their unpacked copies and some air; see docs/decisions/0003-bundle.md
  private static final long DISK_MIB = 4096;
  // what goes into folders that may be on file systems of their own
  private static final Map<String, Long> ROOM_MIB =
      Map.of(
          "/usr/local/bin", 600L,
          "/usr/local/lib", 50L,
          "/opt/cni/bin", 100L,
          "/var/lib/containerd", 2048L,
          "/var/lib/kubelet", 256L,
          "/var/lib/etcd", 1024L);
  // etcd and certificates: a token made on one host must be valid on another
  private static final Duration MAX_SKEW = Duration.ofSeconds(5);
  // what etcd's defaults suit, a heartbeat of 100 ms and an election after a second, ten round
  // trips:
  // https://etcd.io/docs/v3.6/tuning/
  private static final Duration BETWEEN_MEMBERS = Duration.ofMillis(100);
  private static final Set<String> PROGRAMS =
      Set.of("/usr/local/bin", "/usr/local/lib", "/opt/cni/bin", "/var/lib/containerd");
  private static final List<Integer> MASTER_PORTS =
      List.of(6443, 7443, 7444, 7445, 2379, 2380, 2381, 10248, 10249, 10250, 10256, 10257, 10259);
  private static final List<Integer> PROXY_PORTS = List.of(7443, 7444, 7445);
  private static final List<Integer> WORKER_PORTS = List.of(7443, 7445, 10248, 10249, 10250, 10256);

  private Preflight() {}

  /** All problems, in the file's order of nodes; an empty list where every host is fit. */
  public static List<Problem> check(ClusterSpec spec, ClusterFacts facts) {
    List<Problem> all = new ArrayList<>();
    Map<String, NodeSpec> machineIds = new HashMap<>();
    Map<String, NodeSpec> hostnames = new HashMap<>();
    for (NodeSpec node : spec.nodes()) {
      Optional<HostFacts> host = facts.host(node.name());
      if (host.isEmpty()) {
        continue;
      }
      HostProblems problems = new HostProblems(node.name() + " (" + node.address() + ")", all);
      HostFacts seen = host.get();
      if (!seen.awaitsAdoption(spec)) {
        HostOwner.check(spec, node, seen, problems);
      }
      NodeSpec twin = machineIds.putIfAbsent(seen.machine().machineId(), node);
      if (twin != null) {
        problems.error(
            ProvisionError.DUPLICATE_MACHINE_ID,
            "has the same machine ID as " + twin.name() + ": " + seen.machine().machineId(),
            "If the host is a clone, run `rm /etc/machine-id /var/lib/dbus/machine-id` and"
                + " `systemd-machine-id-setup` on it, then reboot it. If it is not a clone, two"
                + " nodes in the cluster file point to the same machine, so correct their"
                + " addresses.");
      }
      NodeSpec namesake = hostnames.putIfAbsent(seen.machine().hostname(), node);
      if (namesake != null) {
        Problem same =
            Problem.error(
                ProvisionError.DUPLICATE_HOSTNAME,
                problems.where(),
                "has the same hostname as " + namesake.name() + ": " + seen.machine().hostname(),
                "Run `hostnamectl set-hostname %s` on the host.".formatted(node.name()));
        boolean nodes = seen.isNode() && facts.hostMatches(namesake, HostFacts::isNode);
        all.add(nodes ? same.asWarning() : same);
      }
      checkHost(spec, facts, node, seen, problems);
    }
    return all;
  }

  private static void checkHost(
      ClusterSpec spec, ClusterFacts facts, NodeSpec node, HostFacts seen, HostProblems problems) {
    HostProblems ofMachine = new HostProblems(problems.where(), new ArrayList<>());
    checkMachine(spec, node, seen, ofMachine);
    HostAddresses.checkFamilies(spec, node, seen, ofMachine);
    seen.settings()
        .nameserversGone()
        .filter(seen.settings().resolvConf()::equals)
        .filter(_ -> !spec.settingsOf(node).kubelet().containsKey("resolvConf"))
        .ifPresent(gone ->
            ofMachine.error(
                ProvisionError.RESOLV_CONF_MISSING,
                gone + " does not exist, and the kubelet cannot start pods without it",
                "Recreate the file with one `nameserver ADDRESS` line for each" + " nameserver."));
    if (seen.hasOwnResolvConf(spec)) {
      checkOwnResolvConf(spec, seen, ofMachine);
    } else {
      checkNameservers(seen, isLeftOut(spec, seen, facts), ofMachine);
    }
    if (node.isMaster()) {
      ApiServerPaths.checkFiles(spec, seen, ofMachine);
      ApiServerPaths.checkVolumes(spec, seen, ofMachine);
    }
    // a node that is there must not keep the others from being repaired
    ofMachine
        .all()
        .forEach(problem -> problems.all().add(seen.isNode() ? problem.asWarning() : problem));
    RuntimeBinaries.missing(spec, node, seen).forEach(problems.all()::add);
    checkWay(node, seen, problems);
    if (seen.stage() == Stage.EMPTY || node.ssh().name().isPresent()) {
      HostAddresses.checkAddress(node, seen, problems);
    }
    if (seen.awaitsAdoption(spec)) {
      checkRoom(node, seen, problems);
      checkPorts(PROXY_PORTS, seen, problems);
    } else if (seen.stage() == Stage.EMPTY) {
      checkRoom(node, seen, problems);
      if (seen.kubernetes().foreignNode().isEmpty()) {
        checkPorts(node.isMaster() ? MASTER_PORTS : WORKER_PORTS, seen, problems);
        // A host port would silently take the connections of the other program.
        if (IngressSpec.of(spec).isServedBy(node, spec.nodes())) {
          checkPorts(IngressSpec.PORTS, seen, problems);
        }
      }
      new HostHazards(spec, seen, problems).check();
      if (seen.os().wantsReboot()) {
        problems.warning(
            ProvisionError.REBOOT_BEFORE_JOIN,
            "package updates require a reboot of the host",
            "Reboot the host before it joins the cluster. A later reboot requires a drain.");
      }
    }
  }

  private static void checkMachine(
      ClusterSpec spec, NodeSpec node, HostFacts seen, HostProblems problems) {
    MissingPrograms.check(spec.delivery(), seen, problems);
    if (Architecture.of(seen.architecture()).isEmpty()) {
      problems.error(
          ProvisionError.HOST_ARCHITECTURE_UNSUPPORTED,
          "the architecture %s is not supported".formatted(seen.architecture()),
          "Use an x86_64 or aarch64 host.");
    }
    if (!seen.os().init().equals("systemd")) {
      problems.error(
          ProvisionError.SYSTEMD_REQUIRED,
          "the init system is %s, not systemd".formatted(seen.os().init()),
          "Use a host that runs systemd.");
    }
    checkSwap(spec, seen, problems);
    if (seen.machine().clockAhead().abs().compareTo(MAX_SKEW) > 0) {
      problems.error(
          ProvisionError.CLOCK_SKEW,
          "the host's clock is %s s %s the control machine's clock"
              .formatted(
                  seen.machine().clockAhead().abs().toSeconds(),
                  seen.machine().clockAhead().isNegative() ? "behind" : "ahead of"),
          "Set up time synchronization (systemd-timesyncd or chrony) on the host and on the"
              + " control machine.");
    }
    if (node.isMaster() && seen.machine().cpus() < MASTER_CPUS) {
      problems.error(
          ProvisionError.TOO_FEW_CPUS,
          "has " + seen.machine().cpus() + " CPU, but a master needs " + MASTER_CPUS,
          "Add CPUs, or make the host a worker.");
    }
    long memory = node.isMaster() ? MASTER_MEMORY_MIB : WORKER_MEMORY_MIB;
    if (seen.machine().memoryMib() < memory) {
      problems.error(
          ProvisionError.TOO_LITTLE_MEMORY,
          "has %d MiB of memory, but a %s needs %d MiB"
              .formatted(seen.machine().memoryMib(), node.role().word(), memory),
          "Add memory to the host.");
    }
  }

  private static void checkSwap(ClusterSpec spec, HostFacts seen, HostProblems problems) {
    if (Boolean.FALSE.equals(spec.settingsOf(seen.node()).kubelet().get("failSwapOn"))) {
      return;
    }
    if (!seen.os().swaps().isEmpty()) {
      problems.error(
          ProvisionError.SWAP_ENABLED,
          "swap is enabled: " + String.join(", ", seen.os().swaps()),
          Stream.concat(Stream.of("Run `swapoff -a`"), keepSwapOff(seen).stream())
              .collect(Collectors.joining(" and ", "", ".")));
    } else if (!seen.settings().swapAtBoot().isEmpty()) {
      List<String> by = seen.settings().swapAtBoot();
      problems.warning(
          ProvisionError.SWAP_ENABLED,
          "swap is off, but %s enable%s it at the next boot"
              .formatted(String.join(" and ", by), by.size() > 1 ? "" : "s"),
          "The kubelet does not start while swap is enabled. To keep swap off, %s."
              .formatted(String.join(" and ", keepSwapOff(seen))));
    }
  }

  /** What to do so that swap stays off after the next boot, a phrase each. */
  private static List<String> keepSwapOff(HostFacts seen) {
    return seen.settings().swapAtBoot().stream()
        .map(by ->
            by.startsWith("/")
                ? "remove the swap entry from " + by
                // systemd writes a dash in a path as \x2d
                : "run `systemctl mask " + (by.contains("\\") ? "'" + by + "'" : by) + "`")
        .toList();
  }

  /**
   * Whether CoreDNS has to run on {@code seen}, which lacks a nameserver that others have: where a
   * cluster begins, and where fewer than two hosts have one.
   */
  private static boolean isLeftOut(ClusterSpec spec, HostFacts seen, ClusterFacts facts) {
    long others =
        facts.hosts().values().stream().filter(host -> host.network().nameservers() > 0).count();
    return seen.network().nameservers() == 0
        && !facts.clusterExists()
        && others > 0
        && (others < 2 || facts.founder(spec).name().equals(seen.node()));
  }

  /** Kubelet starts no pod without that file, and kube-apiserver does not start without its own. */
  private static void checkOwnResolvConf(ClusterSpec spec, HostFacts seen, HostProblems problems) {
    NodeSettings settings = spec.settingsOf(seen.node());
    String file = settings.nameserverFile().orElse("");
    if (!seen.installed().hasFile(file) && !settings.host().files().containsKey(file)) {
      problems.error(
          ProvisionError.RESOLV_CONF_MISSING,
          file
              + " does not exist, but the cluster file tells the kubelet to read nameservers"
              + " from it",
          "Create the file on every host with one `nameserver ADDRESS` line for each"
              + " nameserver, or remove `kubelet.resolvConf` from the cluster file.");
    }
  }

  private static void checkNameservers(HostFacts seen, boolean isLeftOut, HostProblems problems) {
    Optional<String> own = seen.settings().loopbackNameserver();
    if (isLeftOut) {
      problems.error(
          ProvisionError.NAMESERVER_UNUSABLE,
          own.map(address -> "the only nameserver is the host itself (%s)".formatted(address))
                  .orElse("the host has no nameserver that pods can reach")
              + ", although other hosts have a usable one",
          "CoreDNS cannot run on this host. Add the other hosts' nameserver to "
              + seen.settings().resolvConf()
              + ", or list that nameserver in a separate file in resolv.conf format on every"
              + " host and set `kubelet: {resolvConf: FILE}`.");
    } else if (own.isPresent() && seen.network().nameservers() == 0) {
      problems.warning(
          ProvisionError.NAMESERVER_UNUSABLE,
          "the only nameserver is the host itself (%s), which pods cannot reach"
              .formatted(own.get()),
          "Pods on this host can resolve only cluster names. On every host, list the upstream"
              + " nameservers in a file in resolv.conf format. Then set `kubelet: {resolvConf:"
              + " FILE}`.");
    } else if (own.isPresent()) {
      problems.warning(
          ProvisionError.NAMESERVER_UNUSABLE,
          "one of the nameservers is the host itself (%s), which pods cannot reach"
              .formatted(own.get()),
          "CoreDNS would forward queries to itself and exit with \"Loop detected\". Remove that"
              + " nameserver from "
              + seen.settings().resolvConf()
              + ", or list the other nameservers in a file in resolv.conf format on every host"
              + " and set `kubelet: {resolvConf: FILE}`.");
    }
  }

  private static void checkWay(NodeSpec node, HostFacts seen, HostProblems problems) {
    Duration farthest = seen.network().roundTrips().farthest().orElse(Duration.ZERO);
    Duration most = ProxyTimeouts.REMOTE.limit();
    String what = "a round trip to the farthest master takes %d ms".formatted(farthest.toMillis());
    if (farthest.compareTo(most) > 0) {
      problems.warning(
          ProvisionError.HIGH_LATENCY,
          what,
          "Place the host closer to the masters. If the latency is above %s ms, the host's local proxy may mark healthy masters as down."
              .formatted(most.toMillis()));
    }
    if (node.isMaster() && farthest.compareTo(BETWEEN_MEMBERS) > 0) {
      problems.warning(
          ProvisionError.HIGH_LATENCY,
          what,
          "Place the masters closer to each other. If the latency is above %s ms, etcd may hold unnecessary leader elections."
              .formatted(BETWEEN_MEMBERS.toMillis()));
    }
  }

  private static void checkRoom(NodeSpec node, HostFacts seen, HostProblems problems) {
    if (seen.machine().diskFreeMib() < DISK_MIB && seen.installed().artifacts().isEmpty()) {
      problems.error(
          ProvisionError.NOT_ENOUGH_DISK_SPACE,
          "/var/lib has %d MiB free, but a node needs %d MiB"
              .formatted(seen.machine().diskFreeMib(), DISK_MIB),
          "Free disk space on the host.");
    }
    List<HostSettings.Mount> used =
        seen.settings().mounts().stream()
            .filter(mount -> node.isMaster() || !mount.folder().equals("/var/lib/etcd"))
            .toList();
    if (seen.installed().artifacts().isEmpty()) {
      used.stream()
          .collect(
              Collectors.groupingBy(
                  HostSettings.Mount::point, LinkedHashMap::new, Collectors.toList()))
          .forEach((point, its) -> checkRoom(point, its, problems));
    }
    for (HostSettings.Mount mount : used) {
      if (mount.readOnly()) {
        problems.error(
            ProvisionError.MOUNT_OPTIONS_UNSUITABLE,
            "%s is mounted read-only, but %s must be writable"
                .formatted(mount.point(), mount.folder()),
            (mount.point().equals("/usr")
                    ? "Systems with an immutable /usr, such as Flatcar, are not supported. On"
                        + " other systems, run"
                    : "Run")
                + " `mount -o remount,rw %s`, and remove the `ro` option from its entry in /etc/fstab."
                    .formatted(mount.point()));
      }
      if (mount.noexec() && PROGRAMS.contains(mount.folder())) {
        problems.error(
            ProvisionError.MOUNT_OPTIONS_UNSUITABLE,
            "%s is mounted noexec, but the binaries in %s must be executable"
                .formatted(mount.point(), mount.folder()),
            "Run `mount -o remount,exec %s`, and remove the `noexec` option from its entry in /etc/fstab."
                .formatted(mount.point()));
      }
    }
  }

  private static void checkPorts(List<Integer> ports, HostFacts seen, HostProblems problems) {
    boolean ourProxy = seen.installed().isActive("mainstay-proxy");
    for (int port : ports) {
      String listener = seen.network().listeners().get(port);
      if (listener != null
          && !listener.equals(CheckPorts.LISTENER)
          && !(ourProxy && listener.equals("haproxy"))) {
        problems.error(
            ProvisionError.HOST_PORT_IN_USE,
            "port " + port + " is already in use by " + listener,
            "Stop that process. To find it, run `ss -ltnp 'sport = :%s'`.".formatted(port));
      }
    }
  }

  /** Whether the file system at {@code point} has room for all folders that are on it. */
  private static void checkRoom(
      String point, List<HostSettings.Mount> folders, HostProblems problems) {
    long free = folders.stream().mapToLong(HostSettings.Mount::freeMib).min().orElse(0);
    long needed =
        folders.stream().mapToLong(mount -> ROOM_MIB.getOrDefault(mount.folder(), 0L)).sum();
    if (free < needed) {
      problems.error(
          ProvisionError.NOT_ENOUGH_DISK_SPACE,
          "%s has %s MiB free, but a node needs %s MiB there for %s"
              .formatted(
                  point,
                  free,
                  needed,
                  folders.stream()
                      .map(HostSettings.Mount::folder)
                      .collect(Collectors.joining(", "))),
          "Free disk space on the host.");
    }
  }
}
