package dev.mainstay.cluster.failover;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;

/**
 * For how long each master has had a working API, and no sign of life from one node. Masters that
 * do not respond are missing.
 */
public record DeadVotes(List<Duration> durations) {
  public static DeadVotes query(RemoteScripts remote, List<NodeSpec> masters, KubernetesName node)
      throws InterruptedException {
    return new DeadVotes(
        FanOut.present(
            masters,
            master ->
                new Queries(remote)
                    .run(master, "failover/dead-for", List.of(node.value()), Duration.ofSeconds(10))
                    .map(String::strip)
                    .filter(seconds -> seconds.matches("\\d{1,10}"))
                    .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))));
  }

  /** Whether a majority of all {@code masters} has seen the node dead for at least {@code time}. */
  public boolean agreeOn(Duration time, int masters) {
    return durations.stream().filter(duration -> duration.compareTo(time) >= 0).count()
        >= Quorum.of(masters);
  }
}
