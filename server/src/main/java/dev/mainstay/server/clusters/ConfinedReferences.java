package dev.mainstay.server.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.References;
import dev.mainstay.model.SecretSource;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.RandomText;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.SshError;
import dev.mainstay.ssh.mina.StoredKeys;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Mutable: resolves the references of a cluster file to the files of its revision and the secrets
 * of its cluster, and to nothing else. It remembers which secrets the file needs.
 */
final class ConfinedReferences implements References, StoredKeys {
  private final Path root;
  private final Map<String, String> secrets;
  private final Set<String> needed = ConcurrentHashMap.newKeySet();

  ConfinedReferences(Path root, Map<String, String> secrets) {
    this.root = root;
    this.secrets = Map.copyOf(secrets);
  }

  @Override
  public Path file(String path) {
    return FileNames.locate(root, path);
  }

  /** A program is never a file of a revision. {@link Allowances} decides whether it may run. */
  @Override
  public Path program(String path) {
    return path.startsWith("/") && path.indexOf(0) < 0 ? Path.of(path) : asPath(path);
  }

  /** The path is only a name. {@link #find} supplies the key, and no file is opened. */
  @Override
  public Path sshKey(String path) {
    needed.add(Secrets.ofSshKey(path));
    // The stored logins of nodes keep only the last part of a path unchanged.
    return Path.of(URLEncoder.encode(Secrets.ofSshKey(path), UTF_8).replace("*", "%2A"));
  }

  @Override
  public SecretSource secretFile(String path) {
    return supplied(new SecretSource.FromFile(asPath(path)), Secrets.ofFile(path));
  }

  @Override
  public SecretSource secretVariable(String name) {
    return supplied(new SecretSource.FromEnvironment(name), Secrets.ofVariable(name));
  }

  private SecretSource supplied(SecretSource written, String name) {
    needed.add(name);
    return new SecretSource.Supplied(written, name, secret(name));
  }

  private static Path asPath(String path) {
    try {
      return Path.of(FileNames.normalize(path));
    } catch (InvalidPathException impossible) {
      return Path.of("invalid-path");
    }
  }

  /** The secret {@code ssh-key} also stands in for a named key, which is often a personal one. */
  @Override
  public Secret find(Optional<Path> named, String host) {
    String name =
        named
            .map(path -> URLDecoder.decode(String.valueOf(path.getFileName()), UTF_8))
            .orElse(Secrets.SSH_KEY);
    return secret(name)
        .or(() -> secret(Secrets.SSH_KEY))
        .map(Secret::of)
        .orElseThrow(() ->
            new Failure.Unreachable(
                SshError.SSH_KEY_NOT_FOUND,
                host,
                "the console has no secret named " + name,
                "Add the private key in the settings of the cluster.",
                false));
  }

  String secretsDigest() {
    return RandomText.digest(Documents.write(new TreeMap<>(secrets)));
  }

  boolean has(Map<String, String> others) {
    return secrets.equals(others);
  }

  Optional<String> secret(String name) {
    return Optional.ofNullable(secrets.get(name));
  }

  /** The sorted names of the secrets that {@code spec}, which was read with this, cannot get. */
  List<String> missingFor(ClusterSpec spec) {
    boolean usesDefaultKey = spec.machines().stream().anyMatch(node -> node.ssh().key().isEmpty());
    return Stream.concat(needed.stream(), Stream.of(Secrets.SSH_KEY).filter(_ -> usesDefaultKey))
        .filter(name -> !secrets.containsKey(name))
        .filter(name -> !(name.startsWith(Secrets.SSH_KEY) && secrets.containsKey(Secrets.SSH_KEY)))
        .sorted()
        .toList();
  }
}
