package dev.mainstay.features.volumes.simulation;

import static dev.mainstay.features.volumes.VolumeObjects.pod;
import static dev.mainstay.features.volumes.VolumeObjects.yaml;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeObjects;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Mutable: three workers, whose pods write between any two commands. The kubelet, the scheduler and
 * the provisioner behave as in Kubernetes. Each claim has one pod of the same name.
 */
public final class World {
  public static final ClusterSpec SPEC = spec("w1: 192.0.2.11, w2: 192.0.2.12, w3: 192.0.2.13");

  /** An older checkout. */
  public static final ClusterSpec WITHOUT_W3 = spec("w1: 192.0.2.11, w2: 192.0.2.12");

  static final List<String> WORKERS = List.of("w1", "w2", "w3");

  /** Ends a run as {@code kill -9} does. */
  static final class Killed extends Error {}

  /** What goes wrong at one command. */
  enum Fault {
    KILLED_BEFORE,
    KILLED_AFTER,
    W1_STOPS,
    W2_STOPS
  }

  /** A guard on the nodes that a test can take out. */
  enum Guard {
    /** The nodes list their directories. */
    EVIDENCE,
    /** A replaced directory is set aside. */
    RETIREMENT,
    /** A directory records when its claim got it. */
    MARKS,
    /** The provisioner keeps the directory of a deleted claim. */
    KEEPING,
    /** The kubelet does not create the directory of a new volume. */
    NO_EMPTY_START,
    /** A restore of etcd is followed by the plan for volumes. */
    FOLLOWING
  }

  record Container(String node, String pod, String claimUid, SimulatedDisk.Directory directory) {}

  public final FakeHosts hosts = new FakeHosts();
  final Map<String, SimulatedDisk> disks = new TreeMap<>();
  final Map<String, Container> containers = new TreeMap<>();
  final Set<String> down = new TreeSet<>();
  final Set<Guard> removed = EnumSet.noneOf(Guard.class);
  final Ledger ledger = new Ledger();
  final SimulatedBucket bucket = new SimulatedBucket();
  public final SimulatedApi api;

  /** The claims whose copies the current command may delete. */
  final Set<String> discarded = new HashSet<>();

  boolean isProvisionerBlocked;
  int commands;
  long now = Instant.parse("2027-01-01T00:00:00Z").getEpochSecond();
  private String receiver = "";
  private List<String> received = List.of();
  private Fault fault = Fault.KILLED_BEFORE;
  private int faultAt = -1;
  private boolean isKilled;

  public World() {
    api = new SimulatedApi(() -> now, WORKERS.stream().map(World::nodeName).toList());
    api.isDown = node -> down.contains(shortName(node));
    Stream.concat(Stream.of("m1"), WORKERS.stream())
        .forEach(node -> disks.put(node, new SimulatedDisk(() -> now)));
    query(
        "volumes/disks/scan",
        ran ->
            disk(ran.node())
                .scan()
                .lines()
                .filter(line ->
                    has(Guard.EVIDENCE)
                        || !line.startsWith("directory")
                        || isNamed(ran.node(), line))
                .collect(Collectors.joining("\n")));
    query(
        "volumes/inspect",
        ran -> disk(ran.node()).inspect(ran.arguments().subList(1, ran.arguments().size())));
    query("volumes/backup/snapshots", ran -> bucket.list(ran.arguments().getFirst()));
    command("api/read", ran -> api.respond(ran.stdin()));
    command("api/write", ran -> api.respond(ran.stdin()));
    command(
        "volumes/unused",
        ran ->
            ran.arguments().stream()
                    .anyMatch(path -> isMounted(disk(ran.node()).directories.get(path)))
                ? ""
                : "unused");
    command("volumes/move/open", _ -> "certificate");
    command("volumes/move/flush", _ -> "");
    command("volumes/move/close", _ -> "");
    command("volumes/move/receive", this::receive);
    command("volumes/move/send", this::send);
    command("volumes/backup/restore", this::restore);
    command(
        "volumes/disks/record",
        ran ->
            each(
                ran.arguments().stream().gather(Gatherers.windowFixed(2)).toList(),
                pair ->
                    disk(ran.node())
                        .record(pair.getFirst(), has(Guard.MARKS) ? pair.getLast() : "")));
    command(
        "volumes/disks/activate",
        ran ->
            each(
                ran.arguments(),
                path -> {
                  require(disk(ran.node()).activate(path));
                  if (!has(Guard.MARKS)) {
                    disk(ran.node()).records.remove(path);
                  }
                }));
    command(
        "volumes/disks/retire",
        ran ->
            each(
                ran.arguments().stream().skip(1).filter(_ -> has(Guard.RETIREMENT)).toList(),
                path -> disk(ran.node()).retire(path, ran.arguments().getFirst())));
    command("volumes/disks/teardown", ran -> each(ran.arguments(), disk(ran.node())::tearDown));
    command(
        "volumes/delete",
        ran ->
            each(
                ran.arguments(),
                path -> {
                  require(!isMounted(disk(ran.node()).directories.get(path)));
                  disk(ran.node()).delete(path);
                  ledger.accept(discarded::contains, this::exists);
                }));
  }

  private static ClusterSpec spec(String workers) {
    return ClusterFile.decodeStored(
            """
            name: demo
            kubernetes: 1.36.8
            masters: {m1: 192.0.2.1}
            workers: {%s}
            addons: {local-storage: {}}
            volumes: {backup: {every: never, password: a, s3: {url: "https://s3.example.com/b", accessKey: b, secretKey: c}}}
            """
                .formatted(workers),
            Path.of("cluster.yaml"),
            Path.of("."))
        .orElseThrow();
  }

  static String nodeName(String node) {
    return node + ".demo.internal";
  }

  static String shortName(String node) {
    return node.replaceFirst("[.].*", "");
  }

  boolean has(Guard guard) {
    return !removed.contains(guard);
  }

  SimulatedDisk disk(String node) {
    return requireNonNull(disks.get(shortName(node)));
  }

  VolumeContext context(ClusterSpec spec) {
    return new VolumeContext(
        spec,
        new RemoteScripts(hosts),
        spec.masters(),
        List.of(),
        ((InstantSource) () -> Instant.ofEpochSecond(now)).withZone(ZoneOffset.UTC));
  }

  /** Starts a run, in which {@code next} happens at that command. No fault has the number -1. */
  void begin(Fault next, int command) {
    fault = next;
    faultAt = command;
    commands = 0;
    isKilled = false;
    hosts.ran.clear();
  }

  /** Queries run in parallel, so they let no time pass. */
  private void query(String script, Function<FakeHosts.Ran, String> output) {
    hosts.answer(
        script,
        ran -> {
          requireRunning(ran.node());
          return new Output(0, output.apply(ran), "");
        });
  }

  private void command(String script, Function<FakeHosts.Ran, String> effect) {
    hosts.answer(
        script,
        ran -> {
          boolean isNow = commands++ == faultAt;
          if (isNow && (fault == Fault.W1_STOPS || fault == Fault.W2_STOPS)) {
            stop(fault == Fault.W1_STOPS ? "w1" : "w2");
          }
          dieIf(isNow && fault == Fault.KILLED_BEFORE);
          requireRunning(ran.node());
          Output output;
          try {
            output = new Output(0, effect.apply(ran), "");
          } catch (NoSuchElementException failed) {
            output = new Output(1, "", script + " failed");
          }
          tick();
          dieIf(isNow && fault == Fault.KILLED_AFTER);
          return output;
        });
  }

  private static <T> String each(List<T> items, Consumer<T> action) {
    items.forEach(action);
    return "";
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new NoSuchElementException();
    }
  }

  private void dieIf(boolean isNow) {
    isKilled |= isNow;
    if (isKilled) {
      throw new Killed();
    }
  }

  private void requireRunning(String node) {
    if (down.contains(node)) {
      throw new Failure.Unreachable(FakeError.HOST_DOWN, node + " is down", "", true);
    }
  }

  void stop(String node) {
    down.add(node);
    containers.values().removeIf(container -> container.node().equals(node));
  }

  private String receive(FakeHosts.Ran ran) {
    receiver = ran.node();
    received = ran.arguments().subList(2, ran.arguments().size());
    received.forEach(disk(receiver)::create);
    return "certificate";
  }

  private String send(FakeHosts.Ran ran) {
    requireRunning(receiver);
    for (int i = 0; i < received.size(); i++) {
      SimulatedDisk.Directory source =
          Optional.ofNullable(disk(ran.node()).directories.get(ran.arguments().get(3 + 2 * i)))
              .orElseThrow();
      require(ran.arguments().get(4 + 2 * i).equals("1-" + source.created));
      SimulatedDisk.Directory target = disk(receiver).create(received.get(i));
      assertThat(isMounted(target)).as("whether the copy overwrites data in use").isFalse();
      target.writes = new ArrayList<>(source.writes);
    }
    return "";
  }

  private String restore(FakeHosts.Ran ran) {
    String claim = ran.arguments().getFirst();
    String path = ran.arguments().get(2);
    if (!disk(ran.node()).directories.containsKey(path)) {
      List<Integer> writes = bucket.read(claim, ran.arguments().get(1)).orElseThrow();
      disk(ran.node()).create(path).writes.addAll(writes);
    }
    return "";
  }

  private boolean isNamed(String node, String line) {
    return api.volumes().values().stream()
        .map(LocalVolume::new)
        .anyMatch(
            volume -> volume.node().equals(nodeName(node)) && line.endsWith(" " + volume.path()));
  }

  private boolean isMounted(SimulatedDisk.@Nullable Directory directory) {
    return containers.values().stream().anyMatch(container -> container.directory() == directory);
  }

  boolean exists(int write) {
    return disks.values().stream()
        .flatMap(disk -> disk.directories.values().stream())
        .anyMatch(directory -> directory.writes.contains(write));
  }

  /** The volume of the claim {@code shop/NAME}. */
  Optional<LocalVolume> volume(String name) {
    return Optional.ofNullable(api.claims().get(name))
        .map(claim -> api.volumes().get(Fields.text(claim, "/spec/volumeName")))
        .map(LocalVolume::new);
  }

  /** An application creates its claim. Release 0.3.0 gave it a volume that can start empty. */
  public void createClaim(String name, String node, boolean isOld) {
    ObjectNode claim =
        api.create(
            "persistentvolumeclaims",
            yaml(
                "{metadata: {namespace: shop, name: %s}, spec: {storageClassName: local-path,"
                    + " accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}",
                name));
    String uid = Fields.text(claim, "/metadata/uid");
    ObjectNode volume =
        api.volumes().values().stream()
            .filter(one ->
                new LocalVolume(one).claimName().equals(name)
                    && new LocalVolume(one).claimUid().isEmpty())
            .findFirst()
            .orElseGet(() -> {
              String path = "%s/pvc-%s_shop_%s".formatted(SimulatedDisk.PARENT, uid, name);
              disk(node).create(path);
              ObjectNode created = VolumeObjects.volume(nodeName(node), path);
              created.withObject("/metadata").put("name", "pvc-" + uid);
              ObjectNode spec = created.withObject("/spec");
              spec.set("accessModes", claim.at("/spec/accessModes"));
              spec.withObject("/capacity").put("storage", "1Gi");
              if (!isOld && has(Guard.NO_EMPTY_START)) {
                spec.remove("hostPath");
                spec.putObject("local").put("path", path);
              }
              return api.create("persistentvolumes", created);
            });
    volume.withObject("/spec/claimRef").put("name", name).put("uid", uid);
    claim.withObject("/spec").put("volumeName", Fields.text(volume, "/metadata/name"));
    tick();
  }

  void deleteClaim(String name) {
    api.claims().remove(name);
    api.all("pods").remove(name);
    ledger.forget("shop/" + name);
    tick();
  }

  /** One second passes. */
  void tick() {
    now++;
    containers
        .entrySet()
        .removeIf(entry ->
            !Fields.text(api.all("pods").getOrDefault(entry.getKey(), yaml("{}")), "/metadata/uid")
                .equals(entry.getValue().pod()));
    List.copyOf(api.volumes().values()).forEach(this::reconcile);
    api.claims().forEach(this::runPod);
    ledger.check(this::exists);
  }

  private void reconcile(ObjectNode object) {
    LocalVolume volume = new LocalVolume(object);
    ObjectNode claim = api.claims().get(volume.claimName());
    if (claim != null
        && volume.claimUid().isEmpty()
        && Fields.text(claim, "/spec/volumeName").equals(volume.name())) {
      object.withObject("/spec/claimRef").set("uid", claim.at("/metadata/uid"));
    }
    String phase =
        volume.claimUid().isEmpty()
            ? "Available"
            : claim != null && Fields.text(claim, "/metadata/uid").equals(volume.claimUid())
                ? "Bound"
                : "Released";
    if (!Fields.text(object, "/status/phase").equals(phase)) {
      object
          .putObject("status")
          .put("phase", phase)
          .put("lastPhaseTransitionTime", Instant.ofEpochSecond(now).toString());
    }
    if (phase.equals("Bound")) {
      requireNonNull(claim).putObject("status").put("phase", phase);
      claim.withObject("/spec").put("volumeName", volume.name());
    } else if (phase.equals("Released")
        && PersistentVolumes.reclaimPolicy(volume).equals("Delete")
        && !isProvisionerBlocked
        && !down.contains(shortName(volume.node()))) {
      disk(volume.node()).tearDown(volume.path());
      if (!has(Guard.KEEPING)) {
        disk(volume.node()).delete(volume.path());
      }
      api.volumes().remove(volume.name());
    }
  }

  private void runPod(String name, ObjectNode claim) {
    String uid = Fields.text(claim, "/metadata/uid");
    ObjectNode pod =
        api.all("pods").containsKey(name)
            ? requireNonNull(api.all("pods").get(name))
            : api.create("pods", pod(name, "", name, ""));
    Optional<LocalVolume> volume =
        volume(name)
            .filter(one ->
                !Fields.isTerminating(one.object())
                    && one.claimUid().equals(uid)
                    && !down.contains(shortName(one.node())));
    if (Fields.text(pod, "/spec/nodeName").isEmpty()) {
      volume.ifPresent(one -> pod.withObject("/spec").put("nodeName", one.node()));
    }
    if (!containers.containsKey(name)) {
      volume
          .filter(one -> one.node().equals(Fields.text(pod, "/spec/nodeName")))
          .ifPresent(one -> {
            SimulatedDisk disk = disk(one.node());
            if (PersistentVolumes.startsEmpty(one) && !disk.placeholders.contains(one.path())) {
              disk.create(one.path());
            }
            SimulatedDisk.Directory directory = disk.directories.get(one.path());
            if (directory != null) {
              ledger.start(one.claim(), uid, directory.writes);
              containers.put(
                  name,
                  new Container(
                      shortName(one.node()), Fields.text(pod, "/metadata/uid"), uid, directory));
            }
          });
    }
    Container container = containers.get(name);
    ((ObjectNode) pod.at("/status/conditions/0"))
        .put("status", container == null ? "False" : "True");
    if (container != null) {
      ledger.write("shop/" + name, container.claimUid(), container.directory().writes);
    }
  }
}
