package dev.mainstay.operations.diagnosis;

import dev.mainstay.cluster.logs.FollowLogs;
import dev.mainstay.cluster.logs.LogQuery;
import dev.mainstay.cluster.logs.Logs;
import dev.mainstay.cluster.logs.ReadLogs;
import dev.mainstay.engine.Wait;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Reads the logs of system components over SSH. It takes no lock, and works while the API is down.
 */
public record LogsOperation(ManagedCluster cluster) {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  public Logs read(LogQuery query) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      return new ReadLogs(hosts).read(query);
    }
  }

  /**
   * Passes the result of the query, and then each batch of new lines, to {@code wantsMore} until it
   * returns false.
   */
  public void follow(LogQuery query, Predicate<Logs> wantsMore) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      FollowLogs logs = new FollowLogs(hosts, query, cluster.clock());
      Wait.forever().every(PAUSE).untilTrue(() -> !wantsMore.test(logs.next()));
    }
  }
}
