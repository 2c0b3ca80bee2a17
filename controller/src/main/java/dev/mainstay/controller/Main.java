package dev.mainstay.controller;

import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.fencing.FenceNode;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.http.HttpKubernetes;
import dev.mainstay.controller.http.Transport;
import dev.mainstay.controller.linux.HostFiles;
import dev.mainstay.controller.linux.LinuxHost;
import dev.mainstay.controller.linux.LocalProxy;
import dev.mainstay.controller.linux.ThreadJobs;
import dev.mainstay.controller.linux.Watchdog;
import dev.mainstay.controller.report.Fencing;
import dev.mainstay.controller.report.Metrics;
import dev.mainstay.controller.report.Report;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts the node controller. The first argument has the {@link Settings} as JSON. With the further
 * arguments {@code fence NAME RENEWAL}, it fences a node that autopilot replaces, prints the name
 * of the {@link Fencing} result, and exits.
 */
public final class Main {
  private static final URI API_SERVER = URI.create("https://127.0.0.1:6443");

  /** A watch lasts four minutes. */
  private static final Duration LONGEST_JOB = Duration.ofMinutes(10);

  private static final long REPORT_MILLIS = 500;
  private static final long METRICS_MILLIS = 30_000;

  private final Settings settings;
  private final LinuxHost host;
  private final Kubernetes api;
  private final Semaphore wakeUps = new Semaphore(0);
  private final AtomicBoolean probesChanged = new AtomicBoolean();
  private String metrics = "";
  private long nextMetrics = Long.MIN_VALUE;

  private Main(Settings settings) {
    this.settings = settings;
    this.host = new LinuxHost(settings);
    this.api = new HttpKubernetes(new Transport(API_SERVER, host));
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments.length == 1 && arguments[0].equals("--version")) {
      System.out.println(
          Json.write(
              Map.of("program", "mainstay-controller", "java", Runtime.version().toString())));
      return;
    }
    Main main = new Main(Json.read(arguments[0], Settings.class));
    if (arguments.length == 4 && arguments[1].equals("fence")) {
      System.out.println(main.fence(arguments[2], arguments[3]).name());
    } else {
      main.serve();
    }
  }

  private void serve() throws IOException, InterruptedException {
    Watchdog watchdog = new Watchdog(System.getenv().getOrDefault("NOTIFY_SOCKET", ""));
    Process listener =
        LocalProxy.listen(() -> {
          probesChanged.set(true);
          wakeUps.release();
        });
    ThreadJobs jobs = new ThreadJobs(wakeUps::release);
    Controller controller = new Controller(api, host, jobs, settings);
    long nextReport = host.uptime();
    while (listener.isAlive() && jobs.stuck(LONGEST_JOB).isEmpty()) {
      long due = controller.tick(probesChanged.getAndSet(false));
      if (host.uptime() >= nextReport) {
        controller.publish(this::publish);
        watchdog.feed();
        nextReport = host.uptime() + REPORT_MILLIS;
      }
      if (wakeUps.tryAcquire(due - host.uptime(), TimeUnit.MILLISECONDS)) {
        wakeUps.drainPermits();
      }
    }
    host.log(
        "The controller exits, so that systemd restarts it: "
            + jobs.stuck(LONGEST_JOB)
                .map(job -> "the job " + job + " is stuck.")
                .orElse("it cannot receive the log of the local proxy."));
    System.exit(1);
  }

  /** The time of the last success alone does not justify frequent writes to the disk. */
  private void publish(Report report) {
    HostFiles.publish(report);
    String withoutTime =
        Metrics.of(settings, report, Instant.ofEpochSecond(report.secondsSinceSuccess()));
    if (!withoutTime.equals(metrics) || host.uptime() >= nextMetrics) {
      HostFiles.publishMetrics(Metrics.of(settings, report, host.now()));
      metrics = withoutTime;
      nextMetrics = host.uptime() + METRICS_MILLIS;
    }
  }

  private Fencing fence(String name, String renewal) throws InterruptedException {
    FenceNode fence = new FenceNode(api, host, settings);
    long deadline = host.uptime() + 2 * FenceNode.ATTEMPT_MILLIS;
    while (true) {
      Fencing result =
          fence.beforeReplacement(
              name, renewal, deadline, "true".equals(System.getenv("HAS_VOLUMES")));
      if (result != Fencing.WAITING || host.uptime() > deadline) {
        return result;
      }
      Thread.sleep(Duration.ofSeconds(2));
    }
  }
}
