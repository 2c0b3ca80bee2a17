package dev.mainstay.operations;

import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.storage.FileModes;
import dev.mainstay.ssh.KnownHosts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;

/** A cluster file that does not exist yet, and the files beside it. Nothing is ever overwritten. */
record NewClusterFile(Path file) {
  /** Throws {@link Failure.Failed} if {@code file} exists. */
  NewClusterFile {
    if (Files.exists(file)) {
      throw exists(file);
    }
  }

  /** Work that needs a private temporary directory. */
  interface InScratch<T> {
    T run(Path directory) throws IOException, InterruptedException;
  }

  /** Runs {@code work}, and deletes its directory afterwards. */
  <T> T withScratch(InScratch<T> work) throws InterruptedException {
    try {
      Path scratch = Files.createTempDirectory("mainstay");
      try {
        return work.run(scratch);
      } finally {
        try (Stream<Path> paths = Files.walk(scratch)) {
          paths.sorted(Comparator.reverseOrder()).forEach(NewClusterFile::deleteIfExists);
        }
      }
    } catch (IOException broken) {
      throw new UncheckedIOException("cannot write to the directory of " + file, broken);
    }
  }

  /**
   * Pins for each node of {@code logins} the host key that {@code known} has under another name.
   */
  void pinHostKeys(ClusterName cluster, KnownHosts known, Map<NodeName, NodeName> logins) {
    ClusterHome home = ClusterHome.beside(file, cluster);
    logins.forEach((node, login) ->
        known
            .pinned(login)
            .ifPresent(key -> {
              home.keepOutOfGit();
              new KnownHosts(home.knownHosts()).pin(node, key);
            }));
  }

  /** Writes {@code files}, by relative path, so that only their owner can read them. */
  void writeReferencedFiles(Map<String, String> files) throws IOException {
    for (Map.Entry<String, String> entry : files.entrySet()) {
      Path target = file.toAbsolutePath().resolveSibling(entry.getKey());
      Files.createDirectories(target.resolveSibling(""));
      if (!Files.exists(target) || !Files.readString(target).equals(entry.getValue())) {
        create(target, entry.getValue(), FileModes.of(target, "rw-------"));
      }
    }
  }

  /** Writes the file {@code name} beside the cluster file, so that only its owner can read it. */
  void writeSecret(String name, String text) {
    Path target = file.resolveSibling(name);
    create(target, text, FileModes.of(target, "rw-------"));
  }

  /** Adds the file {@code secret}, by relative path, to the .gitignore of its directory. */
  void keepOutOfGit(String secret) {
    Path target = file.toAbsolutePath().resolveSibling(secret);
    Path ignored = target.resolveSibling(".gitignore");
    String line = "/" + target.getFileName();
    try {
      // This charset accepts any bytes in the user's other lines.
      if (!Files.exists(ignored)
          || !Files.readAllLines(ignored, StandardCharsets.ISO_8859_1).contains(line)) {
        Files.writeString(
            ignored, "\n" + line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      }
    } catch (IOException broken) {
      throw new UncheckedIOException("cannot write " + ignored, broken);
    }
  }

  /** Call this last: until the cluster file exists, the same command can be run again. */
  void write(String text) {
    create(file, text);
  }

  /** Writes the whole file or nothing, and never replaces an existing one. */
  private static void create(Path file, String text, FileAttribute<?>... mode) {
    Path part = file.resolveSibling(file.getFileName() + ".part");
    try {
      Files.deleteIfExists(part);
      Files.writeString(Files.createFile(part, mode), text);
      Files.move(part, file);
    } catch (FileAlreadyExistsException present) {
      throw exists(file);
    } catch (NoSuchFileException missing) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot write " + file + ": its directory does not exist",
          "Create the directory, or choose another file with `-f`.");
    } catch (IOException broken) {
      throw new UncheckedIOException("cannot write " + file, broken);
    } finally {
      deleteIfExists(part);
    }
  }

  private static Failure exists(Path file) {
    return new Failure.Failed(
        OperationError.FILE_EXISTS,
        file + " already exists and was not changed",
        "Edit it, move it, or choose another file with `-f`.");
  }

  private static void deleteIfExists(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException left) {
      // harmless: a partial file that nothing reads, or a file in a private temporary directory
    }
  }
}
