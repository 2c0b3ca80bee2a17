package dev.mainstay.server.clusters;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.Failure;
import dev.mainstay.server.storage.DataDirectory;
import dev.mainstay.server.storage.RandomText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Opens workspaces.
 *
 * @param environment of the server. It only configures downloads; cluster files cannot read it.
 */
public record Workspaces(
    Clusters clusters,
    Secrets secrets,
    StateFiles stateFiles,
    DataDirectory directory,
    Allowances allowances,
    Map<String, String> environment,
    Clock clock) {

  /** The current revision of a cluster. */
  public Workspace open(String cluster) {
    return open(cluster, clusters.get(cluster).revision());
  }

  public Workspace open(String cluster, long revision) {
    return open(cluster, clusters.files(cluster, revision), secrets.values(cluster));
  }

  /** Files that are not stored as a cluster, with these secrets and no pinned host keys. */
  public Workspace openDraft(FileSet files, Map<String, String> values) {
    return open("", files, values);
  }

  /** The problems of {@code files}, and their cluster if none is an error. */
  public ClusterFile.Decoded validate(FileSet files) {
    try (Workspace workspace = openDraft(files, Map.of())) {
      try {
        return workspace.validate();
      } catch (Failure.InvalidFile unreadable) {
        return new ClusterFile.Decoded(
            Optional.empty(), List.of(workspace.shown(unreadable.asProblem())));
      }
    }
  }

  /** The names of the secrets that the current revision needs and the server does not have. */
  public List<String> missingSecrets(String cluster) {
    try (Workspace workspace = open(cluster)) {
      return workspace.missingSecrets();
    }
  }

  private Workspace open(String cluster, FileSet files, Map<String, String> values) {
    Workspace workspace =
        new Workspace(this, cluster, directory.workspaces().resolve(RandomText.id()), values);
    try {
      workspace.write(files);
      return workspace;
    } catch (IOException failed) {
      workspace.close();
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
