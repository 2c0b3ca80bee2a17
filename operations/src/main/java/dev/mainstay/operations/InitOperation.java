package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.stored.RecallDescription;
import dev.mainstay.cluster.stored.StoredError;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.ResourceText;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.servers.ProviderTemplate;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Writes a new cluster file, from a template or from a running cluster. It never overwrites one. A
 * file from a template gets a {@link BackupKey}.
 */
public final class InitOperation {
  private final Path file;
  private final NewClusterFile target;

  /**
   * Prepares to write {@code file}.
   *
   * @throws Failure.Failed if it exists
   */
  public InitOperation(Path file) {
    this.target = new NewClusterFile(file);
    this.file = file;
  }

  /**
   * A cluster file that was written from the configuration stored in a cluster.
   *
   * @param missingFiles files that it refers to and that the cluster has no copy of
   */
  public record Recovered(ClusterSpec spec, List<String> missingFiles) {}

  /** Writes a file for {@code provider}, and asks it which types are on sale. */
  public void writeForProvider(String provider, Map<String, String> settings, Path userHome)
      throws InterruptedException {
    ProviderTemplate template = new ProviderTemplate("demo", provider, settings, 3, 2);
    ClusterFile.Decoded draft = ClusterFile.decode(template.draft(), file, userHome);
    writeWithBackups(
        template.complete(
            draft
                .spec()
                .orElseThrow(() ->
                    new Failure.Usage(
                        GeneralError.USAGE,
                        draft.problems().getFirst().what(),
                        "Correct the value of `--set`."))));
  }

  public void writeTemplate() {
    writeWithBackups(ResourceText.of(InitOperation.class, "cluster.yaml"));
  }

  /** The key of the file that was written from a template. */
  public BackupKey backupKey() {
    return BackupKey.beside(file);
  }

  private void writeWithBackups(String template) {
    String backups =
        ResourceText.of(InitOperation.class, "backups.yaml")
            .replace("@RECIPIENT@", BackupKey.provide(target).recipient());
    target.write(template + "\n" + backups);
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
    NodeSpec master = NodeSpec.masterAt(name, address, ssh);
    return target.withScratch(scratch -> {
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
      target.writeReferencedFiles(stored.files());
      // only this host has proved its key; the next command asks about the others
      target.pinHostKeys(
          new ClusterName(stored.cluster()), known, Map.of(new NodeName(stored.node()), name));
      target.write(
          "# Written from the running cluster at "
              + address
              + ".\n"
              + ClusterFileText.of(NodeGroups.withoutServers(spec), ssh.key(), ssh.jump()));
      return new Recovered(
          spec,
          ClusterFileText.filesOf(spec).stream()
              .filter(other -> !stored.files().containsKey(other))
              .toList());
    });
  }
}
