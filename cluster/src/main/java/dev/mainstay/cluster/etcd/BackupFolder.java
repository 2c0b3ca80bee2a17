package dev.mainstay.cluster.etcd;

import dev.mainstay.model.storage.FileModes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A directory of backups on the control machine. */
final class BackupFolder {
  private static final String JSON = ".json";
  private static final String PART = ".part";
  // what a run that was killed left: no backup takes that long
  private static final Duration ABANDONED = Duration.ofDays(1);
  // CLUSTER-TIME.db as BackupEtcd names it, and CLUSTER-TIME.db.age, each with its record
  private static final String MOMENT = "-\\d{8}T\\d{6}Z\\.db(\\.age)?(\\.json|\\.pki)?";
  private static final Pattern NAME = Pattern.compile("(?<cluster>.+)" + MOMENT);

  private BackupFolder() {}

  /** A backup file and its record. */
  record Backup(Path file, BackupRecord record) {}

  /** Makes {@code folder} where it is missing; a new one is for its owner alone. */
  static void make(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder, FileModes.of(folder, "rwx------"));
    }
  }

  /**
   * An empty file for its owner alone, beside {@code file}, that becomes it by {@link #keep}. No
   * other run has the same, also if it makes a backup of this name at the same moment.
   */
  static Path part(Path file) throws IOException {
    Path folder = file.toAbsolutePath().normalize().resolveSibling(".").normalize();
    sweep(folder, String.valueOf(file.getFileName()));
    return Files.createTempFile(
        folder, file.getFileName() + ".", PART, FileModes.of(folder, "rw-------"));
  }

  /**
   * Takes away the parts of backups called {@code name}, or like it but for the moment in it, that
   * nobody has written to for a day: each may hold every Secret, not encrypted.
   */
  private static void sweep(Path folder, String name) throws IOException {
    Matcher parsed = NAME.matcher(name);
    Pattern left =
        Pattern.compile(
            (parsed.matches()
                    ? Pattern.quote(parsed.group("cluster")) + MOMENT
                    : Pattern.quote(name))
                + "\\.[0-9]+\\.part");
    try (DirectoryStream<Path> parts =
        Files.newDirectoryStream(
            folder,
            part ->
                left.matcher(String.valueOf(part.getFileName())).matches()
                    && Files.isRegularFile(part, LinkOption.NOFOLLOW_LINKS))) {
      for (Path part : parts) {
        if (Files.getLastModifiedTime(part).toInstant().isBefore(Instant.now().minus(ABANDONED))) {
          Files.deleteIfExists(part);
        }
      }
    }
  }

  /**
   * Gives what lies in {@code part} the name {@code file}, once it is on disk; never a half.
   *
   * @throws java.nio.file.FileAlreadyExistsException if there is such a file
   */
  static void keep(Path part, Path file) throws IOException {
    force(part);
    Files.move(part, file);
  }

  /** The same, in the place of what has the name: a record is for what lies beside it. */
  static void keepAnew(Path part, Path file) throws IOException {
    force(part);
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static void force(Path part) throws IOException {
    try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }

  /** The backups in {@code folder}, the newest first. */
  static List<Backup> list(Path folder) throws IOException {
    List<Backup> backups = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path json : files.filter(file -> file.toString().endsWith(JSON)).toList()) {
        String name = String.valueOf(json.getFileName());
        Path file = json.resolveSibling(name.substring(0, name.length() - JSON.length()));
        record(json)
            .filter(_ -> Files.isRegularFile(file))
            .ifPresent(record -> backups.add(new Backup(file, record)));
      }
    }
    backups.sort(
        Comparator.comparing((Backup backup) -> backup.record().at())
            .thenComparing(backup -> backup.file().toString())
            .reversed());
    return backups;
  }

  /** Empty also for what cannot be read, or was removed at this moment: it is no record of ours. */
  private static Optional<BackupRecord> record(Path json) {
    try {
      return BackupRecord.parse(Files.readString(json));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /** First the record: without it a file is no backup. */
  static void remove(Backup backup) throws IOException {
    Files.deleteIfExists(BackupFile.recordOf(backup.file()));
    Files.deleteIfExists(BackupFile.keysOf(backup.file()));
    Files.deleteIfExists(backup.file());
  }
}
