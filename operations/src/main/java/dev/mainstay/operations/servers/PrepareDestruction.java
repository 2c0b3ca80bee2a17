package dev.mainstay.operations.servers;

import dev.mainstay.cluster.etcd.BackupEtcd;
import dev.mainstay.cluster.gate.AnnouncedLosses;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.ServerReason;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.servers.removal.LastBackup;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The steps that precede the first deletion, in turn. If a backup fails, nothing is deleted.
 *
 * <pre>
 * 1. Back up etcd, while the nodes and pods are still as they were.
 * 2. Stop the pods with volumes, back those up, and check the data again.
 * 3. Mark the servers. An interrupted run can then finish although the cluster is down.
 * </pre>
 */
record PrepareDestruction(
    ProvidedCluster provided,
    Inventory inventory,
    DestroyRequest request,
    DestroyedData data,
    Consumer<Message> notes) {
  private static final String PHASE = "servers/prepare";

  /** {@code deletions}, which wait for these steps. */
  Plan<Action> before(Plan<Action> deletions, ServerSteps servers) {
    List<Step<Action>> steps = new ArrayList<>();
    if (backsUpEtcd()) {
      add(steps, "etcd-backup", "save a last etcd backup on this machine", (_, _) -> backUpEtcd());
    }
    if (!data.saved().isEmpty()) {
      add(
          steps,
          "volume-backup",
          "stop the pods, and back up " + ClaimName.join(data.savedClaims()),
          this::backUpVolumes);
    }
    if (!inventory.servers().isEmpty()) {
      add(steps, "mark", "mark the servers for deletion", (progress, _) -> mark(servers, progress));
    }
    if (steps.isEmpty() || deletions.isEmpty()) {
      return deletions;
    }
    Set<String> last = Set.of(steps.getLast().id());
    return new Plan<>(
        Stream.concat(
                Stream.of(new Phase<>(PHASE, "prepare the deletion", steps)),
                deletions.phases().stream()
                    .map(phase ->
                        new Phase<>(
                            phase.path(),
                            phase.title(),
                            phase.steps().stream().map(step -> step.alsoAfter(last)).toList())))
            .toList());
  }

  private static void add(
      List<Step<Action>> steps, String name, String what, ServerSteps.ServerAction action) {
    steps.add(
        ServerSteps.step(
            PHASE + "/" + name,
            "",
            ServerReason.SERVER_UNWANTED,
            what,
            steps.isEmpty() ? Set.of() : Set.of(steps.getLast().id()),
            action));
  }

  private boolean backsUpEtcd() {
    ClusterSpec file = provided.file();
    return inventory.state() == Inventory.State.RUNNING
        && switch (request.backups()) {
          case REQUIRED -> true;
          case IF_CONFIGURED ->
              !file.etcdBackup().recipients().isEmpty() || VolumeBackupKeys.of(file).isPresent();
          case NONE -> false;
        };
  }

  /** The data on the servers, and the keys that a requested backup cannot save. */
  List<Loss> losses() {
    boolean lacksKeys =
        request.backups() == DestroyRequest.LastBackups.REQUIRED
            && backsUpEtcd()
            && provided.file().etcdBackup().recipients().isEmpty();
    return Stream.concat(
            data.losses().stream(),
            Stream.of(
                    Loss.of(
                        "ca-keys",
                        "the CA keys, which a rebuild needs and which an etcd backup has only with"
                            + " `etcd.backup.recipient`"))
                .filter(_ -> lacksKeys))
        .toList();
  }

  private ManagedCluster cluster() {
    return provided.cluster().with(inventory.current(provided.file()));
  }

  private boolean backUpEtcd() throws InterruptedException {
    Path directory = request.etcdBackups().orElse(cluster().home().etcdBackups());
    try (Hosts hosts = cluster().connect()) {
      BackupEtcd.Made made =
          new BackupEtcd(hosts, cluster().clock())
              .backup(
                  cluster().spec(),
                  new BackupEtcd.Request(
                      directory, Optional.empty(), List.of(), OptionalInt.empty()));
      notes.accept(Message.of("Saved %s.", made.file().toString()));
      return true;
    }
  }

  /** The lock keeps other runs from uncordoning the nodes. */
  private boolean backUpVolumes(Progress progress, StopSignal stop) throws InterruptedException {
    ManagedCluster cluster = cluster();
    List<NodeSpec> masters =
        cluster.spec().masters().stream()
            .sorted(Comparator.comparing(master -> inventory.isDown(master.name())))
            .toList();
    try (Hosts hosts = cluster.connect();
        ClusterLock _ = cluster.lock(hosts)) {
      new LastBackup(
              new VolumeContext(
                  cluster.spec(),
                  new RemoteScripts(hosts, stop),
                  masters,
                  List.of(),
                  cluster.clock()))
          .run(data.saved(), progress, this::requireNoNewData);
      return true;
    }
  }

  /** A backup can take hours. */
  private void requireNoNewData() throws InterruptedException {
    Set<ClaimName> saved = Set.copyOf(data.savedClaims());
    new AnnouncedLosses(data.losses())
        .require(
            provided
                .data(inventory, now -> now.on(inventory.servers(), _ -> saved))
                .values()
                .stream()
                .flatMap(List::stream)
                .toList());
  }

  /**
   * A server without the mark only makes a resumed run ask again, so it must not keep the others.
   */
  private boolean mark(ServerSteps servers, Progress progress) throws InterruptedException {
    for (Server server : inventory.servers()) {
      try {
        servers.servers().markForDestruction(server);
      } catch (Failure failed) {
        progress.warn("the server " + server.name() + " was not marked: " + failed.what());
      }
    }
    return true;
  }
}
