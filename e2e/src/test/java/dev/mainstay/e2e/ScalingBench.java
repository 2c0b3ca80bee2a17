package dev.mainstay.e2e;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * The rounds of bench/scaling. It prints a line {@code sample SERIES VALUE} for each measurement.
 */
final class ScalingBench {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private final RentedCluster rented;
  private final Cluster cluster;

  private ScalingBench(RentedCluster rented) {
    this.rented = rented;
    this.cluster = rented.cluster;
  }

  static void main(String[] arguments) throws Exception {
    try (RentedCluster rented = new RentedCluster("scaling", ScalingE2E.KEYS)) {
      rented.cluster.succeeds("apply", "--yes");
      ScalingBench bench = new ScalingBench(rented);
      for (int round = 0; round < Integer.parseInt(arguments[0]); round++) {
        for (int nodes : round % 2 == 0 ? List.of(1, 3) : List.of(3, 1)) {
          bench.grow(nodes);
        }
      }
      bench.idle();
      System.out.println(rented.log("m1"));
    }
  }

  private static void sample(String series, double value) {
    System.out.printf(Locale.ROOT, "sample %s %.2f%n", series, value);
  }

  private static double seconds(Instant from, Instant to) {
    return Duration.between(from, to).toMillis() / 1000.0;
  }

  private void awaitZero() {
    rented.load(0);
    await().atMost(LIMIT).until(() -> rented.account.names().size() == 2);
    // The pause ends at another moment of autopilot's round each time.
    await()
        .pollDelay(Duration.ofMillis(5000 + System.nanoTime() % 10_000))
        .atMost(LIMIT)
        .until(() -> true);
  }

  private void grow(int nodes) {
    awaitZero();
    int before = rented.account.orders.size();
    rented.load(nodes);
    // The pods are created only after the Deployment has changed.
    Instant scaled = Instant.now();
    await().atMost(LIMIT).until(() -> rented.account.orders.size() == before + nodes);
    sample("order", seconds(scaled, rented.account.orders.get(before)));
    cluster.kubectl("rollout status deployment/load --timeout 9m");
    Instant running = Instant.now();
    Instant booted =
        rented.account.names().stream()
            .filter(name -> name.startsWith("app"))
            .map(name ->
                cluster
                    .on(name, "date -uIns -r /var/lib/cloud/instance/boot-finished")
                    .strip()
                    .replace(',', '.'))
            .map(Instant::parse)
            .max(Comparator.naturalOrder())
            .orElseThrow();
    sample(nodes + ".running", seconds(booted, running));
  }

  /** The CPU time is that of the service. Its scripts run under sshd. */
  private void idle() {
    awaitZero();
    String process = "/proc/$(systemctl show -P MainPID mainstay-autopilot)";
    String ticks = "awk '{print $14 + $15}' " + process + "/stat";
    for (int i = 0; i < 5; i++) {
      List<String> lines =
          cluster
              .on(
                  "m1",
                  "%1$s; sleep 30; %1$s; awk '/VmRSS/ {print $2}' %2$s/status"
                      .formatted(ticks, process))
              .lines()
              .toList();
      sample("cpu", (Double.parseDouble(lines.get(1)) - Double.parseDouble(lines.get(0))) / 30);
      sample("memory", Double.parseDouble(lines.get(2)) * 1024 / 1e6);
    }
  }
}
