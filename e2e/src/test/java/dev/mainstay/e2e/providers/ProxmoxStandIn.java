package dev.mainstay.e2e.providers;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The part of Proxmox's API that Mainstay uses. All hosts share one storage. */
public final class ProxmoxStandIn extends StandIn {
  public ProxmoxStandIn(Machines machines) throws IOException {
    super(machines);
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
    String path = request.path().replaceFirst("^/api2/json(/nodes/\\w+)?", "");
    if (path.startsWith("/qemu/")) {
      Vm vm = vms.get(path.split("/", -1)[2]);
      return vm == null || !request.path().contains("/nodes/" + vm.location + "/")
          ? error(500, "Configuration file does not exist")
          : onVm(vm, request.method() + path.replaceFirst("/qemu/\\d+", ""), request.fields());
    }
    if (path.startsWith("/tasks/")) {
      return data(
          Map.of(
              "status", "stopped", "exitstatus", path.contains("failing") ? "task failed" : "OK"));
    }
    if (request.method().equals("DELETE")) {
      return resources.remove(path.replaceFirst(".*/content/", "")) == null
          ? error(500, "no such volume")
          : task(false);
    }
    return switch (path) {
      case "/nodes" ->
          data(LOCATIONS.stream().map(host -> Map.of("node", host, "status", "online")).toList());
      case "/cluster/resources" -> data(listed().stream().map(ProxmoxStandIn::json).toList());
      case "/cluster/nextid" ->
          vms.containsKey(request.fields().get("vmid"))
              ? error(400, "already exists")
              : data(requireNonNull(request.fields().get("vmid")));
      case "/storage/local/content" ->
          data(resources.keySet().stream().map(volume -> Map.of("volid", volume)).toList());
      case "/storage/local/upload" -> {
        resources.put(
            "local:iso/" + find("filename=\"(.*?)\"", request.body()),
            JSON.valueToTree(find("(?s)octet-stream\r\n\r\n(.*)\r\n--", request.body())));
        yield task(false);
      }
      case "/qemu" -> create(find("/nodes/(\\w+)", request.path()), request.fields());
      default -> throw new IllegalArgumentException(path);
    };
  }

  private Response create(String host, Map<String, String> fields) {
    String seed =
        requireNonNull(resources.get(find("(.*),", requireNonNull(fields.get("scsi1")))))
            .asString();
    Vm vm = new Vm();
    vm.id = requireNonNull(fields.get("vmid"));
    vm.name = requireNonNull(fields.get("name"));
    vm.location = host;
    vm.labels = labels(requireNonNull(fields.get("tags")));
    vm.request = JSON.valueToTree(fields);
    vm.userData = find("(#cloud-config\n.*\n)", seed);
    vm.address = find("\"address\":\"(.*?)/", seed);
    return refusesOrder
        .apply(vm)
        .map(this::refuse)
        .orElseGet(
            () -> vms.putIfAbsent(vm.id, vm) == null ? task(false) : refuse(Refusal.NAME_TAKEN));
  }

  private Response onVm(Vm vm, String call, Map<String, String> fields) throws IOException {
    switch (call) {
      case "GET/status/current" -> {
        return data(json(vm));
      }
      case "GET/config" -> {
        return data(vm.request);
      }
      case "PUT/config", "PUT/resize" -> {
        vm.labels = fields.containsKey("tags") ? labels(fields.get("tags")) : vm.labels;
        return data(JSON.nullNode());
      }
      case "POST/status/start" -> start(vm);
      case "POST/status/stop" -> stop(vm);
      case "DELETE" -> {
        if (vm.isRunning) {
          return error(500, "VM is running - destroy failed");
        }
        delete(vm);
      }
      default -> throw new IllegalArgumentException(call);
    }
    return task(failsTasks);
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
        vm.labels.entrySet().stream()
            .map(label -> label.getKey() + "." + label.getValue())
            .collect(Collectors.joining(";")));
  }

  private static String find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow().group(1);
  }

  private static Response task(boolean fails) {
    return data("UPID:a:1:2:3:" + (fails ? "failing" : "work") + "::root@pam!test:");
  }

  private static Response data(Object value) {
    return new Response(200, Map.of("data", value));
  }

  private static Response error(int status, String message) {
    return new Response(status, Map.of("data", JSON.nullNode(), "message", message));
  }
}
