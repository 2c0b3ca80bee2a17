package dev.mainstay.e2e.providers;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** The part of Proxmox's API that Mainstay uses. All hosts share one storage. */
public final class ProxmoxStandIn extends StandIn {
  static final String IMAGE = "local:import/debian-12-genericcloud-amd64.qcow2";

  private static final String[] LISTING = {"Datastore.Audit", "Datastore.AllocateSpace"};

  final ProxmoxAccess access = new ProxmoxAccess();

  /** The content types of each storage. */
  final Map<String, String> storages =
      new ConcurrentHashMap<>(Map.of("local", "iso,vztmpl,import", "local-lvm", "images,rootdir"));

  /** What hosts do not have, as in {@code b/local}, {@code b/vmbr0} or {@code b/image}. */
  final Set<String> missing = ConcurrentHashMap.newKeySet();

  /** The changes of each VM's configuration that wait for its next start. Empty is a deletion. */
  final Map<String, Map<String, String>> pending = new ConcurrentHashMap<>();

  /** Whether a task that changes a disk runs until its status was read twice. */
  volatile boolean isStorageSlow;

  /** The most of those tasks that have run at the same time. */
  volatile int mostDiskTasks;

  /** These of them time out on the lock of the storage, counting from 1. */
  volatile IntPredicate timesOut = _ -> false;

  private final Map<String, Integer> remainingReads = new HashMap<>();
  private int diskTasks;

  public ProxmoxStandIn(Machines machines) throws IOException {
    super(machines);
  }

  /** The image that was in the CD drive when the VM of {@code node} was created. */
  public byte[] seed(String node) {
    return vm(node).seed.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** The current value of an option of that VM, such as {@code net0}. */
  public String option(String node, String key) {
    return vm(node).request.path(key).asString("");
  }

  @Override
  String image() {
    return IMAGE;
  }

  @Override
  String key(Path directory) {
    return "proxmox: {url: '%s', token: '%s', network: 10.0.0.0/24, addresses: 10.0.0.2-10.0.0.250}"
        .formatted(url(), TOKEN);
  }

  @Override
  String type() {
    return "2cpu-4gb-40gb";
  }

  @Override
  Response answer(Request request) throws IOException {
    try {
      return route(request);
    } catch (ProxmoxAccess.Denied denied) {
      return error(403, requireNonNull(denied.getMessage()));
    }
  }

  private Response route(Request request) throws IOException {
    String path = request.path().replaceFirst("^/api2/json(/nodes/\\w+)?", "");
    String host = request.path().replaceFirst("^/api2/json/nodes/(\\w+).*", "$1");
    if (path.startsWith("/qemu/")) {
      Vm vm = vms.get(path.split("/", -1)[2]);
      return vm == null || !host.equals(vm.location)
          ? error(500, "Configuration file does not exist")
          : onVm(vm, request.method() + path.replaceFirst("/qemu/\\d+", ""), request.fields());
    }
    if (path.startsWith("/storage/")) {
      return onStorage(host, path.split("/", 5), request);
    }
    if (path.startsWith("/tasks/")) {
      return taskStatus(path.split(":", -1)[5]);
    }
    return switch (path) {
      case "/nodes" ->
          data(LOCATIONS.stream().map(name -> Map.of("node", name, "status", "online")).toList());
      case "/cluster/resources" ->
          data(
              listed().stream()
                  .filter(vm -> access.hasAny("/vms/" + vm.id, "VM.Audit"))
                  .map(ProxmoxStandIn::json)
                  .toList());
      case "/cluster/nextid" ->
          vms.containsKey(request.fields().get("vmid"))
              ? error(400, "already exists")
              : data(requireNonNull(request.fields().get("vmid")));
      case "/access/permissions" -> {
        String asked = requireNonNull(request.fields().get("path"));
        yield data(
            Map.of(
                asked, access.on(asked).stream().collect(Collectors.toMap(name -> name, _ -> 1))));
      }
      case "/storage" ->
          data(
              storages.entrySet().stream()
                  .filter(storage -> access.hasAny("/storage/" + storage.getKey(), LISTING))
                  .map(storage ->
                      Map.of(
                          "storage",
                          storage.getKey(),
                          "content",
                          storage.getValue(),
                          "active",
                          missing.contains(host + "/" + storage.getKey()) ? 0 : 1))
                  .toList());
      case "/network" ->
          data(
              missing.contains(host + "/vmbr0")
                      || !access.hasAny("/sdn/zones/localnetwork/vmbr0", "SDN.Use", "SDN.Audit")
                  ? List.of()
                  : List.of(Map.of("iface", "vmbr0", "type", "bridge")));
      case "/qemu" -> create(host, request.fields());
      default -> throw new IllegalArgumentException(path);
    };
  }

  private Response onStorage(String host, String[] path, Request request) {
    String storage = path[2];
    if (missing.contains(host + "/" + storage) || !storages.containsKey(storage)) {
      return error(500, "storage '%s' is not available on node '%s'".formatted(storage, host));
    }
    return switch (request.method()) {
      case "GET" -> {
        access.requireAny("/storage/" + storage, LISTING);
        String prefix = storage + ":" + request.fields().get("content") + "/";
        yield data(
            Stream.concat(
                    resources.keySet().stream(),
                    Stream.of(IMAGE).filter(_ -> !missing.contains(host + "/image")))
                .filter(volume -> volume.startsWith(prefix))
                .map(volume -> Map.of("volid", volume))
                .toList());
      }
      case "POST" -> {
        access.requireAny("/storage/" + storage, "Datastore.AllocateTemplate");
        resources.put(
            storage + ":iso/" + find("filename=\"(.*?)\"", request.body()),
            JSON.valueToTree(find("(?s)octet-stream\r\n\r\n(.*)\r\n--", request.body())));
        yield task("work");
      }
      default -> {
        access.requireAny("/storage/" + storage, "Datastore.Allocate");
        yield resources.remove(path[4]) == null ? error(500, "no such volume") : task("work");
      }
    };
  }

  private Response create(String host, Map<String, String> fields) {
    Vm vm = new Vm();
    vm.id = requireNonNull(fields.get("vmid"));
    String scope = fields.containsKey("pool") ? "/pool/" + fields.get("pool") : "/vms/" + vm.id;
    for (String privilege : List.of("CPU", "Disk", "HWType", "Memory", "Network", "Options")) {
      access.requireAny(scope, "VM.Config." + privilege);
    }
    access.requireAny(scope, "VM.Allocate");
    access.requireAny("/storage/local-lvm", "Datastore.AllocateSpace");
    access.requireAny("/sdn/zones/localnetwork/vmbr0", "SDN.Use");
    if (fields.containsKey("tags")) {
      // The VM is not in its pool yet.
      access.requireAny("/vms/" + vm.id, "VM.Config.Options");
    }
    vm.seed =
        requireNonNull(resources.get(find("(.*),", requireNonNull(fields.get("scsi1")))))
            .asString();
    vm.name = requireNonNull(fields.get("name"));
    vm.location = host;
    vm.labels = labels(fields.getOrDefault("tags", ""));
    vm.request = JSON.valueToTree(fields);
    config(vm).remove(List.of("tags", "pool"));
    vm.userData = find("(#cloud-config\n.*\n)", vm.seed);
    vm.address = find("\"address\":\"(.*?)/", vm.seed);
    Optional<Refusal> refusal =
        vms.containsKey(vm.id) ? Optional.of(Refusal.NAME_TAKEN) : refusesOrder.apply(vm);
    if (refusal.isPresent()) {
      return refuse(refusal.get());
    }
    return diskTask(
        () -> {
          vms.put(vm.id, vm);
          access.pools.put(vm.id, fields.getOrDefault("pool", ""));
        },
        "work");
  }

  private Response onVm(Vm vm, String call, Map<String, String> fields) throws IOException {
    String path = "/vms/" + vm.id;
    String outcome = failsTasks ? "failing" : "work";
    switch (call) {
      case "GET/status/current" -> {
        access.requireAny(path, "VM.Audit");
        return data(json(vm));
      }
      case "GET/config" -> {
        access.requireAny(path, "VM.Audit");
        ObjectNode config = config(vm).deepCopy().put("tags", tags(vm));
        if (!fields.containsKey("current")) {
          pending.getOrDefault(vm.id, Map.of()).forEach(config::put);
        }
        return data(config.removeIf(value -> value.asString().isEmpty()));
      }
      case "PUT/config" -> {
        configure(vm, fields);
        return data(JSON.nullNode());
      }
      case "PUT/resize" -> {
        access.requireAny(path, "VM.Config.Disk");
        return diskTask(() -> {}, "work");
      }
      case "POST/status/start" -> {
        access.requireAny(path, "VM.PowerMgmt");
        start(vm);
      }
      case "POST/status/stop" -> {
        access.requireAny(path, "VM.PowerMgmt");
        stop(vm);
      }
      case "DELETE" -> {
        access.requireAny(path, "VM.Allocate");
        return vm.isRunning
            ? error(500, "VM is running - destroy failed")
            : diskTask(() -> delete(vm), outcome);
      }
      default -> throw new IllegalArgumentException(call);
    }
    return task(outcome);
  }

  private void configure(Vm vm, Map<String, String> fields) throws IOException {
    for (Map.Entry<String, String> field : fields.entrySet()) {
      boolean isDrive = field.getKey().equals("scsi1");
      access.requireAny("/vms/" + vm.id, isDrive ? "VM.Config.CDROM" : "VM.Config.Options");
      switch (field.getKey()) {
        case "tags" -> vm.labels = labels(field.getValue());
        case "delete" -> config(vm).remove(field.getValue());
        default -> config(vm).put(field.getKey(), field.getValue());
      }
      if (isDrive) {
        machines.eject(vm.name);
      }
    }
  }

  static ObjectNode config(Vm vm) {
    return (ObjectNode) vm.request;
  }

  private Response diskTask(Runnable work, String outcome) {
    diskTasks++;
    if (timesOut.test(diskTasks)) {
      return task("locked");
    }
    work.run();
    if (isStorageSlow) {
      remainingReads.put(outcome + diskTasks, 2);
      mostDiskTasks = Math.max(mostDiskTasks, remainingReads.size());
    }
    return task(outcome + diskTasks);
  }

  private Response taskStatus(String task) {
    if (remainingReads.computeIfPresent(task, (_, reads) -> reads > 1 ? reads - 1 : null) != null) {
      return data(Map.of("status", "running"));
    }
    String result =
        switch (task.replaceFirst("\\d+", "")) {
          case "failing" -> "task failed";
          case "locked" ->
              "can't lock file '/var/lock/pve-manager/pve-storage-local-lvm' - got timeout";
          default -> "OK";
        };
    return data(Map.of("status", "stopped", "exitstatus", result));
  }

  @Override
  Response refuse(Refusal refusal) {
    return switch (refusal) {
      case UNAUTHORIZED -> error(401, "invalid token " + TOKEN);
      case UNAVAILABLE -> error(595, "No route to host");
      case RATE_LIMITED -> error(429, "from a proxy");
      case NAME_TAKEN -> error(500, "VM already exists");
      case SOLD_OUT -> error(500, "Volume group has insufficient free space");
      case QUOTA -> error(403, "Permission check failed");
    };
  }

  private static Map<String, String> labels(String tags) {
    return Stream.of(tags.split(";", -1))
        .filter(tag -> !tag.isEmpty())
        .map(tag -> tag.split("\\.", 2))
        .collect(Collectors.toMap(tag -> tag[0], tag -> tag[1]));
  }

  private static Map<String, ?> json(Vm vm) {
    return Map.of(
        "vmid",
        Long.valueOf(vm.id),
        "name",
        vm.name,
        "node",
        vm.location,
        "status",
        vm.isRunning ? "running" : "stopped",
        "tags",
        tags(vm));
  }

  private static String tags(Vm vm) {
    return vm.labels.entrySet().stream()
        .map(label -> label.getKey() + "." + label.getValue())
        .collect(Collectors.joining(";"));
  }

  private static String find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow().group(1);
  }

  private static Response task(String outcome) {
    return data("UPID:a:1:2:3:" + outcome + "::root@pam!test:");
  }

  private static Response data(Object value) {
    return new Response(200, Map.of("data", value));
  }

  private static Response error(int status, String message) {
    return new Response(status, Map.of("data", JSON.nullNode(), "message", message));
  }
}
