package dev.mainstay.cli.options;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Mutable (filled by picocli): a backup and the key that decrypts it. */
public final class BackupChoice {
  @Parameters(
      paramLabel = "FILE",
      description =
          "A backup file, a name that `etcd backups` lists, or `latest` for the newest backup.")
  public String file = "";

  @Option(
      names = "--identity",
      paramLabel = "FILE",
      description = "The age identity file (from age-keygen) that decrypts an encrypted backup.")
  @Nullable Path identity;

  public Optional<Path> identity() {
    return Optional.ofNullable(identity);
  }
}
