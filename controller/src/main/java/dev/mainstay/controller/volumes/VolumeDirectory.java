package dev.mainstay.controller.volumes;

import dev.mainstay.controller.linux.Programs;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.stream.Stream;

/** The directory of a volume. Its methods throw {@link IllegalStateException}. */
record VolumeDirectory(Path path) {
  /**
   * The extended attribute {@code user.mainstay.series}. Moves and restores copy it with the data.
   */
  private static final String SERIES = "mainstay.series";

  /** See {@link Snapshot#SERIES}. */
  String series() {
    if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      throw new IllegalStateException("the directory " + path + " is missing");
    }
    try {
      UserDefinedFileAttributeView attributes =
          Files.getFileAttributeView(path, UserDefinedFileAttributeView.class);
      if (attributes.list().contains(SERIES)) {
        ByteBuffer value = ByteBuffer.allocate(attributes.size(SERIES));
        attributes.read(SERIES, value);
        String series = new String(value.array(), StandardCharsets.US_ASCII);
        if (series.matches("[0-9a-f-]{36}")) {
          return series;
        }
      }
      String series = UUID.randomUUID().toString();
      attributes.write(SERIES, StandardCharsets.US_ASCII.encode(series));
      return series;
    } catch (IOException unsupported) {
      // The file system is full or has no extended attributes. A restore then starts a new series.
      return "inode-" + attribute("unix:ino");
    }
  }

  private Object attribute(String name) {
    try {
      return Files.getAttribute(path, name);
    } catch (IOException unreadable) {
      throw new IllegalStateException("cannot read " + path, unreadable);
    }
  }

  /** A file that vanishes during the search is a change too. */
  boolean hasChangedSince(Instant time) {
    Programs.Result found = findChanged(time, "-print", "-quit");
    return found.status() != 0 || !found.output().isEmpty();
  }

  /**
   * Makes restic read these files again, by changing their access and change times. After restic
   * has read one, a program may have written to its dirty pages without a trace.
   */
  void markChangedSince(Instant time) {
    findChanged(time, "-type", "f", "-exec", "touch", "-ach", "{}", "+");
  }

  private Programs.Result findChanged(Instant time, String... action) {
    Stream<String> search =
        Stream.of(
            "find", path.toString(), "-newerct", "@" + BigDecimal.valueOf(time.toEpochMilli(), 3));
    return Programs.run(
        Duration.ofHours(1), "", Stream.concat(search, Stream.of(action)).toArray(String[]::new));
  }
}
