package dev.mainstay.cluster.provision;

import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.hosts.HostSettings;
import dev.mainstay.cluster.hosts.NodeIdentity;
import dev.mainstay.cluster.hosts.Stage;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.model.ApiServerFlags;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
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
 * Whether hosts can carry their nodes: everything that would make kubeadm, etcd or kubelet fail
 * later, found before anything is changed. A pure function of what was observed.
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
  private static final List<Integer> WORKER_PORTS = List.of(7443, 7445, 10248, 10249, 10250, 10256);

  private Preflight() {}

  /** All problems, in the file's order of nodes; an empty list where every host is fit. */
  public static List<Problem> check(ClusterSpec spec, ClusterFacts facts) {
    List<Problem> problems = new ArrayList<>();
    Map<String, NodeSpec> machineIds = new HashMap<>();
    Map<String, NodeSpec> hostnames = new HashMap<>();
    for (NodeSpec node : spec.nodes()) {
      Optional<HostFacts> host = facts.host(node.name());
      if (host.isEmpty()) {
        continue;
      }
      String where = node.name() + " (" + node.address() + ")";
      HostFacts seen = host.get();
      checkOwner(spec, node, seen, where, problems);
      NodeSpec twin = machineIds.putIfAbsent(seen.machineId(), node);
      if (twin != null) {
        problems.add(
            Problem.error(
                where,
                "has the same machine id as " + twin.name() + ": " + seen.machineId(),
                "if it is a clone: rm /etc/machine-id /var/lib/dbus/machine-id,"
                    + " systemd-machine-id-setup, reboot; else two names lead to one machine"));
      }
      NodeSpec namesake = hostnames.putIfAbsent(seen.hostname(), node);
      if (namesake != null) {
        Problem same =
            Problem.error(
                where,
                "has the same hostname as " + namesake.name() + ": " + seen.hostname(),
                "hostnamectl set-hostname " + node.name());
        boolean nodes =
            seen.isNode() && facts.host(namesake.name()).filter(HostFacts::isNode).isPresent();
        problems.add(nodes ? same.asWarning() : same);
      }
      List<Problem> ofMachine = new ArrayList<>();
      checkMachine(spec, node, seen, where, ofMachine);
      HostAddresses.checkFamilies(spec, node, seen, where, ofMachine);
      seen.settings()
          .nameserversGone()
          .filter(seen.settings().resolvConf()::equals)
          .filter(_ -> !spec.settings().kubelet().containsKey("resolvConf"))
          .ifPresent(gone ->
              ofMachine.add(
                  Problem.error(
                      where,
                      gone + " is not there, and kubelet starts no pod without it",
                      "write it anew: a line \"nameserver ADDRESS\" each")));
      if (seen.hasOwnResolvConf(spec)) {
        checkOwnResolvConf(spec, seen, where, ofMachine);
      } else {
        checkNameservers(seen, isLeftOut(spec, seen, facts), where, ofMachine);
      }
      if (node.isMaster()) {
        checkFilesOfApiServer(spec, seen, where, ofMachine);
      }
      // a node that is there must not keep the others from being repaired
      ofMachine.forEach(problem -> problems.add(seen.isNode() ? problem.asWarning() : problem));
      checkWay(node, seen, where, problems);
      if (seen.stage() == Stage.EMPTY || node.ssh().name().isPresent()) {
        HostAddresses.checkAddress(node, seen, where, problems);
      }
      if (seen.stage() == Stage.EMPTY) {
        checkRoom(node, seen, where, problems);
        HostHazards.check(spec, seen, where, problems);
        if (seen.wantsReboot()) {
          problems.add(
              Problem.warning(
                  where,
                  "its packages want a reboot of the host",
                  "reboot it now: once it is a node, its pods have to leave it first"));
        }
      }
    }
    return problems;
  }

  private static void checkOwner(
      ClusterSpec spec, NodeSpec node, HostFacts seen, String where, List<Problem> problems) {
    if (seen.identity().isPresent()) {
      NodeIdentity identity = seen.identity().get();
      if (!identity.cluster().equals(spec.name().value())
          || !identity.node().equals(node.name().value())
          || !identity.role().equals(node.role().word())) {
        problems.add(
            Problem.error(
                where,
                "is already "
                    + identity.role()
                    + " "
                    + identity.node()
                    + " of cluster "
                    + identity.cluster(),
                identity.cluster().equals(spec.name().value())
                    ? "is the address right? A node keeps its name and role: to change them, take"
                        + " the line of %1$s out, run mainstay apply --remove %1$s, then add the new line"
                            .formatted(identity.node())
                    : "is the address right, and name: in the file, which a cluster keeps? mainstay"
                        + " reset with the file of "
                        + identity.cluster()
                        + " would free the host, and destroy that cluster"));
      }
      if (!identity.machineId().isEmpty() && !identity.machineId().equals(seen.machineId())) {
        problems.add(
            Problem.error(
                where,
                "was made a node when its machine id was %s; now it is %s: is it a clone of %s?"
                    .formatted(identity.machineId(), seen.machineId(), identity.node()),
                "give the node's own machine this address. If the id was changed on purpose, write"
                    + " it into "
                    + NodeIdentity.PATH
                    + " on the host"));
      }
    } else if (seen.foreignNode().isPresent()) {
      String about =
          Stream.of(seen.clusterEndpoint(), seen.foreignNode().get())
              .filter(text -> !text.isEmpty())
              .collect(Collectors.joining("; "));
      problems.add(
          Problem.error(
              where,
              "is a node of another cluster, which is running"
                  + (about.isEmpty() ? "" : " (" + about + ")"),
              "name a free host. If this one is to leave that cluster: drain and delete its node"
                  + " there, then stop what runs it"));
    } else if (!traces(node, seen).isEmpty()) {
      problems.add(
          Problem.error(
              where,
              "carries leftovers of another cluster"
                  + (seen.clusterEndpoint().isEmpty() ? "" : " (" + seen.clusterEndpoint() + ")")
                  + ": "
                  + String.join(", ", traces(node, seen).stream().limit(3).toList()),
              "if nobody needs it any more: kubeadm reset -f there (or the other tool's uninstall),"
                  + " then remove what is left of those paths"));
    }
  }

  /** Whatever has its data where only masters have etcd's does no worker any harm. */
  private static List<String> traces(NodeSpec node, HostFacts seen) {
    return seen.traces().stream()
        .filter(trace -> node.isMaster() || !trace.equals("/var/lib/etcd/member"))
        .sorted()
        .toList();
  }

  private static void checkMachine(
      ClusterSpec spec, NodeSpec node, HostFacts seen, String where, List<Problem> problems) {
    MissingPrograms.check(spec.delivery(), seen, where, problems);
    if (Architecture.of(seen.architecture()).isEmpty()) {
      problems.add(
          Problem.error(
              where,
              "is a machine of type " + seen.architecture(),
              "x86_64 and aarch64 are supported"));
    }
    if (!seen.init().equals("systemd")) {
      problems.add(Problem.error(where, "was started by " + seen.init(), "a node needs systemd"));
    }
    checkSwap(spec, seen, where, problems);
    if (seen.clockAhead().abs().compareTo(MAX_SKEW) > 0) {
      problems.add(
          Problem.error(
              where,
              "its clock is %s %d s of this machine's"
                  .formatted(
                      seen.clockAhead().isNegative() ? "behind by" : "ahead by",
                      seen.clockAhead().abs().toSeconds()),
              "set up time synchronisation (systemd-timesyncd or chrony), here as well"));
    }
    if (node.isMaster() && seen.cpus() < MASTER_CPUS) {
      problems.add(
          Problem.error(
              where,
              "has " + seen.cpus() + " processor, a master needs " + MASTER_CPUS,
              "give it more, or make it a worker"));
    }
    long memory = node.isMaster() ? MASTER_MEMORY_MIB : WORKER_MEMORY_MIB;
    if (seen.memoryMib() < memory) {
      problems.add(
          Problem.error(
              where,
              "has %d MiB of memory, a %s needs %d"
                  .formatted(seen.memoryMib(), node.role().word(), memory),
              "give it more"));
    }
  }

  private static void checkSwap(
      ClusterSpec spec, HostFacts seen, String where, List<Problem> problems) {
    if (Boolean.FALSE.equals(spec.settings().kubelet().get("failSwapOn"))) {
      return;
    }
    if (!seen.swaps().isEmpty()) {
      problems.add(
          Problem.error(
              where,
              "swap is on: " + String.join(", ", seen.swaps()),
              Stream.concat(Stream.of("swapoff -a"), keepSwapOff(seen).stream())
                  .collect(Collectors.joining(", "))));
    } else if (!seen.settings().swapAtBoot().isEmpty()) {
      List<String> by = seen.settings().swapAtBoot();
      problems.add(
          Problem.warning(
              where,
              "swap is off, and %s turn%s it on at the next boot"
                  .formatted(String.join(" and ", by), by.size() > 1 ? "" : "s"),
              String.join(", ", keepSwapOff(seen)) + ": kubelet does not start with swap"));
    }
  }

  /** What to do so that swap stays off after the next boot, a phrase each. */
  private static List<String> keepSwapOff(HostFacts seen) {
    return seen.settings().swapAtBoot().stream()
        .map(by ->
            by.startsWith("/")
                ? "take its line out of " + by
                // systemd writes a dash in a path as \x2d
                : "systemctl mask " + (by.contains("\\") ? "'" + by + "'" : by))
        .toList();
  }

  /**
   * Whether CoreDNS has to run on {@code seen}, which lacks a nameserver that others have: where a
   * cluster begins, and where fewer than two hosts have one.
   */
  private static boolean isLeftOut(ClusterSpec spec, HostFacts seen, ClusterFacts facts) {
    long others = facts.hosts().values().stream().filter(host -> host.nameservers() > 0).count();
    return seen.nameservers() == 0
        && !facts.clusterExists()
        && others > 0
        && (others < 2 || facts.founder(spec).name().equals(seen.node()));
  }

  /** Kubelet starts no pod without that file, and kube-apiserver does not start without its own. */
  private static void checkOwnResolvConf(
      ClusterSpec spec, HostFacts seen, String where, List<Problem> problems) {
    String file = spec.settings().nameserverFile().orElse("");
    if (!seen.files().containsKey(file)) {
      problems.add(
          Problem.error(
              where,
              file + " is not there, and kubelet is to take pods' nameservers from it",
              "write it on every host, a line \"nameserver ADDRESS\" each, or take kubelet:"
                  + " {resolvConf: ...} out of the file"));
    }
  }

  private static void checkFilesOfApiServer(
      ClusterSpec spec, HostFacts seen, String where, List<Problem> problems) {
    ApiServerFlags.onHosts(spec.settings().apiServer())
        .forEach((flag, file) -> {
          if (!seen.files().containsKey(file)) {
            problems.add(
                Problem.error(
                    where,
                    file + " is not there, which kube-apiserver's " + flag + " names",
                    "put it on every master; or name a file on this machine, which apply brings"
                        + " there"));
          }
        });
  }

  private static void checkNameservers(
      HostFacts seen, boolean isLeftOut, String where, List<Problem> problems) {
    Optional<String> own = seen.settings().loopbackNameserver();
    if (isLeftOut) {
      problems.add(
          Problem.error(
              where,
              own.map(address -> "its only nameserver is its own, " + address)
                      .orElse("it knows no nameserver that pods can reach")
                  + ", and other hosts have one",
              "CoreDNS would not run there: write theirs into "
                  + seen.settings().resolvConf()
                  + ", or into a file that kubelet: {resolvConf: FILE} names"));
    } else if (own.isPresent() && seen.nameservers() == 0) {
      problems.add(
          Problem.warning(
              where,
              "its only nameserver is its own, " + own.get() + ", which pods cannot reach",
              "pods on it resolve the cluster's names alone. Write the nameservers behind it into a"
                  + " file, and name that: kubelet: {resolvConf: FILE}"));
    } else if (own.isPresent()) {
      problems.add(
          Problem.warning(
              where,
              "one of its nameservers is its own, " + own.get() + ", which pods cannot reach",
              "CoreDNS would ask itself and end with \"Loop detected\". Take that line out of "
                  + seen.settings().resolvConf()
                  + ", or write the other nameservers into a file, and name that: kubelet:"
                  + " {resolvConf: FILE}"));
    }
  }

  private static void checkWay(
      NodeSpec node, HostFacts seen, String where, List<Problem> problems) {
    Duration farthest = seen.roundTrips().farthest().orElse(Duration.ZERO);
    Duration most = ProxyTimeouts.REMOTE.limit();
    String what = "a round trip to the farthest master takes %d ms".formatted(farthest.toMillis());
    if (farthest.compareTo(most) > 0) {
      problems.add(
          Problem.warning(
              where,
              what,
              "local proxies are made for up to %d ms: beyond, living masters may be taken"
                      .formatted(most.toMillis())
                  + " for dead"));
    }
    if (node.isMaster() && farthest.compareTo(BETWEEN_MEMBERS) > 0) {
      problems.add(
          Problem.warning(
              where,
              what,
              "etcd's members are made for up to %d ms between them: beyond, leaders may change"
                      .formatted(BETWEEN_MEMBERS.toMillis())
                  + " without need; put the masters nearer to each other"));
    }
  }

  private static void checkRoom(
      NodeSpec node, HostFacts seen, String where, List<Problem> problems) {
    if (seen.diskFreeMib() < DISK_MIB && seen.artifacts().isEmpty()) {
      problems.add(
          Problem.error(
              where,
              "%d MiB are free under /var/lib, %d are needed"
                  .formatted(seen.diskFreeMib(), DISK_MIB),
              "make room there"));
    }
    List<HostSettings.Mount> used =
        seen.settings().mounts().stream()
            .filter(mount -> node.isMaster() || !mount.folder().equals("/var/lib/etcd"))
            .toList();
    if (seen.artifacts().isEmpty()) {
      used.stream()
          .collect(
              Collectors.groupingBy(
                  HostSettings.Mount::point, LinkedHashMap::new, Collectors.toList()))
          .forEach((point, its) -> checkRoom(point, its, where, problems));
    }
    for (HostSettings.Mount mount : used) {
      if (mount.readOnly()) {
        problems.add(
            Problem.error(
                where,
                "%s is mounted read-only, and %s has to be written to"
                    .formatted(mount.point(), mount.folder()),
                "mount -o remount,rw " + mount.point() + ", and change it in /etc/fstab"));
      }
      if (mount.noexec() && PROGRAMS.contains(mount.folder())) {
        problems.add(
            Problem.error(
                where,
                "%s is mounted noexec, and programs in %s have to run"
                    .formatted(mount.point(), mount.folder()),
                "mount -o remount,exec " + mount.point() + ", and change it in /etc/fstab"));
      }
    }
    if (seen.foreignNode().isPresent()) {
      return; // whoever has the ports is in use
    }
    boolean ourProxy = seen.isActive("mainstay-proxy");
    for (int port : node.isMaster() ? MASTER_PORTS : WORKER_PORTS) {
      String listener = seen.listeners().get(port);
      if (listener != null
          && !listener.equals(CheckPorts.LISTENER)
          && !(ourProxy && listener.equals("haproxy"))) {
        problems.add(
            Problem.error(
                where,
                "port " + port + " is taken by " + listener,
                "stop it: ss -ltnp 'sport = :" + port + "' shows its process"));
      }
    }
  }

  /** Whether the file system at {@code point} has room for all folders that are on it. */
  private static void checkRoom(
      String point, List<HostSettings.Mount> folders, String where, List<Problem> problems) {
    long free = folders.stream().mapToLong(HostSettings.Mount::freeMib).min().orElse(0);
    long needed =
        folders.stream().mapToLong(mount -> ROOM_MIB.getOrDefault(mount.folder(), 0L)).sum();
    if (free < needed) {
      problems.add(
          Problem.error(
              where,
              "%d MiB are free on %s for %s, %d are needed"
                  .formatted(
                      free,
                      point,
                      folders.stream()
                          .map(HostSettings.Mount::folder)
                          .collect(Collectors.joining(", ")),
                      needed),
              "make room there"));
    }
  }
}
