package dev.mainstay.model.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileErrorsTest {
  @TempDir Path directory = Path.of("");

  private static String reasonOfReading(Path file) {
    try {
      return "no error: " + Files.readString(file);
    } catch (IOException failure) {
      return FileErrors.reason(failure);
    }
  }

  @Test
  void namesTheCauseAndNotThePath() throws IOException {
    Path binary = Files.write(directory.resolve("binary"), new byte[] {(byte) 0xff});

    assertThat(reasonOfReading(directory.resolve("missing")))
        .isEqualTo("no such file or directory");
    assertThat(reasonOfReading(binary)).isEqualTo("it is not UTF-8 text");
    assertThat(reasonOfReading(binary.resolve("below"))).isNotBlank().doesNotContain("binary");
  }

  @Test
  void looksInsideAnUncheckedException() {
    assertThat(
            FileErrors.reason(new UncheckedIOException(new AccessDeniedException("/etc/shadow"))))
        .isEqualTo("permission denied");
  }
}
