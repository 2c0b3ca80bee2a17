package dev.mainstay.features.volumes.rebuild;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.volumes.Replica;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Checks that the restored data is in use, and deletes the record of the rebuild. */
record FinishRebuild(RebuildRecord.Stored stored) implements RunnableAction {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** The record goes in any case, because no further rebuild can repair an application. */
  @Override
  public boolean run(StepContext step, Progress progress) throws InterruptedException {

    Wait.Result<Boolean> result = Wait.done();
    if (!stored.content().claims().isEmpty()) {
      VolumeContext context = VolumeContext.of(step);
      new HoldPolicy(context).delete();
      result =
          step.remote()
              .waitUpTo(TIMEOUT)
              .reporting(progress::at)
              .until(() -> check(context))
              .unlessStopped();
    }
    RebuildRecord.delete(step.remote(), stored.master());
    return result.orThrow(why ->
        new Failure.Failed(
            RebuildError.REBUILD_PODS_NOT_READY,
            "the cluster and its volumes are restored, but " + why,
            Message.of(
                "Read the events and the logs of its application. To give a claim another backup,"
                    + " run %s. Then run %s, which also prints the DNS records.",
                mainstay("volumes restore NAMESPACE/CLAIM --backup ID"), mainstay("apply"))));
  }

  /** Only a database must have a pod. Any other claim may be unused. */
  private Wait.Result<Boolean> check(VolumeContext context) {
    List<ClaimName> claims =
        stored.content().claims().stream()
            .filter(one -> one.origin().isPresent())
            .map(ClaimData::name)
            .toList();
    List<Pod> pods = context.podsUsing(claims);
    ClusterVolumes cluster = context.volumes();
    return Stream.concat(
            pods.stream()
                .filter(pod -> !pod.isInService() && !pod.isTerminating())
                .map(pod -> "the pod " + pod.qualifiedName() + " is not ready"),
            claims.stream()
                .filter(claim ->
                    Replica.of(cluster.claim(claim)).isPresent()
                        && Pods.using(List.of(claim), pods).isEmpty())
                .map(claim -> "the database has started no pod for " + claim))
        .findFirst()
        .map(Wait::<Boolean>pending)
        .orElse(Wait.done());
  }
}
