package dev.mainstay.cluster.providers.proxmox;

import static dev.mainstay.cluster.providers.JsonApi.text;
import static dev.mainstay.cluster.providers.proxmox.ProxmoxApi.encode;

import dev.mainstay.cluster.providers.Backoff;
import dev.mainstay.cluster.providers.JsonApi;
import dev.mainstay.cluster.providers.Offer;
import dev.mainstay.cluster.providers.Provider;
import dev.mainstay.cluster.providers.ProviderError;
import dev.mainstay.cluster.providers.ProviderFailures;
import dev.mainstay.cluster.providers.ProviderSettings;
import dev.mainstay.cluster.providers.ProviderType;
import dev.mainstay.cluster.providers.Resource;
import dev.mainstay.cluster.providers.Server;
import dev.mainstay.cluster.providers.ServerOrder;
import dev.mainstay.cluster.providers.SharedSettings;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.Failure;
import dev.mainstay.model.MachineSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * One Proxmox cluster. Labels are tags of the form {@code KEY.VALUE}, because tags are also listed
 * for a host that is down.
 */
public final class ProxmoxProvider implements Provider {
  public static final ProviderType TYPE =
      new ProviderType(
          "proxmox",
          Map.of("token", "{env: PROXMOX_TOKEN}", "region", "proxmox"),
          "local:import/debian-12-genericcloud-amd64.qcow2",
          ProxmoxProvider::new);

  private static final Pattern SIZE =
      Pattern.compile("([1-9]\\d{0,2})cpu-([1-9]\\d{0,3})gb-([1-9]\\d{0,4})gb");
  private static final Pattern SEED =
      Pattern.compile("[^,]+:iso/mainstay_([^_]+)_([^_]+)_\\w+\\.iso");
  private static final String TYPE_TAG = "mainstay-type";
  private static final String ADDRESS_TAG = "mainstay-address";
  private static final String ID_TAG = "mainstay-vm";

  private final ProviderSettings settings;
  private final ProxmoxApi api;
  private final StaticAddresses addresses;
  private final String storage;
  private final String isoStorage;
  private final String bridge;

  /** It has no default, because a node's provider ID is immutable. */
  private final Optional<String> region;

  private ProxmoxProvider(ProviderSettings settings) {
    settings.allowOnly(
        List.of(
            "url",
            "storage",
            "isoStorage",
            "bridge",
            "region",
            "network",
            "addresses",
            "gateway",
            "nameserver"),
        List.of("token", "ca"));
    this.settings = settings;
    api =
        new ProxmoxApi(
            new JsonApi(
                settings,
                settings.url("").replaceFirst("/api2/json$", "") + "/api2/json",
                "PVEAPIToken="));
    addresses = new StaticAddresses(settings);
    storage = settings.word("storage", "local-lvm");
    isoStorage = settings.word("isoStorage", "local");
    bridge = settings.word("bridge", "vmbr0");
    region = settings.optionalWord("region");
  }

  @Override
  public List<Offer> offers(MachineSpec machine) throws InterruptedException {
    List<String> types = machine.types().isEmpty() ? List.of("2cpu-4gb-40gb") : machine.types();
    types.forEach(this::size);
    return api.list("/nodes").stream()
        .flatMap(host ->
            types.stream()
                .map(type ->
                    new Offer(
                        type, text(host, "node"), Optional.empty(), "", isOnline(host), true)))
        .toList();
  }

  @Override
  public List<Server> servers(String cluster) throws InterruptedException {
    return all().stream().filter(server -> server.label(CLUSTER).equals(cluster)).toList();
  }

  private List<Server> all() throws InterruptedException {
    List<Server> all =
        api.list("/cluster/resources?type=vm").stream()
            .map(vm -> server(text(vm, "vmid"), text(vm, "node"), vm))
            .toList();
    all.forEach(addresses::note);
    return all;
  }

  /** The listing only says where the VM is, because its other fields lag. */
  @Override
  public Optional<Server> get(String id) throws InterruptedException {
    Backoff lag = new Backoff(Duration.ofSeconds(15));
    while (!api.isFree(id)) {
      Optional<Server> listed = all().stream().filter(server -> server.id().equals(id)).findFirst();
      if (listed.isPresent()) {
        return Optional.of(read(id, listed.get().location()));
      }
      if (!lag.pause()) {
        throw ProviderFailures.refused("the token may not see the VM " + id);
      }
    }
    return Optional.empty();
  }

  private Server read(String id, String host) throws InterruptedException {
    return server(id, host, api.get(path(id, host) + "/status/current"));
  }

  /** Names need not be unique, but IDs must. The ID therefore follows from the name. */
  @Override
  public Server create(ServerOrder order) throws InterruptedException {
    String id =
        String.valueOf(
            1_000_000
                + Long.parseLong(HostFile.sha256(order.name()).substring(0, 12), 16) % 998_000_000);
    if (!api.isFree(id)) {
      throw ProviderFailures.nameTaken(order.name() + " (VM " + id + ")");
    }
    all();
    String address = addresses.assign(id);
    String unique = HostFile.sha256(order.userData());
    String mac = "02" + unique.substring(0, 10).replaceAll("..", ":$0");
    String file =
        "mainstay_%s_%s_%s.iso"
            .formatted(order.cluster(), order.clusterId(), unique.substring(0, 12));
    String seed = isoStorage + ":iso/" + file;
    api.upload(
        storagePath(order.location(), isoStorage),
        file,
        SeedImage.of(
            Map.of(
                "user-data",
                order.userData(),
                "meta-data",
                "instance-id: i-%s\nlocal-hostname: %s\n".formatted(unique, order.name()),
                "network-config",
                addresses.networkConfig(address, mac))));
    Map<String, String> labels = new HashMap<>(order.labels());
    labels.putAll(Map.of(TYPE_TAG, order.type(), ADDRESS_TAG, address, ID_TAG, id));
    Matcher size = size(order.type());
    // Cloud kernels may have no driver for IDE, and some images do not boot without a serial port.
    Map<String, Object> vm =
        new HashMap<>(
            Map.of(
                "ostype",
                "l26",
                "cpu",
                "x86-64-v2-AES",
                "scsihw",
                "virtio-scsi-single",
                "boot",
                "order=scsi0",
                "serial0",
                "socket",
                "onboot",
                1));
    vm.putAll(
        Map.of(
            "vmid",
            id,
            "name",
            order.name(),
            "tags",
            tags(labels),
            "cores",
            size.group(1),
            "memory",
            Integer.parseInt(size.group(2)) * 1024,
            "scsi0",
            storage + ":0,import-from=" + order.image(),
            "scsi1",
            seed + ",media=cdrom",
            "net0",
            "virtio=" + mac + ",bridge=" + bridge));
    try {
      api.change("POST", "/nodes/" + encode(order.location()) + "/qemu", vm);
    } catch (Failure failure) {
      if (failure.code() == ProviderError.PROVIDER_UNAVAILABLE) {
        throw failure;
      }
      Optional<Server> owner = get(id);
      if (owner.filter(found -> found.labels().equals(labels)).isEmpty()) {
        api.change("DELETE", volumePath(order.location(), seed), Map.of());
      }
      throw owner.isEmpty()
          ? failure
          : ProviderFailures.nameTaken(order.name() + " (VM " + id + ")");
    }
    return read(id, order.location());
  }

  @Override
  public void start(Server server) throws InterruptedException {
    if (!server.hasState("running")) {
      api.change(
          "PUT",
          path(server) + "/resize",
          Map.of("disk", "scsi0", "size", size(server.type()).group(3) + "G"));
      api.change("POST", path(server) + "/status/start", Map.of());
    }
  }

  @Override
  public void label(Server server, Map<String, String> labels) throws InterruptedException {
    api.change("PUT", path(server) + "/config", Map.of("tags", tags(labels)));
  }

  /** The VM must also stay off when its host reboots. */
  @Override
  public void powerOff(Server server) throws InterruptedException {
    api.change("PUT", path(server) + "/config", Map.of("onboot", 0));
    api.change("POST", path(server) + "/status/stop", Map.of());
  }

  @Override
  public void delete(Server server) throws InterruptedException {
    JsonNode config = api.get(path(server) + "/config");
    if (config.path("protection").asInt(0) == 1) {
      throw ProviderFailures.refused("the VM " + server.id() + " is protected");
    }
    if (!server.hasState("off")) {
      powerOff(server);
    }
    api.change("DELETE", path(server) + "?purge=1", Map.of());
    Matcher seed = SEED.matcher(text(config, "scsi1"));
    if (seed.lookingAt() && seed.group(2).equals(server.label(ID))) {
      api.change("DELETE", volumePath(server.location(), seed.group()), Map.of());
    }
  }

  @Override
  public List<String> prepare(SharedSettings shared, boolean isDryRun) {
    if (!shared.allow().isEmpty()) {
      throw settings.invalid(
          "",
          "does not support provider.allow, because Mainstay does not manage the firewall of"
              + " Proxmox");
    }
    return List.of();
  }

  /** The seeds. All hosts list those on a shared storage. */
  @Override
  public List<Resource> resources(String cluster) throws InterruptedException {
    Map<String, Resource> seeds = new TreeMap<>();
    for (String host :
        api.list("/nodes").stream()
            .filter(ProxmoxProvider::isOnline)
            .map(host -> text(host, "node"))
            .sorted()
            .toList()) {
      for (JsonNode volume : api.list(storagePath(host, isoStorage) + "/content?content=iso")) {
        Matcher seed = SEED.matcher(text(volume, "volid"));
        if (seed.matches() && seed.group(1).equals(cluster)) {
          seeds.putIfAbsent(
              seed.group(),
              new Resource(volumePath(host, seed.group()), "image " + seed.group(), seed.group(2)));
        }
      }
    }
    return List.copyOf(seeds.values());
  }

  @Override
  public void deleteResource(Resource resource) throws InterruptedException {
    api.change("DELETE", resource.id(), Map.of());
  }

  private Matcher size(String type) {
    Matcher size = SIZE.matcher(type);
    if (!size.matches()) {
      throw settings.invalid(
          "",
          "needs a machine type with the cores, the memory and the disk, such as 2cpu-4gb-40gb,"
              + " instead of "
              + type);
    }
    return size;
  }

  private static boolean isOnline(JsonNode host) {
    return text(host, "status").equals("online");
  }

  private static String path(Server server) {
    return path(server.id(), server.location());
  }

  private static String path(String id, String host) {
    return "/nodes/" + encode(host) + "/qemu/" + encode(id);
  }

  private static String storagePath(String host, String storage) {
    return "/nodes/" + encode(host) + "/storage/" + encode(storage);
  }

  private static String volumePath(String host, String volume) {
    return storagePath(host, volume.split(":", 2)[0]) + "/content/" + encode(volume);
  }

  private static String tags(Map<String, String> labels) {
    return labels.entrySet().stream()
        .map(label -> label.getKey() + (label.getValue().isEmpty() ? "" : "." + label.getValue()))
        .sorted()
        .collect(Collectors.joining(";"));
  }

  private Server server(String id, String host, JsonNode vm) {
    Map<String, String> tags = new HashMap<>();
    for (String tag : text(vm, "tags").split(";", -1)) {
      String[] parts = tag.split("\\.", 2);
      tags.put(parts[0], parts.length == 2 ? parts[1] : "");
    }
    // A clone or a restored backup has our tags, but another ID.
    return new Server(
        id,
        text(vm, "name"),
        id.equals(tags.get(ID_TAG)) ? tags : Map.of(),
        tags.getOrDefault(TYPE_TAG, ""),
        host,
        tags.getOrDefault(ADDRESS_TAG, ""),
        "",
        text(vm, "status").replace("stopped", "off"),
        region.map(name -> "proxmox://" + name + "/" + id).orElse(""));
  }
}
