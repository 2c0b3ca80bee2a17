package dev.mainstay.features.volumes.disks;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.Failure;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Changes the directories of volumes on the Node {@code node}. Each method is safe to repeat. */
public record Directories(VolumeContext context, String node) {
  public NodeDisks scan(List<String> paths) throws InterruptedException {
    return NodeDisks.query(context.remote(), context.require(node), node, paths);
  }

  /** Whether all {@code paths} are in place. False if the node has left the cluster. */
  public boolean has(List<String> paths) throws InterruptedException {
    if (context.node(node).isEmpty()) {
      return false;
    }
    NodeDisks disks = scan(paths);
    return paths.stream().allMatch(path -> disks.inPlace(path).isPresent());
  }

  /** Records the claim and the properties of each volume with its directory. */
  public void describe(List<LocalVolume> volumes) throws InterruptedException {
    record(volumes, "");
  }

  /** The same for directories that a transfer of that kind fills. */
  public void markIncomplete(List<LocalVolume> volumes, Transfer.Kind kind)
      throws InterruptedException {
    record(volumes, "\nfilled " + kind.word() + "\nsince " + VolumeDirectory.INCOMPLETE);
  }

  private void record(List<LocalVolume> volumes, String more) throws InterruptedException {
    run(
        "recording the claim of a directory",
        "volumes/disks/record",
        volumes.stream()
            .flatMap(volume -> Stream.of(volume.path(), VolumeDirectory.describe(volume) + more))
            .toList());
  }

  /** Puts each directory in place, and records that it has the newest data of its claim. */
  public void activate(List<String> paths) throws InterruptedException {
    run("preparing the directory of a volume", "volumes/disks/activate", paths);
  }

  /** Sets directories aside as the kept copies of {@code transfer}. */
  public void retire(List<String> paths, Transfer transfer) throws InterruptedException {
    if (!paths.isEmpty()) {
      run(
          "setting the old copy of a volume aside",
          "volumes/disks/retire",
          Stream.concat(
                  Stream.of("replaced " + transfer.kind().word() + "\ntransfer " + transfer.id()),
                  paths.stream())
              .toList());
    }
  }

  /** Does what the provisioner does with the directory of a deleted claim. */
  public void tearDown(String path) throws InterruptedException {
    run("setting the directory of a deleted claim aside", "volumes/disks/teardown", List.of(path));
  }

  /** Whether no container has mounted one of {@code paths}. */
  public boolean areUnused(List<String> paths) throws InterruptedException {
    return context
        .remote()
        .read(
            context.require(node),
            "checking the mounts of a volume",
            "volumes/unused",
            paths,
            StepContext.API_DEADLINE)
        .strip()
        .equals("unused");
  }

  /**
   * Throws {@link Failure.Refused} if a person or a restore of etcd has given a volume one of them.
   */
  public void requireUnnamed(List<String> paths) {
    for (JsonNode object :
        context.lists().items(ApiRequest.get(ApiKind.PERSISTENT_VOLUME.path("")))) {
      LocalVolume volume = new LocalVolume(object);
      if (List.of("", node).contains(volume.node())
          && paths.stream().anyMatch(path -> (volume.path() + "/").startsWith(path + "/"))) {
        throw new Failure.Refused(
            VolumeError.VOLUME_COPY_KEPT,
            volume.claim(),
            "%s was not deleted, because the PersistentVolume %s uses it"
                .formatted(volume.path(), volume.name()),
            "Delete that volume first, if you no longer need it.");
      }
    }
  }

  public void delete(List<String> paths) throws InterruptedException {
    context.run(
        node,
        "deleting the unused copy of a volume",
        "volumes/delete",
        paths,
        Duration.ofHours(12));
  }

  private void run(String doing, String script, List<String> arguments)
      throws InterruptedException {
    if (!arguments.isEmpty()) {
      context.run(node, doing, script, arguments, StepContext.HOST_DEADLINE);
    }
  }
}
