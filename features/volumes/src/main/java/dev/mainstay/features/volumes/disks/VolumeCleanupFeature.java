package dev.mainstay.features.volumes.disks;

import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.upkeep.UpkeepFeature;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ChartValues;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.ssh.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** The service that keeps the records of directories, and follows {@code volumes.keepDeleted}. */
public final class VolumeCleanupFeature implements Feature {
  private static final String DEFAULT_PARENT = "/opt/local-path-provisioner";

  @Override
  public Optional<Class<? extends Feature>> precedes() {
    return Optional.of(UpkeepFeature.class);
  }

  @Override
  public NodeFiles files(ClusterSpec spec) {
    Optional<ChartValues> values =
        spec.addons().stream()
            .filter(addon -> addon.builtIn().equals(Optional.of(BuiltInAddon.LOCAL_STORAGE)))
            .findFirst()
            .map(addon -> addon.values());
    if (values.isEmpty()) {
      return (_, host) ->
          HostService.VOLUME_CLEANUP.absent().stream()
              .filter(file -> host.installed().hasFile(file.path()))
              .toList();
    }
    String parent = parent(values.get());
    Duration keep = spec.get(VolumeBackupKeys.VOLUMES).keepDeleted();
    return (node, _) ->
        HostService.VOLUME_CLEANUP.files(
            "the cleanup of deleted volumes",
            script(spec.kubernetesName(node).value(), keep, parent),
            "OnActiveSec=10s\nOnUnitActiveSec=1min\nAccuracySec=5s\n");
  }

  static String script(String node, Duration keep, String parent) {
    return Scripts.onHost("volumes/disks/volume-cleanup")
        .replace("@NODE@", node)
        .replace("@SECONDS@", String.valueOf(keep.toSeconds()))
        .replace("'@PARENT@'", Shell.quote(parent));
  }

  /** The add-on's value {@code path}. The add-on itself reports values that are unreadable. */
  static String parent(ChartValues values) {
    try {
      List<String> documents = new ArrayList<>(List.of(values.inline()));
      for (Path file : values.files().reversed()) {
        documents.add(Files.readString(file));
      }
      for (String document : documents) {
        if (new Load(LoadSettings.builder().build()).loadFromString(document)
                instanceof Map<?, ?> map
            && map.get("path") instanceof String path) {
          return path.replaceAll("/+", "/").replaceFirst("/$", "");
        }
      }
    } catch (IOException | YamlEngineException unreadable) {
      return DEFAULT_PARENT;
    }
    return DEFAULT_PARENT;
  }
}
