package dev.mainstay.e2e.providers;

import static dev.mainstay.features.servers.providers.JsonApi.text;
import static java.util.Objects.requireNonNull;

import dev.mainstay.features.servers.providers.JsonApi;
import dev.mainstay.model.storage.WholeFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;

/** The protocol of provider programs. The program forwards each request over HTTP. */
final class CommandStandIn extends StandIn {
  /** The tests start it thousands of times, and curl takes five times as long to start as bash. */
  private static final String PROGRAM =
      """
      #!/bin/bash
      LC_ALL=C
      body=$(< /dev/stdin)
      exec 3<> /dev/tcp/127.0.0.1/PORT || exit
      printf 'POST / HTTP/1.0\\r\\nAuthorization: TOKEN\\r\\nContent-Length: %d\\r\\n\\r\\n%s' ${#body} "$body" >&3
      while read -r header <&3; do
        [ "$header" != $'\\r' ] || exec cat <&3
      done
      echo 'empty reply from the server' >&2
      exit 1
      """;

  /** The responses to optional operations. Any other gets an empty object. */
  final Map<String, Object> optional = new ConcurrentHashMap<>();

  CommandStandIn(Machines machines) throws IOException {
    super(machines);
  }

  @Override
  String key(Path directory) throws IOException {
    Path program = directory.resolve("provider");
    if (!Files.exists(program)) {
      WholeFile.write(
          program,
          PROGRAM
              .replace("PORT", String.valueOf(URI.create(url()).getPort()))
              .replace("TOKEN", TOKEN),
          "rwx------");
    }
    return "command: ./provider";
  }

  @Override
  Response answer(Request http) throws IOException {
    JsonNode request = JSON.readTree(http.body());
    Vm vm = vms.get(text(request, "id"));
    switch (text(request, "operation")) {
      case "offers" -> {
        return ok(
            "offers",
            LOCATIONS.stream()
                .map(location ->
                    Map.of("type", type(), "location", location, "monthly", 5.5, "currency", "EUR"))
                .toList());
      }
      case "list" -> {
        return ok("servers", listed().stream().map(CommandStandIn::json).toList());
      }
      case "get" -> {
        return ok("server", vm == null ? JSON.nullNode() : json(vm));
      }
      case "create" -> {
        vm = new Vm();
        vm.name = text(request, "name");
        vm.type = text(request, "type");
        vm.location = text(request, "location");
        vm.userData = text(request, "userData");
        vm.labels = JsonApi.labels(request);
        return create(vm).map(this::refuse).orElse(ok("server", json(vm)));
      }
      case "label" -> requireNonNull(vm).labels = JsonApi.labels(request);
      case "start" -> start(requireNonNull(vm));
      case "power-off" -> stop(requireNonNull(vm));
      case "delete" -> delete(requireNonNull(vm));
      default -> {
        return new Response(200, optional.getOrDefault(text(request, "operation"), Map.of()));
      }
    }
    return failsTasks ? ok("error", Map.of("message", "task failed")) : new Response(200, Map.of());
  }

  @Override
  Response refuse(Refusal refusal) {
    return ok(
        "error",
        Map.of(
            "code", refusal.name().toLowerCase(Locale.ROOT).replace('_', '-'), "message", refusal));
  }

  private static Response ok(String key, Object value) {
    return new Response(200, Map.of(key, value));
  }

  private static Map<String, ?> json(Vm vm) {
    return Map.of(
        "id",
        vm.id,
        "name",
        vm.name,
        "labels",
        vm.labels,
        "type",
        vm.type,
        "location",
        vm.location,
        "address",
        vm.address,
        "state",
        vm.isRunning ? "running" : "off",
        "providerID",
        "own://" + vm.id);
  }
}
