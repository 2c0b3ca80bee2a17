package dev.mainstay.features.servers.providers.proxmox;

import dev.mainstay.features.servers.providers.ProviderFailures;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Finds the disks, other than the system disk, that Proxmox destroys together with a VM. */
final class AddedDisks {
  static final String SYSTEM_DISK = "scsi0";

  private static final Pattern DRIVE =
      Pattern.compile("(ide|sata|scsi|virtio|efidisk|tpmstate|unused)\\d+");

  private AddedDisks() {}

  static Stream<String> in(String vmId, JsonNode config) {
    if (!config.isObject() || config.isEmpty()) {
      throw ProviderFailures.unavailable("its response has no configuration of the VM " + vmId);
    }
    return config
        .propertyStream()
        .filter(
            entry -> DRIVE.matcher(entry.getKey()).matches() && !entry.getKey().equals(SYSTEM_DISK))
        .flatMap(drive -> {
          List<String> options = List.of(drive.getValue().asString("").split(",", -1));
          String volume = options.getFirst();
          return options.contains("media=cdrom") || survives(vmId, volume)
              ? Stream.empty()
              : Stream.of("the added disk %s (%s)".formatted(drive.getKey(), volume));
        });
  }

  /**
   * Proxmox keeps a device of the host, and a volume that is named after another VM. Those of its
   * CSI driver are. A name of any other form counts as destroyed.
   */
  private static boolean survives(String vmId, String volume) {
    return volume.startsWith("/") || (volume.matches(".*[:/]vm-\\d+-.*") && !volume.contains(vmId));
  }
}
