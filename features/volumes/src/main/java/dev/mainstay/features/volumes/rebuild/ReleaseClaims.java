package dev.mainstay.features.volumes.rebuild;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.rebuild.ClaimData.Fate;
import dev.mainstay.features.volumes.transfer.Rebind;
import dev.mainstay.model.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Takes the lost volumes away from their claims, before any other node joins. A claim without a
 * volume keeps its pods from starting, and the provisioner leaves it alone.
 */
record ReleaseClaims(RebuildRecord.Stored stored) implements VolumeAction {
  @Override
  public List<ClaimName> claims() {
    return lost().stream().map(ClaimData::name).toList();
  }

  private List<ClaimData> lost() {
    return stored.content().claims(Fate.RESTORE, Fate.DISCARD, Fate.WAIT, Fate.EMPTY);
  }

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    HoldPolicy policy = new HoldPolicy(context);
    policy.update(stored.content());
    if (!stored.content().claims(Fate.RESTORE, Fate.WAIT).isEmpty()) {
      policy.awaitEffect();
    }
    try {
      release(context);
    } catch (Failure.Failed | Failure.Refused rejected) {
      // An admission webhook may need the workers. No pod can mount a lost volume meanwhile.
      progress.warn(
          "the claims are unbound after the nodes have joined, because " + rejected.what());
    }
    stored.content().at(RebuildRecord.Stage.RELEASED).save(context.remote(), stored.master());
  }

  /** It changes only what the etcd backup has brought back, so it is safe to repeat at any time. */
  void release(VolumeContext context) throws InterruptedException {
    ClusterVolumes cluster = context.volumes();
    for (Transfer transfer : cluster.transfers()) {
      if (transfer.started() < stored.content().started()
          && !stored.content().survivors().contains(transfer.source())) {
        context.forget(transfer);
      }
    }
    for (ClaimData claim : lost()) {
      Optional<LocalVolume> volume = cluster.boundOrReserved(claim.name());
      if (volume
          .filter(one -> Fields.text(one.object(), "/metadata/uid").equals(claim.volumeUid()))
          .isPresent()) {
        new Rebind(context).withdraw(volume.orElseThrow());
      } else if (claim.isIn(cluster)
          && Fields.text(cluster.claim(claim.name()), "/spec/volumeName").isEmpty()) {
        ObjectNode patch = JsonMapper.shared().createObjectNode();
        patch.putObject("spec").put("volumeName", "pvc-" + claim.uid());
        context.change(List.of(ApiRequest.merge(claim.name().path(), patch)));
      }
    }
    context.change(deletions(context), 404, 409);
  }

  /**
   * Deletes the claims of the other replicas, and the pods that a node has without their volumes.
   */
  private List<ApiRequest> deletions(VolumeContext context) {
    ClusterVolumes cluster = context.volumes();
    List<ClaimData> bare =
        lost().stream()
            .filter(one ->
                one.isIn(cluster)
                    && one.lacksVolume(cluster)
                    && cluster.unfinished(one.name()).isEmpty())
            .toList();
    List<ClaimData> discarded = bare.stream().filter(one -> one.fate() == Fate.DISCARD).toList();
    List<ApiRequest> requests = new ArrayList<>();
    discarded.forEach(one -> requests.add(deletion(one.name().path(), one.uid())));
    for (Pod pod : context.podsUsing(bare.stream().map(ClaimData::name).toList())) {
      if (!pod.node().isEmpty()
          || discarded.stream().map(ClaimData::name).anyMatch(ClaimName.usedBy(pod)::contains)) {
        requests.add(deletion(pod.path(), pod.metadata().uid()));
      }
    }
    return requests;
  }

  private static ApiRequest deletion(String path, String uid) {
    ObjectNode options = JsonMapper.shared().createObjectNode().put("gracePeriodSeconds", 0);
    options.putObject("preconditions").put("uid", uid);
    return ApiRequest.send("DELETE", path, options);
  }
}
