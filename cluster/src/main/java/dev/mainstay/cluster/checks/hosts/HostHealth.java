package dev.mainstay.cluster.checks.hosts;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.upkeep.UpkeepReport;
import dev.mainstay.model.Address;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The health of one host, as {@code checks/hosts/prelude-health.sh} reports it.
 *
 * @param backends the masters that the local proxy forwards to, except the fallback. A master lists
 *     only itself, as {@code self}, which is up while its API server is running
 * @param lost the backends that have failed their health checks for some time
 * @param serving whether the host is a master whose own proxy has seen its API server ready for
 *     some time
 * @param backup the outcome of the scheduled etcd backups; empty before the first attempt
 * @param pods the namespace and name of one pod for each address range in use on the host, by pod
 *     address
 * @param stalledPeers the tunnel addresses of nodes that did not respond to a full-size packet
 * @param uploads the state of the uploads to the backup bucket; empty if the host did not respond
 */
public record HostHealth(
    List<Backend> backends,
    Set<String> lost,
    boolean serving,
    Optional<OwnBackup> backup,
    Map<Address, String> pods,
    List<String> stalledPeers,
    UpkeepReport upkeep,
    Optional<BackupUploads> uploads) {
  /** A master as a proxy sees it. */
  public record Backend(String name, boolean up) {}

  /** A master, as its own proxy calls it. */
  private static final String SELF = "self";

  public static final HostHealth NONE =
      new HostHealth(
          List.of(),
          Set.of(),
          false,
          Optional.empty(),
          Map.of(),
          List.of(),
          UpkeepReport.NONE,
          Optional.empty());
  // the others' proxies need three probes, a second apart, to see a master that came back
  private static final Duration A_WHILE = Duration.ofSeconds(10);

  /**
   * The state of a master's scheduled backups.
   *
   * @param lastTryWentWell whether the last attempt produced a verified backup
   * @param age the age of the last verified backup by the host's clock; negative if it is dated in
   *     the future, and empty if there is none
   */
  record OwnBackup(boolean lastTryWentWell, Optional<Duration> age) {}

  public HostHealth {
    backends = List.copyOf(backends);
    lost = Set.copyOf(lost);
    pods = Map.copyOf(pods);
    stalledPeers = List.copyOf(stalledPeers);
  }

  /** The backends, where a master's own API server has the name of that {@code node}. */
  public List<Backend> backendsOf(NodeSpec node) {
    return backends.stream()
        .map(one -> one.name().equals(SELF) ? new Backend(node.name().value(), one.up()) : one)
        .toList();
  }

  public static HostHealth parse(String text) {
    return of(HostReport.parse(text));
  }

  public static HostHealth of(HostReport report) {
    List<Backend> backends = new ArrayList<>();
    Set<String> lost = new HashSet<>();
    boolean serving = false;
    boolean alive = true; // also of a master that is not finished, whose proxy does not watch it
    for (String line : report.all("backend")) {
      String[] words = line.split(" ", -1);
      if (words.length < 3) {
        continue;
      }
      String server = words[1];
      String state = words[2];
      boolean settled = isForAWhile(words[words.length - 1]);
      if (words[0].equals("masters") && !server.startsWith("last-")) {
        // the way to itself has no check ("no check"): whether it is alive is asked beside it
        backends.add(new Backend(server, state.startsWith("UP") || state.equals("no")));
        // "DOWN 1/3" is one whose probes succeed again
        if (state.equals("DOWN") && words.length == 4 && settled) {
          lost.add(server);
        }
      } else if (words[0].equals("ready")) {
        serving = state.startsWith("UP") && settled;
      } else if (words[0].equals("alive")) {
        alive = state.startsWith("UP");
      }
    }
    if (!alive) {
      backends.replaceAll(one -> one.name().equals(SELF) ? new Backend(SELF, false) : one);
    }
    Map<Address, String> pods = new HashMap<>();
    report
        .byPath("pod")
        .forEach((address, pod) -> Address.parse(address).ifPresent(valid -> pods.put(valid, pod)));
    return new HostHealth(
        backends,
        lost,
        serving,
        report.byName("backup").entrySet().stream()
            .findFirst()
            .map(line -> new OwnBackup(line.getKey().equals("1"), age(line.getValue()))),
        pods,
        report.all("stalled-peer").stream()
            .flatMap(peer -> Address.parse(peer).stream())
            .map(Address::value)
            .toList(),
        UpkeepReport.of(report),
        Optional.of(BackupUploads.of(report)));
  }

  /** {@code seconds} are empty where HAProxy does not count them: for a server without checks. */
  private static boolean isForAWhile(String seconds) {
    return seconds(seconds).filter(since -> since.compareTo(A_WHILE) >= 0).isPresent();
  }

  private static Optional<Duration> age(String word) {
    return word.startsWith("-") ? seconds(word.substring(1)).map(Duration::negated) : seconds(word);
  }

  private static Optional<Duration> seconds(String word) {
    return word.matches("[0-9]{1,18}")
        ? Optional.of(Duration.ofSeconds(Long.parseLong(word)))
        : Optional.empty();
  }
}
