package dev.mainstay.server.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Reportable;
import dev.mainstay.model.storage.WholeFile;
import dev.mainstay.operations.BundleSupply;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.SharedHistory;
import dev.mainstay.operations.servers.LocateNodes;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.mina.MinaHosts;
import dev.mainstay.ssh.mina.SshUser;
import dev.mainstay.ssh.names.NodeNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: a temporary directory in which operations find one revision of a cluster, as they would
 * on a user's machine. Secrets stay in memory. Closing it deletes the directory.
 */
public final class Workspace implements AutoCloseable {
  private final Workspaces owner;
  private final String name;
  private final Path root;
  private final Path file;
  private final ConfinedReferences references;
  private final Map<StateFiles.Name, String> saved = new EnumMap<>(StateFiles.Name.class);

  /** Nothing is known about a cluster that is not stored, so its name may be empty. */
  Workspace(Workspaces owner, String name, Path root, Map<String, String> secrets) {
    this.owner = owner;
    this.name = name;
    this.root = root;
    // The state is beside this copy, where no path in the cluster file can reach it.
    this.file = root.resolve(FileSet.CLUSTER_FILE);
    this.references = new ConfinedReferences(root, secrets);
  }

  void write(FileSet files) throws IOException {
    for (Map.Entry<String, byte[]> entry : files.contents().entrySet()) {
      write(FileNames.locate(root, entry.getKey()), entry.getValue());
    }
    write(file, files.contents().getOrDefault(FileSet.CLUSTER_FILE, new byte[0]));
    write(SharedHistory.optOutFile(file), new byte[0]);
    for (StateFiles.Name state :
        name.isEmpty() ? List.<StateFiles.Name>of() : List.of(StateFiles.Name.values())) {
      String content = owner.stateFiles().read(name, state);
      saved.put(state, content);
      if (!content.isEmpty()) {
        write(state.beside(file, name), content.getBytes(UTF_8));
      }
    }
  }

  private static void write(Path path, byte[] content) throws IOException {
    Files.createDirectories(path.resolveSibling(""));
    Files.write(path, content);
  }

  /** Validates the files. It contacts no host and resolves no name. */
  ClusterFile.Decoded validate() {
    ClusterFile.Decoded decoded = ClusterFile.validate(file, references, (_, _) -> Map.of());
    List<Problem> refused =
        decoded.spec().stream()
            .flatMap(spec ->
                Stream.concat(
                    owner.allowances().problems(spec).stream(),
                    owner.allowances().providerProblem(spec).stream()))
            .toList();
    if (!refused.isEmpty()) {
      return new ClusterFile.Decoded(Optional.empty(), refused);
    }
    return new ClusterFile.Decoded(
        decoded.spec(),
        decoded.problems().stream()
            .filter(problem -> problem.code() != ClusterFileError.NODE_NAME_UNRESOLVED)
            .map(this::shown)
            .toList());
  }

  List<String> missingSecrets() {
    return validate().spec().map(references::missingFor).orElse(List.of());
  }

  /** The cluster, for an operation that trusts only the pinned host keys. */
  public ManagedCluster cluster() {
    return cluster(HostKeyPolicy.REFUSE, _ -> {});
  }

  /**
   * The cluster, for an operation.
   *
   * @param notes receives messages about downloads
   * @throws Failure.InvalidFile if the files have errors
   */
  public ManagedCluster cluster(HostKeyPolicy policy, Consumer<String> notes) {
    SshUser user =
        SshUser.isolated(
            references, policy, references.secret(Secrets.SUDO_PASSWORD).map(Secret::of));
    Function<KnownHosts, Hosts> transport =
        known -> owner.allowances().withoutOwnMachine(new MinaHosts(known, user));
    NodeNames names =
        new NodeNames(
            file,
            user.destinations(),
            Optional.of(home -> transport.apply(new KnownHosts(home.knownHosts()))));
    ClusterFile.Decoded decoded = ClusterFile.read(file, references, names);
    ClusterSpec spec =
        decoded
            .spec()
            .orElseThrow(() -> invalid(decoded.problems().stream().map(this::shown).toList()));
    Failure.throwIfPresent(
        owner.allowances().providerProblem(spec).map(problem -> invalid(List.of(problem))));
    return LocateNodes.of(
        new ManagedCluster(file, spec, transport, bundles(spec, notes), owner.clock()),
        LocateNodes.WHILE_WATCHING);
  }

  /** A mirror that is no longer allowed blocks only the operations that may download from it. */
  private PlanChanges.BundleSource bundles(ClusterSpec spec, Consumer<String> notes) {
    List<Problem> refused = owner.allowances().problems(spec);
    if (refused.isEmpty()) {
      return BundleSupply.of(file, spec, owner.environment(), new DownloadNotes(notes))
          .forUntrustedPlans(owner.directory().caches().resolve(name).resolve("bundles"));
    }
    return new PlanChanges.BundleSource() {
      @Override
      public Bundle get(KubernetesVersion version, Architecture architecture) {
        throw invalid(refused);
      }

      @Override
      public AddonSupply addons() {
        throw invalid(refused);
      }
    };
  }

  static Failure invalid(List<Problem> problems) {
    return new Failure.InvalidFile(
        RevisionError.INVALID_REVISION,
        "the files of the cluster have errors",
        "Correct the errors, then try again.",
        problems);
  }

  /** The cluster's age identity as a file, which exists until this workspace is closed. */
  public Optional<Path> ageIdentity() {
    return references
        .secret(Secrets.AGE_IDENTITY)
        .map(identity -> {
          try {
            Path path = root.resolve(Secrets.AGE_IDENTITY);
            WholeFile.write(path, identity + "\n", "rw-------");
            return path;
          } catch (IOException failed) {
            throw new UncheckedIOException(failed);
          }
        });
  }

  /** Stores what operations have written, such as new host keys. Only an approved run may do so. */
  public synchronized void saveState() {
    saved.keySet().forEach(this::save);
  }

  /**
   * Stores only the addresses of named nodes and of servers, which are used when DNS or the
   * provider is unavailable.
   */
  public synchronized void saveAddresses() {
    save(StateFiles.Name.ADDRESSES);
    save(StateFiles.Name.SERVERS);
  }

  /** Stores only the copy of autopilot's logbook. */
  public synchronized void saveLogbook() {
    save(StateFiles.Name.AUTOPILOT);
  }

  private void save(StateFiles.Name state) {
    try {
      Path path = state.beside(file, name);
      String before = saved.getOrDefault(state, "");
      String now = Files.exists(path) ? Files.readString(path) : before;
      if (now.equals(before)) {
        return;
      }
      if (state == StateFiles.Name.KNOWN_HOSTS) {
        owner.stateFiles().changeHostKeys(name, before, now);
      } else {
        owner.stateFiles().change(name, state, _ -> now);
      }
      saved.put(state, now);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** {@code text} without the temporary paths of this workspace, and without {@link QuotedLogs}. */
  public String shown(CharSequence text) {
    return QuotedLogs.removeFromText(FileNames.restore(root, text.toString()));
  }

  /** The same for every text in {@code document}. */
  public <T> T shown(T document, Class<T> type) {
    return Documents.read(
        QuotedLogs.removeFromJson(FileNames.restore(root, Documents.write(document))), type);
  }

  /**
   * Changes whenever a secret of the cluster does. It cannot be guessed, because the secrets
   * include an SSH key. Do not store it.
   */
  public String secretsDigest() {
    return references.secretsDigest();
  }

  /** Whether the secrets or the pinned host keys have changed since this workspace was opened. */
  public synchronized boolean hasOutdatedLogins() {
    return !references.has(owner.secrets().values(name))
        || !owner
            .stateFiles()
            .read(name, StateFiles.Name.KNOWN_HOSTS)
            .equals(saved.get(StateFiles.Name.KNOWN_HOSTS));
  }

  Problem shown(Problem problem) {
    return new Problem(
        problem.severity(),
        problem.code(),
        shown(problem.where()),
        shown(problem.what()),
        Message.from(shown(problem.advice())));
  }

  /** The failure as text, followed by those of its problems that its message does not list. */
  public String describe(RuntimeException failure) {
    String text =
        failure instanceof Reportable known
            ? known.report().toString()
            : String.valueOf(failure.getMessage());
    List<Problem> problems =
        failure instanceof Failure known && known.code() == RevisionError.INVALID_REVISION
            ? known.problems()
            : List.of();
    return shown(
        Stream.concat(Stream.of(text), problems.stream().map(Problem::toString))
            .collect(Collectors.joining("\n")));
  }

  @Override
  public void close() {
    try {
      BundleCache.delete(root);
    } catch (IOException kept) {
      // The next start of the server deletes it.
    }
  }
}
