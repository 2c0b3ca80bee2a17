package dev.mainstay.cluster.verify;

import static dev.mainstay.cluster.api.Fields.text;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.checks.pods.ClusterMessages;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Writes to a new volume of the default StorageClass. */
record TestVolume(TestPods pods) {
  private static final String NAME = "volume";
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** Requests the volume, or returns the reason why it is not tested. */
  Optional<CheckResult> create(String image) throws InterruptedException {
    Optional<JsonNode> classes =
        pods.api().tryGet(ApiRequest.get("/apis/storage.k8s.io/v1/storageclasses"));
    // Kubernetes uses the newest of several default classes.
    Optional<JsonNode> standard =
        Fields.items(classes)
            .filter(one ->
                text(one, "/metadata/annotations/storageclass.kubernetes.io~1is-default-class")
                    .equals("true"))
            .max(Comparator.comparing(one -> text(one, "/metadata/creationTimestamp")));
    if (classes.isPresent() && standard.isEmpty()) {
      return Optional.of(
          result("the cluster has no default StorageClass").as(CheckResult.State.SKIPPED));
    }
    Optional<JsonNode> volumes = pods.api().tryGet(ApiRequest.get("/api/v1/persistentvolumes"));
    if (standard.isEmpty() || volumes.isEmpty()) {
      return Optional.of(
          result("the API did not list the classes and volumes").as(CheckResult.State.UNKNOWN));
    }
    Optional<String> harm = whyUnsafe(standard.get(), volumes.get());
    if (harm.isEmpty()) {
      try {
        pods.add(
            """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: volume}
            spec: {storageClassName: '%s', accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """
                    .formatted(Fields.name(standard.get()))
                + TestPods.pod(
                    NAME,
                    NAME,
                    image,
                    "volumes: [{name: data, persistentVolumeClaim: {claimName: volume}}]",
                    "volumeMounts: [{name: data, mountPath: /data}]"));
      } catch (Failure.Failed rejected) {
        return Optional.of(result(ClusterMessages.quote(rejected.what())));
      }
    }
    return harm.map(why -> result(why).as(CheckResult.State.SKIPPED));
  }

  /**
   * A claim binds an available volume before it gets a new one. Deleting the claim could then
   * delete a user's data.
   */
  static Optional<String> whyUnsafe(JsonNode storageClass, JsonNode volumes) {
    if (!text(storageClass, "/reclaimPolicy").equals("Delete")) {
      return Optional.of("the default StorageClass would retain the volume");
    }
    boolean bindsExisting =
        text(storageClass, "/provisioner").equals("kubernetes.io/no-provisioner")
            || volumes
                .path("items")
                .valueStream()
                .anyMatch(volume ->
                    !volume.path("spec").has("claimRef")
                        && volume
                            .at("/metadata/annotations/volume.beta.kubernetes.io~1storage-class")
                            .asString(text(volume, "/spec/storageClassName"))
                            .equals(Fields.name(storageClass)));
    return Optional.of("a claim could bind one of your existing volumes")
        .filter(_ -> bindsExisting);
  }

  CheckResult write() throws InterruptedException {
    Optional<NodeSpec> node =
        Optional.ofNullable(pods.awaitPods(NAME, TestPods::isRunning, TIMEOUT).get(NAME))
            .filter(TestPods::isRunning)
            .flatMap(pod -> pods.spec().nodeNameOf(pod.node()))
            .flatMap(pods.spec()::node);
    if (node.isEmpty()) {
      return result(pods.whyPending(NAME));
    }
    try {
      pods.remote()
          .run(
              node.get(),
              "writing to the volume",
              "verify/write",
              List.of(pods.namespace(), NAME),
              TIMEOUT);
      return result("");
    } catch (Failure failed) {
      return result(failed.what());
    }
  }

  private static CheckResult result(String failure) {
    return CheckResult.of(CheckResult.Check.VOLUME, "", failure);
  }
}
