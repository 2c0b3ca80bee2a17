package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.stored.RecallDescription;
import dev.mainstay.cluster.stored.StoredError;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Writes a new cluster file, from a template or from a running cluster. It never overwrites one.
 */
public final class InitOperation {
  private final Path file;

  /**
   * Prepares to write {@code file}.
   *
   * @throws Failure.Failed if it exists
   */
  public InitOperation(Path file) {
    if (Files.exists(file)) {
      throw exists(file);
    }
    this.file = file;
  }

  /**
   * A cluster file that was written from the configuration stored in a cluster.
   *
   * @param missingFiles files that it refers to and that the cluster has no copy of
   */
  public record Recovered(ClusterSpec spec, List<String> missingFiles) {}

  public void writeTemplate() {
    try (InputStream template =
        Objects.requireNonNull(InitOperation.class.getResourceAsStream("cluster.yaml"))) {
      write(file, new String(template.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException broken) {
      throw new UncheckedIOException("cannot read the template", broken);
    }
  }

  /**
   * Writes the file of the cluster that has a master at {@code address}.
   *
   * @param address an IP address, a DNS name or an ssh_config alias
   * @param userHome what {@code ~} stands for in paths
   */
  public Recovered writeFromCluster(
      String address, SshSpec ssh, Function<KnownHosts, Hosts> transport, Path userHome)
      throws InterruptedException {
    NodeName name = new NodeName("master");
    NodeSpec master =
        Address.parse(address)
            .map(ip -> new NodeSpec(name, Role.MASTER, ip, ssh))
            .orElseGet(() ->
                NodeSpec.withUnknownAddress(
                    name, Role.MASTER, ssh.withAddress(Optional.of(address))));
    try {
      Path scratch = Files.createTempDirectory("mainstay");
      try {
        KnownHosts known = new KnownHosts(scratch.resolve("known_hosts"));
        RecallDescription.Recalled stored;
        try (Hosts hosts = transport.apply(known)) {
          stored = new RecallDescription(hosts).recall(master);
        }
        ClusterSpec spec =
            ClusterFile.decodeStored(stored.file(), file, userHome)
                .orElseThrow(() ->
                    new Failure.Failed(
                        StoredError.STORED_CONFIGURATION_DAMAGED,
                        "this version of Mainstay cannot read the configuration stored in cluster "
                            + stored.cluster(),
                        Message.of(
                            "Use the version of Mainstay that last changed the cluster."
                                + " Alternatively, run %s to create a template of the cluster file,"
                                + " and fill it in yourself.",
                            mainstay("init"))));
        writeReferencedFiles(stored.files());
        // only this host has proved its key; the next command asks about the others
        known
            .pinned(name)
            .ifPresent(key -> {
              ClusterHome home = ClusterHome.beside(file, new ClusterName(stored.cluster()));
              home.keepOutOfGit();
              new KnownHosts(home.knownHosts()).pin(new NodeName(stored.node()), key);
            });
        // the cluster file comes last: until it exists, the same command can be run again
        write(
            file,
            "# Written from the running cluster at "
                + address
                + ".\n"
                + ClusterFileText.of(spec, ssh.key(), ssh.jump()));
        return new Recovered(
            spec,
            ClusterFileText.filesOf(spec).stream()
                .filter(other -> !stored.files().containsKey(other))
                .toList());
      } finally {
        deleteIfExists(scratch.resolve("known_hosts"));
        deleteIfExists(scratch.resolve("known_hosts.lock"));
        deleteIfExists(scratch);
      }
    } catch (IOException broken) {
      throw new UncheckedIOException("cannot write to the directory of " + file, broken);
    }
  }

  private void writeReferencedFiles(Map<String, String> files) throws IOException {
    for (Map.Entry<String, String> entry : files.entrySet()) {
      Path target = file.toAbsolutePath().resolveSibling(entry.getKey());
      Files.createDirectories(target.resolveSibling(""));
      if (!Files.exists(target) || !Files.readString(target).equals(entry.getValue())) {
        write(target, entry.getValue());
      }
    }
  }

  /** Writes the whole file or nothing, and never replaces an existing one. */
  private static void write(Path file, String text) {
    Path part = file.resolveSibling(file.getFileName() + ".part");
    try {
      Files.writeString(part, text);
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
        "Edit it, or choose another file with `-f`.");
  }

  private static void deleteIfExists(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException left) {
      // harmless: a partial file that nothing reads, or a public key in the temporary directory
    }
  }
}
