package dev.mainstay.controller.volumes;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.http.NodeClient;
import dev.mainstay.controller.linux.Programs;
import dev.mainstay.controller.volumes.copy.CopySpace;
import dev.mainstay.controller.volumes.copy.Flushes;
import dev.mainstay.controller.volumes.copy.Reserve;
import dev.mainstay.controller.volumes.restic.Repositories;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Mutable: backs up the volumes of this node. The first argument has the {@link AgentSettings} as
 * JSON. Without further arguments, it backs up the volumes that are due. Otherwise, it backs up the
 * named claims, and prints their states.
 *
 * <p>The timer does not start it again while it runs. As long as a backup lasts, it therefore looks
 * for other volumes that are due by itself.
 */
public final class BackupAgent {
  private static final List<String> SCRIPT = List.of("bash", AgentSettings.SCRIPT);
  private static final Path STATE = Path.of("/var/lib/mainstay/restic");
  private static final Duration STEP = Duration.ofSeconds(30);

  /** Each report changes the Node, so one covers all backups that have finished meanwhile. */
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(3);

  private static final long SCHEDULED_READ_BACK = 64L << 20;
  private static final long REQUESTED_READ_BACK = 1L << 30;

  private final AgentSettings settings;
  private final NodeClient api;
  private final List<String> claims;
  private final String nodePath;
  private final Locks locks = new Locks(Path.of("/run/mainstay/volume-backups"));
  private final Jobs jobs;
  private List<Task> tasks = List.of();

  private Map<String, BackupState> reported = Map.of();

  private BackupAgent(AgentSettings settings, List<String> claims) throws IOException {
    this.settings = settings;
    this.claims = claims;
    this.nodePath = "/api/v1/nodes/" + settings.node();
    this.api =
        new NodeClient(
            URI.create("https://" + settings.endpoint()),
            () -> Programs.output(STEP, "", "bash", AgentSettings.SCRIPT, "credentials"));
    Path identity = Path.of(AgentSettings.IDENTITY);
    this.jobs =
        new Jobs(
            new Site(
                // Without its identity, this node still makes backups, but displaces no earlier
                // one.
                Files.exists(identity)
                    ? Files.readString(identity).strip()
                    : UUID.randomUUID().toString(),
                settings.retention(),
                Repositories.ofNode(Files.createDirectories(STATE)),
                new CopySpace(STATE.resolve("copies"), parent -> Reserve.of(Path.of("/"), parent)),
                new Flushes(),
                SCRIPT,
                Path.of("/run/mainstay/dump-errors"),
                this::pods,
                this::isCurrent,
                claims.isEmpty() ? SCHEDULED_READ_BACK : REQUESTED_READ_BACK),
            locks);
  }

  public static void main(String[] arguments) throws InterruptedException {
    AgentSettings settings = Json.read(arguments[0], AgentSettings.class);
    try {
      new BackupAgent(settings, Stream.of(arguments).skip(1).toList()).run();
    } catch (ApiException | IllegalStateException | IOException failed) {
      System.err.println(failed.getMessage());
      System.exit(1);
    }
  }

  private void run() throws InterruptedException {
    long version = version();
    startDue();
    long started = System.nanoTime();
    while (!jobs.await(REPORT_INTERVAL)) {
      try {
        if (!jobs.results().equals(reported)) {
          report();
        }
        // New settings need a new process.
        if (claims.isEmpty()
            && System.nanoTime() - started > TimeUnit.SECONDS.toNanos(settings.tickSeconds())
            && version == version()) {
          started = System.nanoTime();
          startDue();
        }
      } catch (ApiException | IllegalStateException unavailable) {
        System.err.println(unavailable.getMessage());
      }
    }
    report();
    if (!claims.isEmpty()) {
      System.out.println(BackupState.text(reported));
    }
  }

  private static long version() {
    return Stream.of(AgentSettings.SCRIPT, AgentSettings.SECRETS)
        .mapToLong(file -> Path.of(file).toFile().lastModified())
        .sum();
  }

  private void startDue() {
    jobs.deleteLeftovers();
    locks.with(List.of("report"), this::findTasks);
    if (tasks.stream().anyMatch(this::isDue)) {
      Task.group(tasks, pods()).stream()
          .filter(group -> group.stream().anyMatch(this::isDue))
          .forEach(group -> jobs.start(group, !claims.isEmpty()));
    }
  }

  /** Also reports the new claims, because their first backup may take hours. */
  private void findTasks() {
    JsonNode node = node();
    List<Task> all = tasks(node);
    tasks = all.stream().filter(task -> task.options().hasBackups()).toList();
    Map<String, BackupState> states = new TreeMap<>();
    all.forEach(task -> states.put(task.volume().claim(), task.before()));
    try {
      if (!states.equals(states(node))) {
        api.annotate(nodePath, BackupState.ANNOTATION, BackupState.text(states));
      }
    } catch (ApiException readOnly) {
      // Backups matter most while etcd is full.
      System.err.println(readOnly.getMessage());
    }
  }

  private JsonNode node() {
    return api.find(nodePath)
        .orElseThrow(() -> new IllegalStateException("this node has no Node object"));
  }

  private static Map<String, BackupState> states(JsonNode node) {
    return BackupState.parse(
        node.at("/metadata/annotations").path(BackupState.ANNOTATION).asString(""));
  }

  private List<Task> tasks(JsonNode node) {
    List<LocalVolume> volumes = new ArrayList<>();
    api.list(
        "/api/v1/persistentvolumes?limit=500",
        object ->
            LocalVolume.of(object)
                .filter(
                    volume -> volume.node().equals(settings.node()) && !volume.claimUid().isEmpty())
                .ifPresent(volumes::add));
    Map<String, JsonNode> classes = new HashMap<>();
    List<Task> found = new ArrayList<>();
    for (LocalVolume volume : volumes) {
      JsonNode storageClass =
          classes.computeIfAbsent(
              volume.storageClass(),
              name ->
                  api.find("/apis/storage.k8s.io/v1/storageclasses/" + name)
                      .orElse(MissingNode.getInstance()));
      api.find(
              "/api/v1/namespaces/%s/persistentvolumeclaims/%s"
                  .formatted(volume.namespace(), volume.claimName()))
          .filter(volume::belongsTo)
          .map(claim -> new ClaimOptions(claim, storageClass))
          .ifPresent(options ->
              found.add(
                  new Task(
                      volume, options, BackupState.of(volume, node).seen(options, Instant.now()))));
    }
    return found;
  }

  /** A backup from the future shows that the clock was wrong. */
  private boolean isDue(Task task) {
    if (!claims.isEmpty()) {
      return claims.contains(task.volume().claim());
    }
    long due = settings.everySeconds() - settings.tickSeconds() / 2;
    return settings.everySeconds() > 0
        && task.before()
            .last()
            .filter(last -> Duration.between(last.started(), Instant.now()).abs().toSeconds() < due)
            .isEmpty();
  }

  private List<JsonNode> pods() {
    List<JsonNode> pods = new ArrayList<>();
    api.list("/api/v1/pods?fieldSelector=spec.nodeName%3D" + settings.node(), pods::add);
    return pods;
  }

  /** While the API is down, no volume moves. */
  private boolean isCurrent(LocalVolume volume) {
    try {
      List<LocalVolume> found = new ArrayList<>();
      // A node may get a single volume only while one of its pods uses it.
      api.list(
          "/api/v1/persistentvolumes?fieldSelector=metadata.name%3D" + volume.name(),
          object -> found.add(new LocalVolume(object)));
      return Files.isDirectory(Path.of(volume.path()))
          && found.stream()
              .anyMatch(
                  now -> now.path().equals(volume.path()) && now.node().equals(volume.node()));
    } catch (ApiException unknown) {
      return Files.isDirectory(Path.of(volume.path()));
    }
  }

  /** Merges the new results with what other agents on this node have reported. */
  private void report() {
    Map<String, BackupState> results = jobs.results();
    locks.with(
        List.of("report"),
        () -> {
          Map<String, BackupState> before = states(node());
          Map<String, BackupState> states = new TreeMap<>(before);
          results.forEach((claim, state) -> {
            if (!state.equals(reported.get(claim))) {
              states.put(claim, state);
            }
          });
          if (!states.equals(before)) {
            api.annotate(nodePath, BackupState.ANNOTATION, BackupState.text(states));
          }
          var _ =
              Programs.run(
                  STEP,
                  BackupMetrics.text(states, this::created, settings.everySeconds()),
                  "bash",
                  AgentSettings.SCRIPT,
                  "metrics");
        });
    reported = results;
  }

  private Instant created(String claim) {
    return tasks.stream()
        .map(Task::volume)
        .filter(volume -> volume.claim().equals(claim))
        .map(
            volume -> Instant.parse(volume.object().at("/metadata/creationTimestamp").asString("")))
        .findFirst()
        .orElseGet(Instant::now);
  }
}
