package dev.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Validates the cluster files in {@code examples}. */
final class ExamplesTest {
  private static final Path EXAMPLES = Path.of("../examples").toAbsolutePath().normalize();

  static List<Path> examples() throws IOException {
    try (Stream<Path> files = Files.list(EXAMPLES)) {
      return files.filter(file -> file.toString().endsWith(".yaml")).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("examples")
  void isValidWithoutWarnings(Path example, @TempDir Path home) {
    ClusterFile.Decoded decoded = ClusterFile.read(example, home);
    assertThat(decoded.problems()).isEmpty();
    assertThat(decoded.spec().orElseThrow().kubernetes().minor())
        .isEqualTo(KubernetesVersion.DEFAULT.minor());
  }

  @Test
  void theIndexListsEveryExample() throws IOException {
    String index = Files.readString(EXAMPLES.resolve("README.md"));
    assertThat(examples())
        .hasSizeGreaterThanOrEqualTo(5)
        .allSatisfy(example -> assertThat(index).contains("(" + example.getFileName() + ")"));
  }
}
