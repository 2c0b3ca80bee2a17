package dev.mainstay.operations;

import dev.mainstay.features.adoption.AdoptionReport;
import dev.mainstay.features.adoption.DiscoverCluster;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Inspects a running kubeadm cluster and writes its cluster file. An apply of that file then adopts
 * the cluster.
 */
public final class AdoptOperation {
  private final NewClusterFile file;
  private final Clock clock;

  /** Throws {@link Failure.Failed} if {@code file} exists. */
  public AdoptOperation(Path file, Clock clock) {
    this.file = new NewClusterFile(file);
    this.clock = clock;
  }

  /**
   * A cluster whose file was written.
   *
   * @param files the API server's files that were written beside it, by relative path
   */
  public record Described(ClusterSpec spec, List<String> files, AdoptionReport report) {}

  /**
   * Writes the file. No host is changed.
   *
   * @param addresses a master, and any other nodes that cannot be reached at the addresses that the
   *     API reports
   * @param name replaces the name that kubeadm was given
   * @throws Failure.Refused with everything that prevents the adoption; nothing is written then
   */
  public Described describe(
      List<String> addresses,
      Optional<ClusterName> name,
      SshSpec ssh,
      Function<KnownHosts, Hosts> transport)
      throws InterruptedException {
    List<NodeSpec> logins =
        IntStream.range(0, addresses.size())
            .mapToObj(
                i -> NodeSpec.masterAt(new NodeName("address-" + (i + 1)), addresses.get(i), ssh))
            .toList();
    return file.withScratch(scratch -> {
      KnownHosts known = new KnownHosts(scratch.resolve("known_hosts"));
      DiscoverCluster.Draft draft;
      try (Hosts hosts = transport.apply(known)) {
        draft = new DiscoverCluster(hosts, clock).discover(logins, name);
      }
      // the API server's files are validated only when they are read from a disk
      Path trial = scratch.resolve("cluster.yaml");
      NewClusterFile copy = new NewClusterFile(trial);
      copy.writeReferencedFiles(draft.files());
      copy.write(draft.text());
      ClusterSpec spec = DiscoverCluster.valid(ClusterFile.read(trial, scratch));
      file.writeReferencedFiles(draft.files());
      spec.settings().apiServerFiles().keySet().stream()
          .filter(flag -> !ApiServerFlags.isPublic(flag))
          .sorted()
          .map(ClusterFileText::apiServerFile)
          .forEach(file::keepOutOfGit);
      file.pinHostKeys(draft.name(), known, draft.logins());
      file.write(
          "# Written from the kubeadm cluster at %s.\n# You can add nodes now. Change other settings after the adoption.\n"
                  .formatted(addresses.getFirst())
              + draft.text());
      return new Described(spec, List.copyOf(draft.files().keySet()), draft.report());
    });
  }
}
