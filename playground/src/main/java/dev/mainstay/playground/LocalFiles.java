package dev.mainstay.playground;

import dev.mainstay.model.storage.WholeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** File operations that throw {@link UncheckedIOException}, for callers that have no remedy. */
final class LocalFiles {
  private interface Access<T> {
    T run() throws IOException;
  }

  private LocalFiles() {}

  static String read(Path file) {
    return unchecked(() -> Files.readString(file));
  }

  static Optional<String> readIfPresent(Path file) {
    try {
      return Optional.of(Files.readString(file));
    } catch (NoSuchFileException missing) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<String> lines(Path file) {
    return unchecked(() -> Files.readAllLines(file));
  }

  static List<Path> list(Path directory) {
    return unchecked(() -> {
      try (Stream<Path> entries = Files.list(directory)) {
        return entries.toList();
      }
    });
  }

  static void write(Path file, String text, OpenOption... options) {
    unchecked(() -> Files.writeString(file, text, options));
  }

  /** Replaces the file atomically. */
  static void replace(Path file, String text, String mode) {
    try {
      WholeFile.write(file, text, mode);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void createDirectories(Path directory) {
    unchecked(() -> Files.createDirectories(directory));
  }

  static void deleteIfExists(Path file) {
    unchecked(() -> Files.deleteIfExists(file));
  }

  private static <T> T unchecked(Access<T> access) {
    try {
      return access.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
