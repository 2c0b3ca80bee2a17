package dev.mainstay.model;

import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.model.file.ClusterReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads cluster files. It reports all problems together, each with its line and column, and returns
 * a cluster only if none of them is an error.
 */
public final class ClusterFile {
  /** The value of {@code apiVersion}. */
  public static final String API_VERSION = ClusterFileText.API_VERSION;

  /**
   * The result of reading a cluster file.
   *
   * @param spec present if no problem is an error
   * @param problems in line order
   */
  public record Decoded(Optional<ClusterSpec> spec, List<Problem> problems) {
    public Decoded {
      problems = List.copyOf(problems);
    }
  }

  private ClusterFile() {}

  /**
   * Reads {@code file}. Nodes that are specified by name are resolved through DNS.
   *
   * @param home the user's home, which {@code ~} in paths stands for
   * @throws Failure.InvalidFile if the file cannot be read at all
   */
  public static Decoded read(Path file, Path home) {
    return read(file, home, NameResolver.SYSTEM);
  }

  /** The same with {@code resolver}, which is only called if the file has no other errors. */
  public static Decoded read(Path file, Path home, NameResolver resolver) {
    return read(file, References.local(file, home), resolver);
  }

  /** The same for a file whose paths and secrets are resolved by {@code references}. */
  public static Decoded read(Path file, References references, NameResolver resolver) {
    return ClusterReader.read(file, references, resolver, true);
  }

  /**
   * The same for validation only. A name that cannot be resolved is a warning, and its node gets a
   * placeholder address.
   */
  public static Decoded validate(Path file, Path home, NameResolver resolver) {
    return validate(file, References.local(file, home), resolver);
  }

  /** The same for a file whose paths and secrets are resolved by {@code references}. */
  public static Decoded validate(Path file, References references, NameResolver resolver) {
    return ClusterReader.read(file, references, resolver, false);
  }

  /** Reads {@code text} as the content of {@code file}. Files that it refers to are not checked. */
  public static Decoded decode(String text, Path file, Path home) {
    return ClusterReader.decode(text, file, home);
  }

  /**
   * Reads the configuration that is stored in a cluster; empty if this release cannot read it.
   * Invalid kubelet and kube-proxy fields are dropped, because earlier releases accepted them
   * without a warning.
   */
  public static Optional<ClusterSpec> decodeStored(String text, Path file, Path home) {
    return ClusterReader.decodeStored(text, file, References.local(file, home));
  }
}
