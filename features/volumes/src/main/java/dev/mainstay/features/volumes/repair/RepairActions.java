package dev.mainstay.features.volumes.repair;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.copies.Copy;
import dev.mainstay.features.volumes.disks.Directories;
import dev.mainstay.features.volumes.transfer.Rebind;
import dev.mainstay.model.BuiltInAddon;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The repairs that give no claim another directory. None of them deletes data. */
final class RepairActions {
  private RepairActions() {}

  /** Sets aside a kept copy that is still in its place. */
  record RetireCopy(Copy copy, Transfer transfer) implements VolumeAction {
    @Override
    public List<ClaimName> claims() {
      return List.of(copy.claim());
    }

    @Override
    public void run(VolumeContext context, Progress progress) throws InterruptedException {
      Directories directories = new Directories(context, copy.node());
      directories.requireUnnamed(List.of(copy.path()));
      directories.retire(List.of(copy.path()), transfer);
    }
  }

  /** Deletes the record of a copy that its node does not have. */
  record ForgetCopy(Copy copy) implements VolumeAction {
    @Override
    public List<ClaimName> claims() {
      return List.of(copy.claim());
    }

    @Override
    public void run(VolumeContext context, Progress progress) throws InterruptedException {
      context.forgetCopies(copy.node(), List.of(copy.path()));
    }
  }

  /** Does the work of a provisioner that has given up. */
  record DeleteReleased(LocalVolume volume) implements VolumeAction {
    static boolean awaitsDeletion(LocalVolume volume) {
      return Fields.text(volume.object(), "/status/phase").equals("Released")
          && PersistentVolumes.reclaimPolicy(volume).equals("Delete");
    }

    @Override
    public List<ClaimName> claims() {
      return List.of(ClaimName.of(volume));
    }

    @Override
    public void run(VolumeContext context, Progress progress) throws InterruptedException {
      if (context
          .find(ApiKind.PERSISTENT_VOLUME.path("", volume.name()))
          .map(LocalVolume::new)
          .filter(DeleteReleased::awaitsDeletion)
          .isPresent()) {
        if (context.node(volume.node()).isPresent()) {
          new Directories(context, volume.node()).tearDown(volume.path());
        }
        new Rebind(context).withdraw(volume);
      }
    }
  }

  /** Lets the provisioner start the pods that create and delete directories. */
  record AllowHelpers() implements VolumeAction {
    static final String NAMESPACE = "/api/v1/namespaces/" + BuiltInAddon.LOCAL_STORAGE.namespace();
    static final String LABEL = "pod-security.kubernetes.io/enforce";

    @Override
    public List<ClaimName> claims() {
      return List.of();
    }

    @Override
    public void run(VolumeContext context, Progress progress) throws InterruptedException {
      ObjectNode patch = JsonMapper.shared().createObjectNode();
      patch.withObject("/metadata/labels").put(LABEL, "privileged");
      context.change(List.of(ApiRequest.merge(NAMESPACE, patch)));
    }
  }
}
