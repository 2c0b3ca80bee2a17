package dev.mainstay.server.work;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.exceptions.DbSchedulerException;
import com.github.kagkarlsson.scheduler.task.CompletionHandler;
import com.github.kagkarlsson.scheduler.task.Task;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Words;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Mutable: runs jobs on one of the instances that share the database. If an instance stops sending
 * heartbeats, another one starts its jobs again within 30 seconds, so a job must be repeatable.
 */
public final class Jobs implements AutoCloseable {
  /** How long {@link #close} waits for the runs that are being executed. */
  public static final Duration LONGEST_STOP = Duration.ofMinutes(15);

  private static final Duration HEARTBEAT = Duration.ofSeconds(4);
  private static final int MISSED_HEARTBEATS = 5;
  private static final Duration RETRY = Duration.ofSeconds(30);

  private final Database database;
  private final Clock clock;
  private final Log log;
  private final Map<Job.Lane, Scheduler> schedulers = new EnumMap<>(Job.Lane.class);
  private final Map<Job, Worker> workers = new ConcurrentHashMap<>();
  private final CountDownLatch closing = new CountDownLatch(1);

  /** Each run that is being executed holds one permit. */
  private final Semaphore executions = new Semaphore(Job.Lane.RUNS.threads);

  /** Does one job. */
  @FunctionalInterface
  public interface Worker {
    /** Returns when to run the job again, or empty if it is finished. */
    Optional<Instant> run(String id) throws InterruptedException;
  }

  /** Accepts jobs, but runs none before {@link #start}. */
  public Jobs(Database database, Clock clock, Log log) {
    this.database = database;
    this.clock = clock;
    this.log = log;
    for (Job.Lane lane : Job.Lane.values()) {
      List<Task<?>> tasks =
          Stream.of(Job.values()).filter(job -> job.lane == lane).<Task<?>>map(this::task).toList();
      schedulers.put(
          lane,
          Scheduler.create(database.dataSource(), tasks)
              .tableName(lane.table)
              .clock(clock::instant)
              .threads(lane.threads)
              .pollingInterval(Duration.ofSeconds(1))
              .heartbeatInterval(HEARTBEAT)
              .missedHeartbeatsLimit(MISSED_HEARTBEATS)
              .enableImmediateExecution()
              // A job that is interrupted is repeated.
              .shutdownMaxWait(Duration.ofMillis(lane == Job.Lane.RUNS ? 5000 : 200))
              .build());
    }
  }

  private Task<Void> task(Job job) {
    return Tasks.custom(Words.of(job), Void.class)
        .onDeadExecutionRevive()
        .execute((instance, _) -> run(job, instance.getId()));
  }

  private CompletionHandler<Void> run(Job job, String id) {
    Optional<Instant> next = attempt(job, id);
    return (completion, operations) ->
        next.ifPresentOrElse(at -> operations.reschedule(completion, at), operations::remove);
  }

  private Optional<Instant> attempt(Job job, String id) {
    int permits = job == Job.EXECUTE ? 1 : 0;
    executions.acquireUninterruptibly(permits);
    try {
      return isClosing()
          ? Optional.of(clock.instant())
          : Objects.requireNonNull(workers.get(job)).run(id);
    } catch (InterruptedException stopped) {
      return Optional.of(clock.instant());
    } catch (RuntimeException failed) {
      if (isClosing()) {
        return Optional.of(clock.instant());
      }
      log.unexpected("The job " + Words.of(job) + " " + id, failed);
      return Optional.of(clock.instant().plus(RETRY));
    } finally {
      executions.release(permits);
    }
  }

  /** Starts to run jobs. There must be a worker for each kind. */
  public void start(Map<Job, Worker> all) {
    workers.putAll(all);
    schedulers.values().forEach(Scheduler::start);
  }

  /** Runs a job as soon as possible. It does nothing if the job is running. */
  public void submit(Job job, String id) {
    TaskInstance<Void> instance = new TaskInstance<>(Words.of(job), id);
    try {
      if (!scheduler(job).scheduleIfNotExists(instance, clock.instant())) {
        scheduler(job).reschedule(instance, clock.instant());
      }
    } catch (DbSchedulerException runningOrFinished) {
      // If the job is needed and missing, the next call of ensure() creates it.
    }
  }

  /** Creates those of the jobs that do not exist, for example after a crash. */
  public void ensure(Job job, List<String> ids) {
    Set<String> present =
        new HashSet<>(
            database.texts(
                "SELECT task_instance FROM " + job.lane.table + " WHERE task_name = ?", job));
    ids.stream()
        .filter(id -> !present.contains(id))
        .takeWhile(_ -> !Thread.currentThread().isInterrupted())
        .forEach(id -> submit(job, id));
  }

  /** Whether this instance is shutting down. A long job should then return soon. */
  public boolean isClosing() {
    return closing.getCount() == 0;
  }

  /** Waits for {@code duration}, or until this instance shuts down. */
  public void pause(Duration duration) throws InterruptedException {
    var _ = closing.await(duration.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Scheduler scheduler(Job job) {
    return Objects.requireNonNull(schedulers.get(job.lane));
  }

  @Override
  public void close() {
    closing.countDown();
    if (!workers.isEmpty()) {
      // A paused scheduler still sends heartbeats, so no other instance takes the runs over.
      schedulers.values().forEach(Scheduler::pause);
      awaitExecutions();
      try (ExecutorService stopping = Executors.newVirtualThreadPerTaskExecutor()) {
        schedulers.values().forEach(scheduler -> stopping.execute(scheduler::stop));
      }
    }
  }

  private void awaitExecutions() {
    int all = Job.Lane.RUNS.threads;
    try {
      if (!executions.tryAcquire(all, 5, TimeUnit.SECONDS)) {
        log.line(
            "Waiting up to "
                + LONGEST_STOP.toMinutes()
                + " minutes for the runs that are changing clusters.");
        if (!executions.tryAcquire(all, LONGEST_STOP.toSeconds(), TimeUnit.SECONDS)) {
          return;
        }
      }
      executions.release(all);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Starts a status check and a drift check of the cluster. */
  public void recheck(String cluster) {
    submit(Job.CHECK, cluster);
    submit(Job.INSPECT, cluster);
  }
}
