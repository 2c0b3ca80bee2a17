package dev.mainstay.bundle;

import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.List;

/**
 * Cached files that add-ons need, such as the images of a built-in add-on or one chart.
 *
 * @param name describes them to a user
 * @param source {@link Source#BUILD} also for images that were read from a local archive
 */
public record AddonFiles(Path directory, String name, Source source, List<Artifact> artifacts) {
  public AddonFiles {
    artifacts = List.copyOf(artifacts);
  }

  public Path path(Artifact artifact) {
    return directory.resolve(artifact.file());
  }

  /** Reads every file, and returns a problem for each one that is missing or has changed. */
  public List<Problem> verify() {
    return artifacts.stream()
        .flatMap(artifact -> new StoredArtifact(directory, artifact).problem().stream())
        .toList();
  }
}
