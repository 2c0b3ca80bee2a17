package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.server.health.SizeHistory;
import dev.mainstay.server.storage.Database;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SizeChartIT {
  @Test
  void theNodesPageChartsTheLastThirtyDays(@TempDir Path directory) {
    try (RunningServer running = new RunningServer(directory);
        Database database = running.storage.openDatabase()) {
      running.addCluster("demo");
      assertThat(running.browser.get("/clusters/demo/nodes").body())
          .doesNotContain("Size over time");
      SizeHistory sizes = new SizeHistory(database);
      Instant now = running.clock.instant();
      for (int[] size : new int[][] {{40, 9}, {20, 4}, {10, 7}, {5, 5}}) {
        Optional<ProvidedCluster.Cost> cost =
            Optional.of(new ProvidedCluster.Cost(new BigDecimal(size[1] + "0.50"), "<EUR>"));
        sizes.add(
            "demo",
            new SizeHistory.Size(
                now.minus(Duration.ofDays(size[0])), size[1], cost.filter(_ -> size[1] != 7)));
      }
      assertThat(running.browser.get("/clusters/demo/nodes").body())
          .contains(
              "5 now, between 4 and 7",
              "x1=\"50.00%\" x2=\"75.00%\" y1=\"0\"",
              "&lt;EUR&gt;",
              "50.50 now, between 40.50 and 50.50");
    }
  }
}
