package dev.mainstay.features.volumes.loss;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.TransferAction;
import dev.mainstay.features.volumes.VolumeAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.transfer.ClaimPods;
import dev.mainstay.features.volumes.transfer.Rebind;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Deletes the claims of a replica, and then its pods, so that its controller rebuilds it. A
 * controller that sees only some of the claims gone, or a pending pod, waits forever.
 */
public record DiscardVolumes(Transfer transfer) implements TransferAction, VolumeAction.Saving {

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    if (isUntouched(context)) {
      Optional<String> why = new LostVolumes(context, transfer.source()).whyNotResume(claims());
      if (why.isPresent()) {
        throw new Failure.Refused(
            VolumeError.VOLUME_POLICY_BLOCKED,
            ClaimName.join(claims()),
            "it was not discarded, because " + why.get(),
            Message.of(
                "Fix the cause and run %s, or keep the volume with %s.",
                mainstay("apply"), mainstay("volumes undo " + claims().getFirst())));
      }
    }
    // The provisioner could not clean up on a dead node.
    new Rebind(context).hold(transfer);
    // The new claims may have the same names.
    context.change(transfer.items().stream().map(DiscardVolumes::deletion).toList(), 404, 409);
    context
        .remote()
        .waitUpTo(StepContext.API_DEADLINE)
        .reporting(progress::at)
        .until(() -> deleteOldPods(context))
        .orThrow(why ->
            new Failure.Failed(
                VolumeError.VOLUME_TRANSFER_FAILED,
                ClaimName.join(claims()),
                why,
                "Check the finalizers of the claim and of its pods, then run the same command"
                    + " again."));
    Timeline.add(
        context,
        "volumes discard",
        "Discarded %s after the loss of %s. Its application rebuilds the replica."
            .formatted(ClaimName.join(claims()), context.shortName(transfer.source())));
    context.forget(transfer);
  }

  private boolean isUntouched(VolumeContext context) throws InterruptedException {
    for (Transfer.Item item : transfer.items()) {
      if (new Rebind(context)
          .claim(item.old())
          .filter(claim -> !Fields.isTerminating(claim))
          .isEmpty()) {
        return false;
      }
    }
    return true;
  }

  private static ApiRequest deletion(Transfer.Item item) {
    ObjectNode options = JsonMapper.shared().createObjectNode();
    options.putObject("preconditions").put("uid", item.old().claimUid());
    return ApiRequest.send("DELETE", item.claim().path(), options);
  }

  /** The pods are listed first, because a controller creates the claims before their pod. */
  private Wait.Result<Boolean> deleteOldPods(VolumeContext context) throws InterruptedException {
    ClaimPods pods = new ClaimPods(context, transfer);
    List<Pod> waiting =
        pods.list().stream()
            .filter(pod -> List.of("", transfer.source()).contains(pod.node()))
            .toList();
    List<ClaimName> terminating = new ArrayList<>();
    List<ClaimName> unusable = new ArrayList<>();
    for (Transfer.Item item : transfer.items()) {
      String uid =
          context
              .find(item.claim().path())
              .map(claim -> Fields.text(claim, "/metadata/uid"))
              .orElse("");
      if (uid.equals(item.old().claimUid())) {
        terminating.add(item.claim());
      }
      if (uid.isEmpty() || uid.equals(item.old().claimUid())) {
        unusable.add(item.claim());
      }
    }
    List<Pod> old = Pods.using(unusable, waiting);
    pods.deleteNow(old);
    return terminating.isEmpty() && old.isEmpty()
        ? Wait.done()
        : Wait.pending(
            terminating.isEmpty()
                ? "the old pods are not deleted yet"
                : "these claims are not deleted yet: " + ClaimName.join(terminating));
  }
}
