package dev.mainstay.controller.volumes.copy;

import dev.mainstay.controller.linux.Programs;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: the copy of one volume, which each pass brings up to date.
 *
 * <p>A pass copies what has a new change time, or does not look like its copy. A renamed directory
 * keeps the change times of its files, so its inode is compared. {@code cp} copies plain files,
 * because it can clone them. {@code tar} copies the rest, because it keeps hard links and can copy
 * a directory without its content.
 *
 * <p>A running pod can replace a directory by a link to the host's files at any moment. The agent
 * therefore runs under {@code without_links}, where the kernel follows no link in a volume.
 */
final class LocalCopy {
  private static final long LARGE = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofHours(12);

  /** $1: the copy. $2: the directory of the lists. $3: the mode of cp's --reflink. */
  private static final String COPY =
      """
      set -o pipefail
      status=0
      metadata=(--numeric-owner --acls --xattrs '--xattrs-include=*')
      [ ! -s "$2/files" ] || xargs -0 cp -a --parents --reflink="$3" -t "$1" < "$2/files" || status=1
      [ ! -s "$2/patched" ] || xargs -0 cp -a --parents --attributes-only -t "$1" < "$2/patched" || status=1
      [ ! -s "$2/others" ] || tar "${metadata[@]}" --format=posix --sparse --no-recursion --null -T "$2/others" -cf - |
        tar "${metadata[@]}" --warning=no-timestamp -C "$1" -xpf - || status=1
      exit $status
      """;

  private final Path source;
  private final Path work;
  private final Path copy;
  private final boolean clones;
  private final Map<Path, Long> directories = new HashMap<>();
  private int discarded;

  /** {@code work} is an empty directory that only root can enter. */
  LocalCopy(Path source, Path work) {
    this.source = source;
    this.work = work;
    this.copy = work.resolve("volume").resolve(source.getFileName());
    this.clones = canClone(source, work);
  }

  private static boolean canClone(Path source, Path work) {
    String script =
        "cd \"$1\" && mkdir volume trash && echo x > probe && cp --reflink=always probe clone";
    return Programs.run(Duration.ofMinutes(1), "", "sh", "-c", script, "sh", work.toString())
                .status()
            == 0
        && Stat.of(source).map(Stat::device).equals(Stat.of(work).map(Stat::device));
  }

  Path source() {
    return source;
  }

  Path path() {
    return copy;
  }

  /** Whether the file system has reflinks, so that the copy shares its blocks with the volume. */
  boolean clones() {
    return clones;
  }

  /**
   * A pass while the pods run. It leaves out whatever fails.
   *
   * @param since a result of {@link Flushes} from before the previous pass
   */
  void prepare(Instant since, Runnable check) {
    try (Pass pass = new Pass(since, false, check)) {
      var _ = pass.run();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    emptyTrash();
  }

  /**
   * The last pass, while nothing has written since {@code pausedAt}. Throws unless the copy is
   * exact.
   */
  void finish(Instant since, Instant pausedAt, Runnable check) {
    try (Pass pass = new Pass(since, true, check)) {
      Programs.Result result = pass.run();
      for (Path path : pass.touched) {
        Optional<Stat> now = Stat.of(source.resolve(path));
        if (now.filter(
                stat -> !stat.changed().isAfter(pausedAt) || stat.changed().isAfter(Instant.now()))
            .isEmpty()) {
          throw new CopyFailure(
              Obstacle.PAUSE, "another process wrote to the volume during the pause");
        }
        if (result.status() != 0
            || Stat.of(copy.resolve(path)).filter(now.get()::matches).isEmpty()) {
          throw new CopyFailure(
              Obstacle.PAUSE,
              "the local copy failed: "
                  + result.errors().lines().findFirst().orElse(path + " differs"));
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  void emptyTrash() {
    var _ =
        Programs.run(
            TIMEOUT,
            "",
            "find",
            work.resolve("trash").toString(),
            "-xdev",
            "-mindepth",
            "1",
            "-delete");
  }

  /**
   * Mutable: one pass. Its paths are relative, and its lists are files, because they can be long.
   */
  private final class Pass implements AutoCloseable {
    private final Instant since;
    private final boolean isLast;
    private final Runnable check;
    private final OutputStream files = list("files");
    private final OutputStream patched = list("patched");
    private final OutputStream others = list("others");
    private final List<Path> patches = new ArrayList<>();
    private final List<Path> touched = new ArrayList<>();
    private final int rootLength = source.toUri().getRawPath().length();

    Pass(Instant since, boolean isLast, Runnable check) throws IOException {
      this.since = since;
      this.isLast = isLast;
      this.check = check;
    }

    private OutputStream list(String name) throws IOException {
      return new BufferedOutputStream(Files.newOutputStream(work.resolve(name)));
    }

    Programs.Result run() throws IOException {
      var _ = visit(Path.of(""));
      close();
      patches.parallelStream().forEach(this::patch);
      ProcessBuilder program =
          new ProcessBuilder(
              "bash",
              "-c",
              COPY,
              "bash",
              copy.toString(),
              work.toString(),
              clones ? "always" : "auto");
      return Programs.run(TIMEOUT, _ -> {}, program.directory(source.toFile()), check::run);
    }

    private void patch(Path path) {
      try {
        if (clones) {
          PatchFile.reclone(source.resolve(path), copy.resolve(path), check);
        } else {
          PatchFile.patch(source.resolve(path), copy.resolve(path), check);
        }
      } catch (IOException failed) {
        // With the attributes of its source, a half-patched file would look finished.
        if (isLast || !(failed instanceof NoSuchFileException)) {
          throw new UncheckedIOException(failed);
        }
      }
    }

    /** Returns whether it changes the copy of the parent directory. */
    private boolean visit(Path path) throws IOException {
      check.run();
      Optional<Stat> found = Stat.of(source.resolve(path)).filter(stat -> !stat.isSocket());
      Optional<Stat> old = Stat.of(copy.resolve(path));
      if (found.isEmpty()) {
        discard(path, old);
        return true;
      }
      Stat stat = found.get();
      boolean isCurrent = stat.changed().isBefore(since) && old.filter(stat::matches).isPresent();
      if (stat.isDirectory()) {
        return visitDirectory(path, stat, old, isCurrent);
      }
      if (isCurrent) {
        return false;
      }
      boolean isLarge = stat.isPlainFile() && stat.size() >= LARGE;
      boolean hasCopy = old.filter(Stat::isPlainFile).isPresent();
      if (!isLarge || !hasCopy) {
        discard(path, old);
      }
      if (isLarge && (hasCopy || clones)) {
        patches.add(path);
        add(patched, path);
        return !hasCopy;
      }
      add(stat.isPlainFile() ? files : others, path);
      return true;
    }

    private boolean visitDirectory(Path path, Stat stat, Optional<Stat> old, boolean isCurrent)
        throws IOException {
      Long before = directories.put(path, stat.inode());
      boolean isNew =
          old.filter(Stat::isDirectory).isEmpty() || before == null || before != stat.inode();
      if (isNew) {
        discard(path, old);
        Files.createDirectory(copy.resolve(path));
      }
      Set<Path> names = names(source.resolve(path));
      boolean hasChanged =
          isNew || !isCurrent || !Stat.of(source.resolve(path)).equals(Optional.of(stat));
      if (hasChanged) {
        names.addAll(names(copy.resolve(path)));
      }
      for (Path name : names) {
        try {
          hasChanged |= visit(path.resolve(name));
        } catch (UncheckedIOException replaced) {
          if (isLast) {
            throw replaced;
          }
        }
      }
      if (hasChanged) {
        add(others, path);
      }
      return isNew;
    }

    private Set<Path> names(Path directory) {
      try (Stream<Path> entries = Files.list(directory)) {
        return entries.map(Path::getFileName).collect(Collectors.toCollection(LinkedHashSet::new));
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }

    /** A deletion can take long, so it waits until the pause is over. */
    private void discard(Path path, Optional<Stat> old) throws IOException {
      if (old.isPresent()) {
        Files.move(copy.resolve(path), work.resolve("trash").resolve(String.valueOf(discarded++)));
      }
    }

    /** Only a URI has the bytes of a name that is not valid in the locale. */
    private void add(OutputStream list, Path path) throws IOException {
      String encoded = source.resolve(path).toUri().getRawPath().substring(rootLength);
      String name = "./" + encoded.replaceFirst("/$", "").replace("+", "%2B");
      list.write(
          URLDecoder.decode(name, StandardCharsets.ISO_8859_1)
              .getBytes(StandardCharsets.ISO_8859_1));
      list.write(0);
      if (isLast) {
        touched.add(path);
      }
    }

    @Override
    public void close() throws IOException {
      files.close();
      patched.close();
      others.close();
    }
  }
}
