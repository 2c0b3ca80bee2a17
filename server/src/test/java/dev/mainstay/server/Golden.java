package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Compares text with a file, which {@code -Dgolden=update} rewrites. */
final class Golden {
  private Golden() {}

  static void check(Path file, String actual) throws IOException {
    if (Objects.equals(System.getProperty("golden"), "update")) {
      Files.writeString(file, actual);
    }
    assertThat(actual).isEqualTo(Files.readString(file));
  }
}
