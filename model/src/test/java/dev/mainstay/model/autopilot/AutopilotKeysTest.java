package dev.mainstay.model.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.file.AutopilotKeys;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AutopilotKeysTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Sat 02:00-05:00 Europe/Berlin | 2027-01-02T01:00:00Z | 2027-01-02T01:00:00Z
          Sat 02:00-05:00 Europe/Berlin | 2027-01-02T04:00:00Z |
          Sat 02:00-05:00 Europe/Berlin | 2027-01-03T02:00:00Z |
          Sat 23:00-01:00 UTC           | 2027-01-03T00:30:00Z | 2027-01-02T23:00:00Z
          Sat 23:00-01:00 UTC           | 2027-01-02T00:30:00Z |
          Wed,Fri-Mon 00:00-24:00 UTC   | 2027-01-03T23:59:59Z | 2027-01-03T00:00:00Z
          02:30-05:00 Europe/Berlin     | 2027-03-28T02:00:00Z | 2027-03-28T01:30:00Z
          02:30-05:00 Europe/Berlin     | 2027-10-31T01:45:00Z | 2027-10-31T00:30:00Z
          """)
  void aWindowFollowsLocalTime(String text, Instant now, @Nullable Instant opened) {
    Window window = Window.parse(text).orElseThrow();
    assertThat(window.openSince(now)).isEqualTo(Optional.ofNullable(opened));
    assertThat(Window.parse(window.toString())).contains(window);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          autopilot: {maintenance: {window: "Sat 02:00-05:00"}}        | is not a maintenance window
          autopilot: {maintenance: {window: "Sat, 02:00-05:00 UTC"}}   | is not a maintenance window
          autopilot: {maintenance: {window: "02:00-25:00 Mars/Base"}}  | is not a maintenance window
          autopilot: {maintenance: {osUpdates: true}}                  | window is missing
          autopilot: {addresses: {search: [10.0.0.0/20, 10.1.0.0/32]}} | more than 4,096
          autopilot: {addresses: {search: ["2001:db8::/64"]}}          | more than 4,096
          autopilot: {addresses: {search: [10.0.0.7/24]}}              | 10.0.0.0/24
          autopilot: {replace: {after: 5s}}                            | from 30s
          autopilot: {replace: {mastersPerDay: 0}}                     | mastersPerDay
          autopilot: {maintenance: {window: 02:00-05:00 UTC, minimumReleaseAge: soon}} | a duration, not "soon"
          autopilot: {maintenance: {window: 02:00-05:00 UTC, drainTimeout: 0s}} | from 30s
          spares: {m1: 192.0.2.2}                                      | already has this name
          spares: {s1: 192.0.2.1}                                      | already the address of m1
          spares: {s1: {address: 192.0.2.2, pool: a}}                  | pool
          """)
  void aMistakeIsExplained(String line, String message) {
    ClusterFile.Decoded decoded =
        ClusterFile.decode(
            "name: a\nkubernetes: 1.36.8\nmasters: {m1: 192.0.2.1}\n" + line,
            Path.of("cluster.yaml"),
            Path.of("/"));
    assertThat(decoded.spec()).isEmpty();
    assertThat(decoded.problems()).singleElement().asString().contains(message);
  }

  @ParameterizedTest
  @CsvSource({"perDay: 3, 3", "mastersPerDay: 2, 2", "after: 1h, 1"})
  void theLimitForMastersDefaultsToThatForWorkers(String keys, int expected) {
    String text =
        "{name: a, kubernetes: 1.36.8, masters: {m1: 192.0.2.1}, autopilot: {replace: {%s}}}"
            .formatted(keys);
    assertThat(
            ClusterFile.decode(text, Path.of("cluster.yaml"), Path.of("/"))
                .spec()
                .orElseThrow()
                .get(AutopilotKeys.AUTOPILOT)
                .replace()
                .map(AutopilotSpec.Replace::mastersPerDay))
        .contains(expected);
  }
}
