package dev.mainstay.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.operations.run.SharedHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SharedHistoryTest extends OperationCase {
  SharedHistoryTest(@TempDir Path directory) throws IOException {
    super(directory);
  }

  @Test
  void aRunIsRecordedWithItsOutcome() throws InterruptedException {
    failOn("w1", HostScript.RESET);
    run(new ResetOperation(cluster()));
    await()
        .untilAsserted(() ->
            assertThat(hosts.runRecords)
                .allMatch(json -> json.contains("\"command\":\"reset\""))
                .anyMatch(json -> json.contains("\"outcome\":\"\""))
                .anyMatch(json -> json.contains("\"outcome\":\"failed\"")));
  }

  @Test
  void aFrontEndWithItsOwnHistoryRecordsNothing() throws Exception {
    Path marker = SharedHistory.optOutFile(cluster().file());
    Files.createDirectories(marker.resolveSibling(""));
    Files.createFile(marker);
    assertThat(run(new ResetOperation(cluster())).exitCode()).isZero();
    assertThat(hosts.runRecords).isEmpty();
  }
}
