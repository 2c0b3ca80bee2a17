package dev.mainstay.controller.volumes.copy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** The result of lstat. */
record Stat(
    int mode, long device, long inode, int links, long size, Instant modified, Instant changed) {
  private static final int TYPE = 0xf000;

  /** Empty if the file has vanished. Throws {@link UncheckedIOException} for any other error. */
  static Optional<Stat> of(Path path) {
    try {
      Map<String, Object> all =
          Files.readAttributes(
              path,
              "unix:mode,dev,ino,nlink,size,lastModifiedTime,ctime",
              LinkOption.NOFOLLOW_LINKS);
      Function<String, Object> get = name -> Objects.requireNonNull(all.get(name));
      return Optional.of(
          new Stat(
              (Integer) get.apply("mode"),
              (Long) get.apply("dev"),
              (Long) get.apply("ino"),
              (Integer) get.apply("nlink"),
              (Long) get.apply("size"),
              ((FileTime) get.apply("lastModifiedTime")).toInstant(),
              ((FileTime) get.apply("ctime")).toInstant()));
    } catch (NoSuchFileException vanished) {
      return Optional.empty();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  boolean isDirectory() {
    return (mode & TYPE) == 0x4000;
  }

  boolean isSocket() {
    return (mode & TYPE) == 0xc000;
  }

  /** Whether it is a regular file with one name. */
  boolean isPlainFile() {
    return (mode & TYPE) == 0x8000 && links == 1;
  }

  /** Whether {@code copy} looks like a finished copy of this file. */
  boolean matches(Stat copy) {
    return mode == copy.mode
        && modified.equals(copy.modified)
        && (isDirectory() || size == copy.size);
  }
}
