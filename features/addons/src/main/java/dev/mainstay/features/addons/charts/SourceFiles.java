package dev.mainstay.features.addons.charts;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Lists the files of a chart or of a directory of manifests. */
public final class SourceFiles {
  /** Helm's own limit for an unpacked chart. */
  private static final long MAX_BYTES = 100L << 20;

  private SourceFiles() {}

  /**
   * {@code root} itself if it is a file, or else the files below it, sorted by name. Hidden
   * directories, such as {@code .git}, are skipped.
   *
   * @throws IOException also if the files are too large to be an add-on
   */
  public static List<Path> in(Path root) throws IOException {
    return in(root, _ -> false);
  }

  /** The same without the files and directories that are ignored. */
  public static List<Path> in(Path root, Predicate<Path> isIgnored) throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        root,
        Set.of(FileVisitOption.FOLLOW_LINKS),
        Integer.MAX_VALUE,
        new SimpleFileVisitor<>() {
          private long bytes;

          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return !directory.equals(root) && (isHidden(directory) || isIgnored.test(directory))
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (isIgnored.test(file)) {
              return FileVisitResult.CONTINUE;
            }
            bytes += attributes.size();
            if (bytes > MAX_BYTES) {
              throw new IOException("it is larger than the limit of 100 MiB");
            }
            if (attributes.isRegularFile()) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    files.sort(Comparator.comparing(file -> name(root, file)));
    return files;
  }

  /** The relative path of {@code file}, spelled the same on every operating system. */
  public static String name(Path root, Path file) {
    return root.relativize(file).toString().replace('\\', '/');
  }

  static boolean isHidden(Path path) {
    return String.valueOf(path.getFileName()).startsWith(".");
  }
}
