package dev.mainstay.controller.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.controller.linux.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Dumps with a real shell. K8up 910 took a failed dump for a backup, and 1109 a truncated one. */
final class DumpIT {
  @TempDir private Path directory;

  /** {@code link} filters the output, like the stream of the container runtime. */
  private Programs.Result save(String command, String link) {
    Containers containers =
        new Containers(
            List.of(new Containers.Container("db", "id", true)),
            List.of("bash", "-c", "set -o pipefail; \"${@:3}\" | " + link, "script"));
    return Programs.run(
        Duration.ofMinutes(1),
        containers.dump("", command, directory.resolve("errors/claim")),
        "sh",
        "-c",
        "exec perl -e '$n += length while <STDIN>; print $n; open F, \">$ARGV[0]\"' "
            + directory
            + "/saved");
  }

  @Test
  void aLargeDumpArrivesWithoutItsMarker() {
    assertThat(save("head -c 3000001 /dev/zero", "cat").output()).isEqualTo("3000001");
    assertThat(directory.resolve("saved")).exists();
  }

  @Test
  void theEndOfTheErrorsGoesOnlyToAPrivateFile() throws IOException {
    Path errors = directory.resolve("errors/claim");

    assertThatThrownBy(() -> save("seq 100000 >&2; echo password=sesame >&2; false", "cat"))
        .hasMessageContaining(errors.toString())
        .hasMessageNotContaining("sesame");

    assertThat(errors).hasSize(1 << 16).content().endsWith("100000\npassword=sesame\n");
    assertThat(Files.getPosixFilePermissions(directory.resolve("errors")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      value = {
        "echo half; exit 3 # cat # failed",
        "(echo half; false) | cat # cat # failed",
        "false; echo rest # cat # failed",
        "true # cat # printed nothing",
        "seq 100000 # head -c -1 # truncated",
        "seq 100000 # head -c -5000 # truncated"
      })
  void anIncompleteDumpIsNeverSaved(String command, String link, String reason) {
    assertThatThrownBy(() -> save(command, link))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(reason);
    assertThat(directory.resolve("saved")).doesNotExist();
  }
}
