package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.yaml.FileLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates docs/reference/cluster-file.md; {@code -Dgolden=update} rewrites it. */
final class ReferencePageTest {
  private static final Path PAGE = Path.of("../docs/reference/cluster-file.md");

  @Test
  void thePageMatchesTheDeclarations() throws IOException {
    String page =
        introduction()
            + DeclaredKey.all().stream()
                .map(ReferencePageTest::entry)
                .collect(Collectors.joining());
    if ("update".equals(System.getProperty("golden"))) {
      Files.writeString(PAGE, page);
    }
    assertThat(Files.readString(PAGE)).as("rewrite the page with -Dgolden=update").isEqualTo(page);
  }

  private static String introduction() {
    return String.format(
        Locale.ROOT,
        """
        # Cluster file reference

        <!-- Generated from the key declarations in model/src/main/java/dev/mainstay/model/file by ReferencePageTest (-Dgolden=update). -->

        The cluster file, `cluster.yaml`, describes the desired state of a cluster.

        ```yaml
        name: demo
        kubernetes: %s
        masters:
          m1: 192.0.2.11
        workers:
          w1: 192.0.2.21
        ```

        * `mainstay init` writes a commented cluster file.
        * `mainstay check --file-only` validates its keys and values.
        * `mainstay schema` prints a JSON Schema for completion in editors.
        * `mainstay apply` changes the cluster to match the file.

        Paths are relative to the cluster file. Durations combine `d`, `h`, `m` and `s`, as in `365d` or `1h30m`.

        Mainstay sets some flags and fields of components itself, such as `cgroupDriver` and `secure-port`. If you set one of these yourself, it must have the value that Mainstay uses. Otherwise, Mainstay reports an error that shows the expected value.

        ## Limits

        Mainstay rejects a file that exceeds a limit with a one-line message and exit code 3.

        | What | Limit |
        |---|---|
        | file size | %d MiB |
        | nesting | %d levels |
        | nodes | %,d |
        | values, with YAML aliases expanded | %,d |
        | a duration | 100 years |
        """,
        KubernetesVersion.DEFAULT,
        FileLimits.MAX_BYTES >> 20,
        FileLimits.MAX_DEPTH,
        FileLimits.MAX_NODES,
        FileLimits.MAX_VALUES);
  }

  private static String entry(DeclaredKey declared) {
    Key<?> key = declared.key();
    String level = declared.path().equals(key.name()) ? "##" : "###";
    StringBuilder text =
        new StringBuilder(
            "\n%s `%s`\n\n%s\n\n".formatted(level, declared.path(), key.docs().description()));
    text.append("* Type: ").append(key.type().words()).append('\n');
    if (!declared.sameKeysAs().isEmpty()) {
      String anchor = declared.sameKeysAs().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9-]", "");
      text.append("* Keys: the same as in [`%s`](#%s)\n".formatted(declared.sameKeysAs(), anchor));
    }
    String fallback =
        (key.defaultValue().map(value -> "`" + value + "`. ").orElse("") + key.docs().defaultRule())
            .strip();
    if (key.isRequired()) {
      text.append("* Required\n");
    } else if (!fallback.isEmpty() || !declared.isSection()) {
      text.append("* Default: ").append(fallback.isEmpty() ? "none" : fallback).append('\n');
    }
    if (!declared.onChange().isEmpty()) {
      text.append("* Changing it on a running cluster: ").append(declared.onChange()).append('\n');
    }
    if (!declared.example().isEmpty()) {
      text.append("\n```yaml\n").append(declared.example()).append("\n```\n");
    }
    return text.toString();
  }
}
