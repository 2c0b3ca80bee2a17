package dev.mainstay.features.servers.providers.proxmox;

import static dev.mainstay.features.servers.providers.JsonApi.text;
import static dev.mainstay.features.servers.providers.proxmox.AddedDisks.SYSTEM_DISK;
import static dev.mainstay.features.servers.providers.proxmox.ProxmoxApi.encode;
import static dev.mainstay.features.servers.providers.proxmox.ProxmoxApi.hostPath;
import static dev.mainstay.features.servers.providers.proxmox.ProxmoxApi.isOnline;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.features.servers.providers.Backoff;
import dev.mainstay.features.servers.providers.JsonApi;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.features.servers.providers.ProviderSettings;
import dev.mainstay.features.servers.providers.ProviderType;
import dev.mainstay.features.servers.providers.Resource;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.servers.providers.ServerOrder;
import dev.mainstay.features.servers.providers.SharedSettings;
import dev.mainstay.model.Failure;
import dev.mainstay.model.MachineSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
  private static final String TYPE_TAG = "mainstay-type";
  private static final String ADDRESS_TAG = "mainstay-address";
  private static final String ID_TAG = "mainstay-vm";

  /**
   * Precedes the tags in the description of a new VM in a pool, until {@link #start} sets them.
   * Recent versions of qemu-server check the privilege for tags before they add the VM to its pool.
   */
  private static final String FIRST_TAGS = "Mainstay is creating this VM with the tags ";

  private final ProviderSettings settings;
  private final ProxmoxApi api;
  private final StaticAddresses addresses;
  private final VmSettings vms;
  private final Seeds seeds;

  /**
   * Proxmox allows a resize only ten seconds, and parallel tasks on one storage exceed that or time
   * out on its lock.
   */
  private final Lock storage = new ReentrantLock(true);

  /** It has no default, because a node's provider ID is immutable. */
  private final Optional<String> region;

  private ProxmoxProvider(ProviderSettings settings) {
    settings.allowOnly(
        List.of(
            "url",
            "storage",
            "isoStorage",
            "bridge",
            "vlan",
            "pool",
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
    vms = VmSettings.of(settings);
    seeds = new Seeds(api, vms.isoStorage());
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
  public void verify(MachineSpec machine) throws InterruptedException {
    new Prerequisites(api, vms).require(machine);
  }

  @Override
  public List<Server> servers(String cluster) throws InterruptedException {
    List<Server> all = all();
    if (all.isEmpty()) {
      new Prerequisites(api, vms).requireListing();
    }
    return all.stream().filter(server -> server.label(CLUSTER).equals(cluster)).toList();
  }

  @Override
  public List<Server> serversWithId(String cluster, String id) throws InterruptedException {
    return all().stream().filter(server -> server.label(ID).equals(id)).toList();
  }

  private List<Server> all() throws InterruptedException {
    List<Server> all = new ArrayList<>();
    for (JsonNode vm : api.list("/cluster/resources?type=vm")) {
      all.add(server(text(vm, "vmid"), text(vm, "node"), vm));
    }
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
  private static String idOf(String name) {
    return String.valueOf(
        1_000_000 + Long.parseLong(HostFile.sha256(name).substring(0, 12), 16) % 998_000_000);
  }

  @Override
  public Server create(ServerOrder order) throws InterruptedException {
    String id = idOf(order.name());
    if (!api.isFree(id)) {
      throw ProviderFailures.nameTaken(order.name() + " (VM " + id + ")");
    }
    all();
    String address = addresses.assign(id);
    String mac = "02" + HostFile.sha256(order.userData()).substring(0, 10).replaceAll("..", ":$0");
    String seed = seeds.upload(order, addresses.networkConfig(address, mac));
    Map<String, String> labels = new HashMap<>(order.labels());
    labels.putAll(Map.of(TYPE_TAG, order.type(), ADDRESS_TAG, address, ID_TAG, id));
    Map<String, Object> vm = hardware(order, mac, seed);
    vm.putAll(Map.of("vmid", id, "name", order.name()));
    vm.putAll(
        vms.pool()
            .map(pool -> Map.of("pool", pool, "description", FIRST_TAGS + tags(labels)))
            .orElse(Map.of("tags", tags(labels))));
    try {
      changeDisks("POST", hostPath(order.location()) + "/qemu", vm);
    } catch (Failure failure) {
      if (failure.code() == ProviderError.PROVIDER_UNAVAILABLE) {
        throw failure;
      }
      Optional<Server> owner = get(id);
      if (owner.filter(found -> found.labels().equals(labels)).isEmpty()) {
        seeds.delete(order.location(), seed);
      }
      throw owner.isEmpty()
          ? failure
          : ProviderFailures.nameTaken(order.name() + " (VM " + id + ")");
    }
    return read(id, order.location());
  }

  private Map<String, Object> hardware(ServerOrder order, String mac, String seed) {
    Matcher size = size(order.type());
    Map<String, Object> vm = new HashMap<>();
    vm.put("ostype", "l26");
    vm.put("onboot", 1);
    vm.put("cpu", "x86-64-v2-AES");
    vm.put("cores", size.group(1));
    vm.put("memory", Integer.parseInt(size.group(2)) * 1024);
    vm.put("scsihw", "virtio-scsi-single");
    vm.put("boot", "order=" + SYSTEM_DISK);
    vm.put(SYSTEM_DISK, vms.storage() + ":0,import-from=" + order.image());
    vm.put(Seeds.DRIVE, seed + ",media=cdrom");
    // Some images do not boot without a serial port.
    vm.put("serial0", "socket");
    vm.put(
        "net0",
        "virtio=%s,bridge=%s%s"
            .formatted(mac, vms.bridge(), vms.vlan().map(tag -> ",tag=" + tag).orElse("")));
    return vm;
  }

  private void changeDisks(String method, String path, Map<String, ?> fields)
      throws InterruptedException {
    storage.lockInterruptibly();
    try {
      api.change(method, path, fields);
    } finally {
      storage.unlock();
    }
  }

  @Override
  public void start(Server server) throws InterruptedException {
    if (text(api.get(path(server) + "/config"), "description").startsWith(FIRST_TAGS)) {
      api.change(
          "PUT",
          path(server) + "/config",
          Map.of("tags", tags(server.labels()), "delete", "description"));
    }
    if (!server.hasState("running")) {
      changeDisks(
          "PUT",
          path(server) + "/resize",
          Map.of("disk", SYSTEM_DISK, "size", size(server.type()).group(3) + "G"));
      api.change("POST", path(server) + "/status/start", Map.of());
    }
  }

  @Override
  public boolean usesSeed() {
    return true;
  }

  /** Proxmox refuses to migrate a VM with an image from a local storage in its drive. */
  @Override
  public void ejectSeed(Server server) throws InterruptedException {
    Optional<String> seed = Seeds.attached(server, api.get(path(server) + "/config"));
    if (seed.isPresent()) {
      api.change("PUT", path(server) + "/config", Map.of(Seeds.DRIVE, "none,media=cdrom"));
      seeds.delete(server.location(), seed.get());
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
    changeDisks("DELETE", path(server) + "?purge=1", Map.of());
    Optional<String> seed = Seeds.attached(server, config);
    if (seed.isPresent()) {
      seeds.delete(server.location(), seed.get());
    }
  }

  /** A disk that is added or detached at the next start is in only one of the two views. */
  @Override
  public List<String> addedDisks(Server server) throws InterruptedException {
    return Stream.of(api.get(path(server) + "/config"), api.get(path(server) + "/config?current=1"))
        .flatMap(config -> AddedDisks.in(server.id(), config))
        .distinct()
        .sorted()
        .toList();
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

  @Override
  public List<Resource> resources(String cluster) throws InterruptedException {
    return seeds.of(cluster);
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

  private static String path(Server server) {
    return path(server.id(), server.location());
  }

  private static String path(String id, String host) {
    return hostPath(host) + "/qemu/" + encode(id);
  }

  private static String tags(Map<String, String> labels) {
    return labels.entrySet().stream()
        .map(label -> label.getKey() + (label.getValue().isEmpty() ? "" : "." + label.getValue()))
        .sorted()
        .collect(Collectors.joining(";"));
  }

  /** {@code vm} is an entry of the listing, or a status. */
  private String tagsOf(String id, String host, JsonNode vm) throws InterruptedException {
    if (!text(vm, "tags").isEmpty()
        || !id.equals(idOf(text(vm, "name")))
        || text(vm, "status").equals("unknown")) {
      return text(vm, "tags");
    }
    JsonNode config = api.get(path(id, host) + "/config");
    String description = text(config, "description");
    return description.startsWith(FIRST_TAGS)
        ? description.substring(FIRST_TAGS.length()).strip()
        : text(config, "tags");
  }

  private Server server(String id, String host, JsonNode vm) throws InterruptedException {
    Map<String, String> tags = new HashMap<>();
    for (String tag : tagsOf(id, host, vm).split(";", -1)) {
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
