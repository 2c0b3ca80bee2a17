package dev.mainstay.features.autopilot.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Prints the seconds of five decisions for 1,000 Pending pods, beside 200 nodes with 4,000 pods.
 */
final class DecisionBench {
  private DecisionBench() {}

  static void main() throws InterruptedException {
    FakeCluster cluster = new FakeCluster("", "app: {count: {max: 1000}}");
    String apart =
        ", affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:"
            + " [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: %s}}}]}}";
    String spread =
        ", topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, maxSkew: 1,"
            + " whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: %s}}}]";
    List<String> rules = List.of("", "", apart, spread);
    for (int node = 1; node <= 200; node++) {
      cluster.join("app" + node, "small", node % 2 == 0 ? "a" : "b");
      for (int pod = 0; pod < 20; pod++) {
        cluster.add(
            "old" + pod,
            1,
            "app" + node,
            FakeCluster.cpu("95m") + rules.get(pod % 4).formatted("old" + pod));
      }
    }
    cluster.pass(Duration.ofHours(1));
    for (int workload = 0; workload < 100; workload++) {
      cluster.add(
          "new" + workload,
          10,
          "",
          FakeCluster.cpu((150 + 5 * workload) + "m")
              + rules.get(workload % 4).formatted("new" + workload));
    }
    for (int round = 0; round < 5; round++) {
      long start = System.nanoTime();
      assertThat(cluster.assess().growth()).hasSizeGreaterThan(100);
      System.out.printf(Locale.ROOT, "%.2f%n", (System.nanoTime() - start) / 1e9);
    }
  }
}
