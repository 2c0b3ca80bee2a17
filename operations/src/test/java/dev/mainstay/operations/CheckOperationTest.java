package dev.mainstay.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CheckOperationTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {min: 0, max: 2} | {scale: {}}                                  | 0 | ''
          {min: 0, max: 2} | {replace: {}}                                | 0 | scaling-off
          1                | {scale: {}}                                  | 0 | scaling-off
          0                | {replace: {}}                                | 0 | no-schedulable-nodes
          1                | {alerts: {webhook: {env: UNSET}}}            | 0 | ''
          1                | {alerts: {webhook: "htp://127.0.0.1/token"}} | 3 | alert-url-invalid
          """)
  void theKeysOfAutopilotAreCheckedWithoutACluster(
      String count, String autopilot, int exit, String codes) {
    String text =
        """
        name: demo
        kubernetes: 1.36.3
        provider: {id: i, command: /usr/bin/true, machine: {type: small, locations: [a], image: i}}
        masters: 1
        workers: {app: {count: %s}}
        autopilot: %s
        """
            .formatted(count, autopilot);
    CheckOperation.Result result =
        CheckOperation.file(ClusterFile.decode(text, Path.of("/cluster.yaml"), Path.of("/")));
    assertThat(result.exitCode()).as(result.toString()).isEqualTo(exit);
    assertThat(
            result.problems().stream()
                .map(problem -> problem.code().id())
                .collect(Collectors.joining(" ")))
        .isEqualTo(codes);
    assertThat(result.toString()).doesNotContain("127.0.0.1/token");
  }
}
