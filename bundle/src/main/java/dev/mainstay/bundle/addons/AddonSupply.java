package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Provides the files that add-ons need on the control machine. A method answers from the cache
 * within milliseconds and without network access if it has provided the same thing before. Each
 * throws {@link BundleException} if it cannot provide its result.
 */
public interface AddonSupply {
  /** A Helm binary that runs on the control machine. */
  Path helm() throws InterruptedException;

  /**
   * Whether the user's charts may read files of the control machine. A chart's values.schema.json
   * can refer to any of them, so the schema of an untrusted chart is checked only on the masters.
   */
  default boolean trustsCharts() {
    return true;
  }

  /** Tells the user about slow work on an add-on. */
  default void note(Message message) {}

  /** The chart as an archive. */
  Path chart(String key, AddonSource.RemoteChart chart) throws InterruptedException;

  /** The manifest file, with its digest verified. */
  Path manifests(String key, AddonSource.RemoteManifests manifests) throws InterruptedException;

  /**
   * {@code bundle} together with the artifacts that the hosts of {@code spec} need for add-ons:
   * those of {@link Pack#usedBy}, and the images that add-ons list. Covers each architecture of the
   * bundle.
   */
  default Bundle extend(Bundle bundle, ClusterSpec spec) throws InterruptedException {
    return extend(bundle, spec, Set.of());
  }

  /** The same with {@code additional} packs, such as Helm for the removal of the last add-on. */
  Bundle extend(Bundle bundle, ClusterSpec spec, Set<Pack> additional) throws InterruptedException;

  /**
   * The entries of the cache with which {@link #extend} returns {@code extended} without network
   * access.
   */
  default Set<Path> entries(Bundle extended, ClusterSpec spec) {
    return extended.directories();
  }

  /** The archive of {@link Pack#RSYNC}, which only the nodes of a move need. */
  default Path rsync(Architecture architecture) throws InterruptedException {
    throw new UnsupportedOperationException("this supply has no rsync");
  }

  /**
   * The command that runs restic on the control machine. It may unpack it into {@code directory}.
   */
  default List<String> restic(Path directory) throws IOException, InterruptedException {
    return List.of("restic");
  }

  /** What the control machine needs to know about a pack. */
  PackContents contents(Pack pack, Architecture architecture) throws InterruptedException;

  /**
   * The parts of a pack that a chart refers to.
   *
   * @param images the reference of each image, by the short name that {@link Pack} gives it
   * @param crds a YAML file with the pack's CustomResourceDefinitions and nothing else
   * @param chart the pack's chart, as an archive or a directory
   */
  record PackContents(Map<String, String> images, Optional<Path> crds, Optional<Path> chart) {
    public PackContents {
      images = Map.copyOf(images);
    }
  }
}
