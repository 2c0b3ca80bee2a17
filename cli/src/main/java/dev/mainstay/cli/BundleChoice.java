package dev.mainstay.cli;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Mutable (filled by picocli): the version that a bundle command is about. */
final class BundleChoice {
  @Option(
      names = "--kubernetes",
      paramLabel = "VERSION",
      description = "The Kubernetes version (default: the cluster file's, or 1.36.3).")
  @Nullable String text;

  /** The version, and where its bundle comes from. */
  record Chosen(BundleSupply supply, KubernetesVersion version) {}

  /** Reads the cluster file if the user named one or if the default file is valid. */
  Chosen resolve(Session session, GlobalOptions options) {
    Optional<KubernetesVersion> named =
        Optional.ofNullable(text).map(BundleCommand.VersionOption::parse);
    Path file = options.clusterFile(session);
    if (file.equals(new GlobalOptions().file) && !isClusterFile(session, file)) {
      return new Chosen(new BundleSupply(session), named.orElse(KubernetesVersion.DEFAULT));
    }
    ClusterFile.Decoded decoded = read(session, file);
    ClusterSpec spec =
        decoded
            .spec()
            .orElseThrow(
                () -> new Failure.InvalidFile(GlobalOptions.lines(decoded.problems()), ""));
    return new Chosen(BundleSupply.of(session, options, spec), named.orElse(spec.kubernetes()));
  }

  /** A bundle needs no addresses, and is often fetched where the nodes' names do not resolve. */
  private static ClusterFile.Decoded read(Session session, Path file) {
    return ClusterFile.validate(file, session.home(), (_, _) -> Map.of());
  }

  /** A cluster.yaml that the user did not name may belong to another tool. */
  private static boolean isClusterFile(Session session, Path file) {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    boolean isValid;
    try {
      isValid = read(session, file).spec().isPresent();
    } catch (Failure.InvalidFile unreadable) {
      isValid = false;
    }
    if (!isValid) {
      session
          .terminal()
          .err()
          .println(
              Problem.warning(
                  file.toString(),
                  "the file is not valid, so its version, mirrors and lock file are ignored",
                  "mainstay check --file-only lists its errors"));
    }
    return isValid;
  }
}
