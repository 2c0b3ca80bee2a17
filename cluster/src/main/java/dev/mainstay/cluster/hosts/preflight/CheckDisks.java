package dev.mainstay.cluster.hosts.preflight;

import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.RemoteCommand;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures how long the masters' disks take to sync a write, which etcd waits for on every change.
 */
public record CheckDisks(Hosts hosts) {
  private static final Pattern SYNCED = Pattern.compile("synced ([0-9]{1,12})\n");
  // etcd asks for less than 10 ms (https://etcd.io/docs/v3.6/faq/); our measure has some of its own
  private static final long MOST_MICROS = 20_000;

  /** A warning for each master whose disk is slow. */
  public List<Problem> check(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    return FanOut.present(facts.reachable(spec.masters()), node -> problem(node, measure(node)));
  }

  private String measure(NodeSpec master) throws InterruptedException {
    try {
      return hosts
          .login(master)
          .run(RemoteCommand.of(Scripts.script("hosts/preflight/sync-time")))
          .stdout();
    } catch (Failure lost) {
      return "";
    }
  }

  static Optional<Problem> problem(NodeSpec master, String said) {
    Matcher synced = SYNCED.matcher(said);
    if (!synced.matches() || Long.parseLong(synced.group(1)) <= MOST_MICROS) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.warning(
            ProvisionError.ETCD_DISK_SLOW,
            master.name() + " (" + master.address() + ")",
            "the disk is too slow for etcd: syncing a write takes %d ms"
                .formatted(Long.parseLong(synced.group(1)) / 1000),
            "Put /var/lib/etcd on an SSD. If syncing takes more than 10 ms, etcd may hold leader"
                + " elections under load."));
  }
}
