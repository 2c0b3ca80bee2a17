package dev.mainstay.server.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.model.References;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.provider.ProviderAccess;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.YamlText;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.storage.Words;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: copies a cluster file on this machine into the server, with the files, secrets, SSH keys
 * and host keys that it uses. The person who starts the server chooses that file, so it is trusted.
 * Nothing that the server already has is replaced, and nothing that an admin has deleted is
 * restored.
 */
public final class ImportCluster {
  static final String AUTHOR = "(import)";
  private static final List<String> DEFAULT_KEYS = List.of("id_ed25519", "id_ecdsa", "id_rsa");

  private final Workspaces workspaces;
  private final Optional<Revocations> revocations;
  private final AuditLog audit;
  private final List<Problem> warnings = new ArrayList<>();
  private final Path file;
  private final Path home;
  private final Map<String, Path> files = new TreeMap<>();
  private final Map<String, SecretSource> secrets = new TreeMap<>();

  /**
   * What an import did.
   *
   * @param revision the new revision; empty if the server already had these files
   * @param secrets where each new secret was read from
   */
  public record Result(
      String cluster, Optional<Long> revision, List<String> secrets, List<Problem> warnings) {}

  /**
   * {@code home} is the directory that {@code ~} stands for. Without {@code revocations}, deleted
   * items are imported too.
   */
  public ImportCluster(
      Workspaces workspaces,
      Optional<Revocations> revocations,
      AuditLog audit,
      Path file,
      Path home) {
    this.revocations = revocations;
    this.audit = audit;
    this.workspaces = workspaces;
    this.file = file;
    this.home = home;
  }

  /** Throws {@link Failure.InvalidFile} if the file has errors. */
  public Result run() {
    ClusterFile.Decoded decoded = ClusterFile.validate(file, recording(), (_, _) -> Map.of());
    ClusterSpec spec =
        decoded
            .spec()
            .orElseThrow(() ->
                unusable(
                    decoded.problems().stream()
                        .map(Problem::toString)
                        .collect(Collectors.joining("\n"))));
    String name = spec.name().value();
    if (workspaces.clusters().find(name).isEmpty() && skips(name, Revocations.Kind.CLUSTER, name)) {
      return new Result(name, Optional.empty(), List.of(), warnings);
    }
    workspaces.allowances().allowMirrorsOf(spec);
    workspaces
        .allowances()
        .allowProviders(
            spec.get(ProviderAccess.KEY).flatMap(ProviderAccess::target).stream().toList());
    findImpliedSecrets(spec);
    try {
      Optional<Long> revision = store(name, readFiles());
      revision.ifPresent(number -> record(name, "cluster.import", "revision " + number));
      importState(name);
      return importSecrets(name, revision);
    } catch (IOException unreadable) {
      throw unusable(FileErrors.reason(unreadable));
    } catch (Rejected tooLarge) {
      throw unusable(String.valueOf(tooLarge.getMessage()));
    }
  }

  /** Whether an admin has deleted the item. If so, it adds a warning. */
  private boolean skips(String cluster, Revocations.Kind kind, String name) {
    boolean isRevoked = revocations.filter(all -> all.has(cluster, kind, name)).isPresent();
    if (isRevoked) {
      warnings.add(
          Problem.warning(
              RevisionError.DELETED_FROM_SERVER,
              cluster,
              "the %s %s was not imported, because an admin has deleted it from the console"
                  .formatted(Words.of(kind).replace('-', ' '), name),
              "To import it again, start the console once with `--import-deleted`."));
    }
    return isRevoked;
  }

  private void record(String cluster, String action, String detail) {
    audit.record("(command line)", "", cluster, action, detail);
  }

  private Failure unusable(String why) {
    return new Failure.InvalidFile(
        RevisionError.INVALID_REVISION,
        "cannot import " + file + ":\n" + why,
        "Correct the files, then start the console again.");
  }

  private References recording() {
    References local = References.local(file, home);
    return new References() {
      @Override
      public Path file(String path) {
        files.put(FileNames.normalize(path), local.file(path));
        return local.file(path);
      }

      @Override
      public Path program(String path) {
        return local.program(path);
      }

      @Override
      public Path sshKey(String path) {
        secrets.put(Secrets.ofSshKey(path), local.secretFile(path));
        return local.sshKey(path);
      }

      @Override
      public SecretSource secretFile(String path) {
        return secrets.computeIfAbsent(Secrets.ofFile(path), _ -> local.secretFile(path));
      }

      @Override
      public SecretSource secretVariable(String variable) {
        return secrets.computeIfAbsent(
            Secrets.ofVariable(variable), _ -> local.secretVariable(variable));
      }
    };
  }

  private void findImpliedSecrets(ClusterSpec spec) {
    if (spec.machines().stream().anyMatch(node -> node.ssh().key().isEmpty())) {
      List<Path> keys =
          DEFAULT_KEYS.stream().map(key -> home.resolve(".ssh").resolve(key)).toList();
      secrets.put(
          Secrets.SSH_KEY,
          new SecretSource.FromFile(
              keys.stream().filter(Files::isRegularFile).findFirst().orElse(keys.getFirst())));
    }
    if (workspaces.environment().containsKey("MAINSTAY_SUDO_PASSWORD")) {
      secrets.put(
          Secrets.SUDO_PASSWORD, new SecretSource.FromEnvironment("MAINSTAY_SUDO_PASSWORD"));
    }
  }

  private FileSet readFiles() throws IOException {
    Map<String, Path> found = new TreeMap<>();
    for (Map.Entry<String, Path> named : files.entrySet()) {
      Path root = named.getValue();
      if (!Files.isDirectory(root)) {
        found.put(named.getKey(), root);
        continue;
      }
      try (Stream<Path> below = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
        below
            .filter(Files::isRegularFile)
            // A secret in a chart's directory must not become a file that users can read.
            .filter(path -> !secrets.containsValue(new SecretSource.FromFile(path)))
            .filter(path ->
                !root.relativize(path).toString().matches("(.*[/\\\\])?\\.[^/\\\\]*[/\\\\].*"))
            .limit(FileSet.MAX_FILES + 1)
            .forEach(path ->
                found.put(
                    FileNames.normalize(
                        (named.getKey().isEmpty() ? "." : named.getKey())
                            + "/"
                            + root.relativize(path)),
                    path));
      }
    }
    if (!found
        .getOrDefault(FileSet.CLUSTER_FILE, file)
        .toAbsolutePath()
        .normalize()
        .equals(file.toAbsolutePath().normalize())) {
      throw unusable("it refers to another file named " + FileSet.CLUSTER_FILE);
    }
    found.put(FileSet.CLUSTER_FILE, file);
    Map<String, byte[]> contents = new TreeMap<>();
    long bytes = 0;
    for (Map.Entry<String, Path> entry : found.entrySet()) {
      bytes += Files.size(entry.getValue());
      if (bytes > FileSet.MAX_BYTES) {
        throw FileSet.tooLarge();
      }
      contents.put(entry.getKey(), Files.readAllBytes(entry.getValue()));
    }
    // The editor shows only UTF-8.
    contents.put(FileSet.CLUSTER_FILE, YamlText.read(file).getBytes(UTF_8));
    return FileSet.of(contents).withSelectedOutputs();
  }

  /** A later import only proposes a revision, because the server's own changes may be newer. */
  private Optional<Long> store(String name, FileSet set) {
    Clusters clusters = workspaces.clusters();
    String message = "Imported from " + file.getFileName();
    if (clusters.create(name, set, AUTHOR, message)) {
      return Optional.of(1L);
    }
    return !clusters.revisionsWith(name, set).isEmpty()
        ? Optional.empty()
        : Optional.of(clusters.addRevision(name, set, List.of(AUTHOR), message).number());
  }

  private void importState(String name) throws IOException {
    for (StateFiles.Name state : StateFiles.Name.values()) {
      Path path = state.beside(file, name);
      // The logins name key files by paths that mean nothing in the server.
      if (!Files.isRegularFile(path) || state == StateFiles.Name.LOGINS) {
        continue;
      }
      String content = Files.readString(path);
      if (state == StateFiles.Name.KNOWN_HOSTS) {
        importHostKeys(name, content);
      } else {
        workspaces.stateFiles().change(name, state, stored -> stored.isEmpty() ? content : stored);
      }
    }
  }

  private void importHostKeys(String cluster, String lines) {
    StateFiles state = workspaces.stateFiles();
    Set<String> pinned =
        state.hostKeys(cluster).stream().map(StateFiles.HostKey::node).collect(Collectors.toSet());
    state.addHostKeys(
        cluster,
        lines
            .lines()
            .filter(line ->
                !pinned.contains(StateFiles.node(line))
                    && !skips(cluster, Revocations.Kind.HOST_KEY, StateFiles.node(line)))
            .collect(Collectors.joining("\n")));
    state.hostKeys(cluster).stream()
        .filter(key -> !pinned.contains(key.node()))
        .forEach(key -> record(cluster, "host-key.import", key.node() + ": " + key.fingerprint()));
  }

  private Result importSecrets(String cluster, Optional<Long> revision) {
    List<String> imported = new ArrayList<>();
    Set<String> stored =
        workspaces.secrets().list(cluster).stream()
            .map(Secrets.StoredSecret::name)
            .collect(Collectors.toSet());
    secrets.forEach((name, source) -> {
      try {
        if (!stored.contains(name) && !skips(cluster, Revocations.Kind.SECRET, name)) {
          workspaces
              .secrets()
              .set(cluster, name, source.reveal(name, workspaces.environment()), AUTHOR);
          record(cluster, "secret.import", name);
          imported.add(source instanceof SecretSource.FromFile(Path path) ? path.toString() : name);
        }
      } catch (Failure.InvalidFile | Rejected unavailable) {
        warnings.add(
            Problem.warning(
                RevisionError.SECRET_NOT_IMPORTED,
                cluster,
                "a secret was not imported: " + unavailable.getMessage(),
                "Add the secret in the settings of the cluster."));
      }
    });
    return new Result(cluster, revision, imported, warnings);
  }
}
