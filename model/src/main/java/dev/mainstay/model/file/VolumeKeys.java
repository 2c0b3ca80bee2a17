package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.HostVolume;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Declares and reads the additional volumes of the API server. */
final class VolumeKeys {
  private static final Type ABSOLUTE_PATH = Type.matching("absolute path", "^(/[\\w.+@-]+)+$");

  private static final List<Key<HostVolume>> VOLUME =
      List.of(
          key("hostPath", ABSOLUTE_PATH, "The file or directory. It must exist on every master.")
              .required()
              .storedAs(HostVolume::hostPath),
          key("mountPath", ABSOLUTE_PATH, "Its path in the API server's container.")
              .defaultRule("The value of `hostPath`.")
              .example("apiServerVolumes: [{hostPath: /run/kms, mountPath: /kms}]")
              .storedAs(volume ->
                  Optional.of(volume.mountPath()).filter(path -> !path.equals(volume.hostPath()))),
          key("readOnly", Type.BOOLEAN, "Whether the API server can only read the volume.")
              .byDefault(false)
              .example("apiServerVolumes: [{hostPath: /etc/localtime, readOnly: true}]")
              .storedAs(HostVolume::readOnly));

  static final Key<ClusterSpec> API_SERVER =
      key(
              "apiServerVolumes",
              Type.listOf("list of volumes", Type.mapping(VOLUME)),
              "Files and directories of the masters to mount in the API server, such as the socket"
                  + " of a KMS plugin. Mainstay does not copy their content. The configuration"
                  + " files and the audit log that `apiServer` names need no volume.")
          .example("apiServerVolumes: [{hostPath: /run/kms}]")
          .onChange(ComponentKeys.ROLLING_RESTART)
          .storedAs(spec ->
              spec.settings().apiServerVolumes().stream()
                  .map(volume -> Key.write(VOLUME, volume))
                  .toList());

  private VolumeKeys() {}

  static List<HostVolume> read(YamlFile yaml, Section top) {
    Map<String, HostVolume> volumes = new LinkedHashMap<>();
    for (Value item : top.items(API_SERVER.name())) {
      Section entries = Section.of(yaml, item, VOLUME);
      entries.required(item, "hostPath", "/run/kms");
      Optional<String> hostPath = entries.text("hostPath");
      if (hostPath.isEmpty()) {
        continue;
      }
      HostVolume volume =
          new HostVolume(
              hostPath.get(),
              entries.text("mountPath").orElse(hostPath.get()),
              entries.bool("readOnly").orElse(false));
      if (volumes.put(volume.mountPath(), volume) != null
          || ApiServerFlags.isMountPoint(volume.mountPath())) {
        yaml.error(
            ClusterFileError.INVALID_VALUE,
            item,
            "another volume is already mounted at " + volume.mountPath(),
            "Remove this volume, or choose another mountPath.");
      }
    }
    return List.copyOf(volumes.values());
  }
}
