package dev.mainstay.e2e.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ResultsTest {
  @Test
  void aResumedRunKnowsWhatRemainsAndReportsEveryFailure(@TempDir Path directory)
      throws IOException {
    Path report =
        Files.writeString(
            directory.resolve("ginkgo.json"),
            """
            [{"SpecReports": [
              {"LeafNodeType": "SynchronizedBeforeSuite", "State": "passed"},
              {"LeafNodeType": "It", "ContainerHierarchyTexts": ["DNS"], "LeafNodeText": "works", "State": "passed", "RunTime": 0},
              {"LeafNodeType": "It", "LeafNodeText": "flaky", "State": "failed", "RunTime": 3000000000, "Failure": {"Message": "timeout"}},
              {"LeafNodeType": "It", "LeafNodeText": "unfit", "State": "skipped", "RunTime": 0, "Failure": {"Message": "needs 3 nodes"}},
              {"LeafNodeType": "It", "LeafNodeText": "stopped", "State": "interrupted", "RunTime": 0, "Failure": {"Message": "by user"}},
              {"LeafNodeType": "It", "LeafNodeText": "later", "State": "skipped", "RunTime": 0}]}]
            """);
    List<String> tests = List.of("DNS works", "flaky", "unfit", "stopped", "later");
    new Results(directory).add(Attempt.readAll(report));

    Results resumed = new Results(directory);
    resumed.add(List.of(new Attempt("flaky", "passed", 1, "")));

    assertThat(resumed.notStarted(tests)).containsExactly("stopped", "later");
    assertThat(resumed.notPassed(tests)).containsExactly("unfit", "stopped", "later");
    assertThat(resumed.report(tests))
        .startsWith("2 of 5 tests passed.")
        .contains(
            "flaky\n  failed after 3 s\n  timeout\n  passed after 1 s",
            "needs 3 nodes",
            "later\n  did not run")
        .doesNotContain("DNS");
  }
}
