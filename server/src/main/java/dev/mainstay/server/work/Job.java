package dev.mainstay.server.work;

/** A kind of background work. Each lane has its own threads, so checks never delay a run. */
public enum Job {
  /** Plans a run. Its id is that of the run. */
  PLAN(Lane.RUNS),
  /** Executes an approved run. Its id is that of the run. */
  EXECUTE(Lane.RUNS),
  /** Calls a webhook. Its id is that of the delivery. */
  DELIVER(Lane.RUNS),
  /** Checks the health of a cluster, and repeats. Its id is the cluster's name. */
  CHECK(Lane.STATUS),
  /** Inspects drift, certificates and backups, and repeats. Its id is the cluster's name. */
  INSPECT(Lane.DRIFT),
  /** Runs for as long as a cluster has autopilot. Its id is the cluster's name. */
  WATCH(Lane.AUTOPILOT);

  final Lane lane;

  Job(Lane lane) {
    this.lane = lane;
  }

  enum Lane {
    RUNS("run_jobs", 32),
    // An unreachable cluster occupies a thread for about 20 seconds.
    STATUS("status_jobs", 20),
    DRIFT("drift_jobs", 2),
    // Each cluster with autopilot occupies a thread.
    AUTOPILOT("autopilot_jobs", 1000);

    final String table;
    final int threads;

    Lane(String table, int threads) {
      this.table = table;
      this.threads = threads;
    }
  }
}
