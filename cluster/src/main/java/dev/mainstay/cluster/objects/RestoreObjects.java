package dev.mainstay.cluster.objects;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Restores objects of a group. It reads them again first, so it changes only what is still broken.
 *
 * @param restarted the workload whose pods must be replaced afterwards
 */
record RestoreObjects(ObjectGroup group, List<KubeObject> objects, Optional<KubeObject> restarted)
    implements RunnableAction {
  private static final Duration DELETION = Duration.ofMinutes(2);
  private static final Duration ROLLOUT = Duration.ofMinutes(1);

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    return restore(context, context.api("restoring the objects of " + group.name()), progress);
  }

  boolean restore(StepContext context, KubeClient api, Progress progress)
      throws InterruptedException {
    List<Defect> found = afterDeletions(context, api, progress);
    if (found.isEmpty()) {
      return false;
    }
    List<KubeObject> lost = found.stream().filter(Defect::isLost).map(Defect::wanted).toList();
    // A recreated workload must find its other objects repaired.
    repair(api, found.stream().filter(defect -> !defect.isLost()).toList());
    Predicate<Defect> counts =
        defect ->
            defect.isLost()
                || !lost.contains(defect.wanted())
                || !context.facts().isAdopted(context.spec());
    if (!lost.isEmpty()) {
      Map<ObjectId, KubeObject> generated = new HashMap<>();
      group.generate(context, lost).forEach(object -> generated.put(object.id(), object));
      List<KubeObject> complete =
          lost.stream().flatMap(object -> Stream.ofNullable(generated.get(object.id()))).toList();
      repair(api, defects(api, complete));
      // A ConfigMap that had lost one key may have a wrong value in another.
      repair(api, defects(api, lost).stream().filter(counts.and(one -> !one.isLost())).toList());
    }
    if (restarted.isPresent()) {
      KubeObject workload = restarted.get();
      api.change(List.of(restart(workload, context.observe().clock().instant())));
      // All pods can be ready between two replacements. A node that is down blocks the rollout.
      context
          .remote()
          .waitUpTo(ROLLOUT)
          .untilTrue(() ->
              api.find(LiveObject.read(workload))
                  .filter(live -> KubeObject.of(live).isRollingOut())
                  .isEmpty())
          .unlessStopped();
    }
    List<Defect> left = defects(api, objects).stream().filter(counts).toList();
    if (!left.isEmpty()) {
      throw notRestored(
          ObjectHealth.describe(left),
          "Check whether an admission webhook or a controller changes these objects");
    }
    return true;
  }

  private void repair(KubeClient api, List<Defect> defects) throws InterruptedException {
    for (Defect defect : defects) {
      requireFreeAddress(api, defect.wanted());
    }
    api.change(defects.stream().flatMap(defect -> defect.requests().stream()).toList());
  }

  private List<Defect> afterDeletions(StepContext context, KubeClient api, Progress progress)
      throws InterruptedException {
    return context
        .remote()
        .waitUpTo(DELETION)
        .reporting(progress::at)
        .<List<Defect>>until(() -> {
          List<Defect> defects = defects(api, objects);
          List<Defect> terminating =
              defects.stream().filter(one -> one.kind() == Defect.Kind.TERMINATING).toList();
          return terminating.isEmpty()
              ? Wait.done(defects)
              : Wait.pending(ObjectHealth.describe(terminating));
        })
        .orThrow(why ->
            notRestored(
                why, "Find the finalizer that blocks the deletion with `kubectl get -o yaml`"));
  }

  private static List<Defect> defects(KubeClient api, List<KubeObject> wanted)
      throws InterruptedException {
    Iterator<KubeObject> objects = wanted.iterator();
    List<Defect> defects = new ArrayList<>();
    for (ApiResponse response : api.read(wanted.stream().map(LiveObject::read).toList())) {
      if (!response.isNotFound()) {
        api.require(response);
      }
      Defect.of(objects.next(), response).ifPresent(defects::add);
    }
    return defects;
  }

  /** A Service is deleted only if it can be created again. A dry run does not check the address. */
  private void requireFreeAddress(KubeClient api, KubeObject object) throws InterruptedException {
    String address = object.tree().at("/spec/clusterIP").asString("");
    if (address.isEmpty()) {
      return;
    }
    Optional<ObjectId> holder =
        api.find(ApiRequest.get("/apis/networking.k8s.io/v1/ipaddresses/" + address))
            .map(used -> used.at("/spec/parentRef"))
            .map(parent ->
                new ObjectId(
                    "",
                    "Service",
                    parent.path("namespace").asString(""),
                    parent.path("name").asString("")))
            .filter(id -> !id.equals(object.id()));
    if (holder.isPresent()) {
      throw notRestored(
          "the %s needs the address %s, which the %s has"
              .formatted(object, address, holder.get().shown("")),
          "Delete that Service, or create it again with another address");
    }
  }

  private static ApiRequest restart(KubeObject workload, Instant now) {
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch
        .withObject("/spec/template/metadata/annotations")
        .put("kubectl.kubernetes.io/restartedAt", now.toString());
    return ApiRequest.merge(LiveObject.path(workload), patch);
  }

  private Failure notRestored(String why, String advice) {
    return new Failure.Failed(
        ObjectError.OBJECT_NOT_RESTORED,
        "the objects of " + group.name() + " could not be restored: " + why,
        advice + ". Then run the same command again.");
  }
}
