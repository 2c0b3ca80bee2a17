package dev.mainstay.features.servers.providers.proxmox;

import static dev.mainstay.features.servers.providers.JsonApi.text;
import static dev.mainstay.features.servers.providers.proxmox.ProxmoxApi.encode;
import static dev.mainstay.features.servers.providers.proxmox.ProxmoxApi.storagePath;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Resource;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.servers.providers.ServerOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** The CD images from which new VMs read their user data. The API has no other way to store it. */
record Seeds(ProxmoxApi api, String storage) {
  /** Cloud kernels may have no driver for IDE. */
  static final String DRIVE = "scsi1";

  private static final Pattern SEED =
      Pattern.compile("[^,]+:iso/mainstay_([^_]+)_([^_]+)_\\w+\\.iso");

  /** Returns the ID of the new volume. */
  String upload(ServerOrder order, String networkConfig) throws InterruptedException {
    String unique = HostFile.sha256(order.userData());
    String file =
        "mainstay_%s_%s_%s.iso"
            .formatted(order.cluster(), order.clusterId(), unique.substring(0, 12));
    api.upload(
        storagePath(order.location(), storage),
        file,
        SeedImage.of(
            Map.of(
                "user-data",
                order.userData(),
                "meta-data",
                "instance-id: i-%s\nlocal-hostname: %s\n".formatted(unique, order.name()),
                "network-config",
                networkConfig)));
    return storage + ":iso/" + file;
  }

  /** The seed in the drive of a VM. A user may have inserted another image. */
  static Optional<String> attached(Server server, JsonNode config) {
    Matcher seed = SEED.matcher(text(config, DRIVE));
    return seed.lookingAt() && seed.group(2).equals(server.label(Provider.ID))
        ? Optional.of(seed.group())
        : Optional.empty();
  }

  void delete(String host, String volume) throws InterruptedException {
    api.change("DELETE", path(host, volume), Map.of());
  }

  /** All hosts list those on a shared storage, and a host need not have the storage at all. */
  List<Resource> of(String cluster) throws InterruptedException {
    Map<String, Resource> seeds = new TreeMap<>();
    for (String host : api.onlineHosts()) {
      if (!api.storages(host).containsKey(storage)) {
        continue;
      }
      for (String volume : api.volumes(host, storage, "iso")) {
        Matcher seed = SEED.matcher(volume);
        if (seed.matches() && seed.group(1).equals(cluster)) {
          seeds.putIfAbsent(
              volume, new Resource(path(host, volume), "image " + volume, seed.group(2)));
        }
      }
    }
    return List.copyOf(seeds.values());
  }

  private static String path(String host, String volume) {
    return storagePath(host, volume.split(":", 2)[0]) + "/content/" + encode(volume);
  }
}
