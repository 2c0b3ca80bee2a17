package dev.mainstay.cluster.logbook;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.References;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.file.ClusterReader;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the configuration in a logbook. */
public final class LoggedSpec {
  private LoggedSpec() {}

  static boolean isReadable(Logbook logbook) {
    return !logbook.exists() || tryDecode(logbook).isPresent();
  }

  private static Optional<ClusterSpec> tryDecode(String text, String variant) {
    return ClusterReader.decodeStored(text, Path.of("logbook"), new Unresolved(variant));
  }

  /** Empty if there is no logbook, or if this version cannot read it. */
  public static Optional<ClusterSpec> tryDecode(Logbook logbook) {
    return logbook.exists() ? tryDecode(logbook.applied().file(), "") : Optional.empty();
  }

  public static ClusterSpec decode(Logbook logbook) {
    return decode(logbook.applied().file(), "");
  }

  /** Each {@code variant} gives the references to files and secrets other values. */
  public static ClusterSpec decode(String text, String variant) {
    return tryDecode(text, variant)
        .orElseThrow(() ->
            new Failure.Failed(
                LogbookError.AUTOPILOT_LOGBOOK_DAMAGED,
                "this version of Mainstay cannot read the configuration in autopilot's logbook",
                "Use the version of Mainstay that last changed the cluster."));
  }

  /** A master must not be able to name a file or a secret of the control machine. */
  private record Unresolved(String variant) implements References {
    @Override
    public Path file(String path) {
      return Path.of("/dev/null/stored" + variant, Path.of("/", path).normalize().toString());
    }

    @Override
    public Path sshKey(String path) {
      return file(path);
    }

    @Override
    public SecretSource secretFile(String path) {
      return new SecretSource.FromFile(file(path));
    }

    @Override
    public SecretSource secretVariable(String name) {
      return new SecretSource.Supplied(
          new SecretSource.FromEnvironment(name), name + variant, Optional.empty());
    }
  }
}
