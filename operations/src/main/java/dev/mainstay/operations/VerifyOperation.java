package dev.mainstay.operations;

import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.cluster.verify.RunVerification;
import dev.mainstay.cluster.verify.Verification;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Proves with test pods that a cluster works. It takes the cluster lock, so that no drain meets
 * those pods.
 */
public record VerifyOperation(ManagedCluster cluster) {

  /** A request on {@code stop} ends the test with a failure, after its pods are deleted. */
  public Verification run(StopSignal stop, Consumer<String> progress) throws InterruptedException {
    try (Hosts hosts = cluster.connect();
        ClusterLock _ = cluster.lock(hosts)) {
      return new RunVerification(hosts, cluster.clock(), stop, progress)
          .run(
              cluster.spec(),
              () -> {
                ClusterStatus status =
                    new ShowStatus(hosts, cluster.clock())
                        .show(cluster.spec(), Duration.ofSeconds(10));
                return List.copyOf(
                    status
                        .causes()
                        .group(status.problems().stream().filter(Problem::isError).toList())
                        .keySet());
              });
    }
  }
}
