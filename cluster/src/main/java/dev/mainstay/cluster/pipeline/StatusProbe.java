package dev.mainstay.cluster.pipeline;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.List;

/**
 * A feature's queries for the status. A watch reuses it, so it may keep state. The probes of all
 * features run in parallel.
 */
public interface StatusProbe {
  /** Starts the queries that need no facts about the nodes. */
  default void begin(ClusterSpec file) {}

  /** {@code timeout} is how long the status waits for a host that may be down. */
  Findings finish(ClusterState cluster, Duration timeout) throws InterruptedException;

  /** A feature's part of the status. */
  record Findings(List<Problem> problems, List<Endpoint> endpoints, List<Machine> spares) {
    public Findings(List<Problem> problems) {
      this(problems, List.of(), List.of());
    }
  }

  /** An API address, with its key in the cluster file and the masters that hold it. */
  record Endpoint(String key, String url, boolean responds, List<String> holders) {}

  /** A machine that is not a node. */
  record Machine(NodeSpec spec, String state) {}
}
