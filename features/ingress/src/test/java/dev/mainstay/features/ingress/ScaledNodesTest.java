package dev.mainstay.features.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Groups;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScaledNodesTest {
  private static final String RANGE = "app: {count: {min: %d, max: 3}}";

  @TempDir Path directory = Path.of("");

  private String problems(String nodes, String expose) throws IOException {
    String text =
        "name: a\nkubernetes: 1.36.3\nprovider: {command: /bin/sh, machine: {type: t, locations: a, image: i}}\n%s\naddons: {ingress: {expose: %s}}"
            .formatted(nodes, expose);
    return ClusterFile.read(Files.writeString(directory.resolve("cluster.yaml"), text), directory)
        .problems()
        .toString();
  }

  @Test
  void dnsNeverNeedsTheAddressOfAScaledNode() {
    ClusterSpec spec =
        Groups.spec(
            "",
            "masters: 1\nworkers: {w: {count: 1}, %s}\naddons: {ingress: {expose: nodes}}"
                .formatted(RANGE.formatted(2)));
    assertThat(PublicAddresses.of(spec)).containsExactly("10.77.0.12");
  }

  @ParameterizedTest
  @CsvSource({"nodes, 2, fixed count", "provider, 0, at least 1"})
  void someNodeMustAlwaysServeTheIngress(String expose, int min, String advice) throws IOException {
    assertThat(problems("masters: 1\nworkers: {%s}".formatted(RANGE.formatted(min)), expose))
        .contains("autopilot could remove every node", advice);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          masters: {m: {count: {min: 1, max: 3}}}                      | only a group of workers
          'masters: 1\nworkers: {app: {count: {min: 1}}}'              | max is missing
          'masters: 1\nworkers: {app: {count: {min: 4, max: 3}}}'      | is less than `min`
          'masters: 1\nworkers: {app: {count: {minimum: 1, max: 3}}}'  | unknown key
          """)
  void anInvalidRangeIsAnError(String nodes, String message) throws IOException {
    assertThat(problems(nodes, "provider")).contains(message);
  }
}
