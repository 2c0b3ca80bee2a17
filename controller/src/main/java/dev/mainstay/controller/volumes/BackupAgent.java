package dev.mainstay.controller.volumes;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.http.NodeClient;
import dev.mainstay.controller.linux.Programs;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Backs up the volumes of this node. The first argument has the {@link AgentSettings} as JSON.
 * Without further arguments, it backs up the volumes that are due. Otherwise, it backs up the named
 * claims, and prints their states.
 */
public record BackupAgent(AgentSettings settings, NodeClient api) {
  private static final List<String> SCRIPT = List.of("bash", AgentSettings.SCRIPT);

  public static void main(String[] arguments) {
    AgentSettings settings =
        Json.read(arguments[0].getBytes(StandardCharsets.UTF_8), AgentSettings.class);
    NodeClient api =
        new NodeClient(
            URI.create("https://" + settings.endpoint()),
            () ->
                Programs.output(
                    Duration.ofSeconds(30), "", "bash", AgentSettings.SCRIPT, "credentials"));
    List<String> claims = Stream.of(arguments).skip(1).toList();
    try {
      Map<String, BackupState> states = new BackupAgent(settings, api).run(claims);
      if (!claims.isEmpty()) {
        System.out.println(BackupState.text(states));
      }
    } catch (ApiException | IllegalStateException failed) {
      System.err.println(failed.getMessage());
      System.exit(1);
    }
  }

  private Map<String, BackupState> run(List<String> claims) {
    String nodePath = "/api/v1/nodes/" + settings.node();
    JsonNode node =
        api.find(nodePath)
            .orElseThrow(() -> new IllegalStateException("this node has no Node object"));
    List<LocalVolume> volumes = new ArrayList<>();
    api.list(
        "/api/v1/persistentvolumes?limit=500",
        object ->
            LocalVolume.of(object)
                .filter(
                    volume -> volume.node().equals(settings.node()) && !volume.claimUid().isEmpty())
                .ifPresent(volumes::add));
    // A volume that has failed may hang again.
    volumes.sort(Comparator.comparing(volume -> !BackupState.of(volume, node).error().isEmpty()));
    Map<String, BackupState> states = new TreeMap<>();
    Map<LocalVolume, ClaimOptions> wanted = new LinkedHashMap<>();
    for (LocalVolume volume : volumes) {
      options(volume)
          .filter(ClaimOptions::hasBackups)
          .ifPresent(options -> {
            BackupState state = BackupState.of(volume, node);
            states.put(volume.claim(), state);
            if (claims.isEmpty() ? isDue(state) : claims.contains(volume.claim())) {
              wanted.put(volume, options);
            }
          });
    }
    wanted.forEach((volume, options) -> {
      Restic restic =
          new Restic(Stream.concat(SCRIPT.stream(), Stream.of("restic", volume.claim())).toList());
      BackupState state =
          new BackUpVolume(volume, options, restic, () -> containers(volume))
              .run(BackupState.of(volume, node), settings.keep());
      System.err.println(
          volume.claim() + (state.error().isEmpty() ? " is backed up." : ": " + state.error()));
      states.put(volume.claim(), state);
      api.annotate(nodePath, BackupState.ANNOTATION, BackupState.text(states));
    });
    return states;
  }

  /** Empty if the claim was deleted. */
  private Optional<ClaimOptions> options(LocalVolume volume) {
    return api.find(
            "/api/v1/namespaces/%s/persistentvolumeclaims/%s"
                .formatted(volume.namespace(), volume.claimName()))
        .filter(volume::belongsTo)
        .map(claim ->
            new ClaimOptions(
                claim,
                api.find("/apis/storage.k8s.io/v1/storageclasses/" + volume.storageClass())
                    .orElse(MissingNode.getInstance())));
  }

  /** A backup from the future shows that the clock was wrong. */
  private boolean isDue(BackupState state) {
    return state
        .last()
        .filter(last ->
            Duration.between(last.started(), Instant.now()).abs().toSeconds()
                < settings.dueSeconds())
        .isEmpty();
  }

  private Containers containers(LocalVolume volume) {
    List<JsonNode> pods = new ArrayList<>();
    api.list(
        "/api/v1/namespaces/%s/pods?fieldSelector=spec.nodeName%%3D%s"
            .formatted(volume.namespace(), settings.node()),
        pods::add);
    return new Containers(Containers.using(volume, pods), SCRIPT);
  }
}
