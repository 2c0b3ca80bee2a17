package dev.mainstay.cli.options;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Mutable (filled by picocli): a backup file and the key that decrypts it. */
public final class BackupChoice {
  @Parameters(paramLabel = "FILE", description = "The backup file.")
  public Path file = Path.of("");

  @Option(
      names = "--identity",
      paramLabel = "FILE",
      description = "The age identity file (from age-keygen) that decrypts an encrypted backup.")
  @Nullable Path identity;

  public Optional<Path> identity() {
    return Optional.ofNullable(identity);
  }
}
