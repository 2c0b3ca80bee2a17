package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.LossError;
import dev.mainstay.controller.api.AnyObject;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The claims that were deleted, and that exist only while a pod uses them. Kubernetes erases their
 * volumes once those pods are gone, for example after a drain.
 */
public record TerminatingClaims(List<Held> held) {
  public static final String SUBJECT = "the deleted claims that pods still use";

  /** A claim, and one pod that keeps it. {@code node} is the name of that pod's Node. */
  public record Held(ClaimName claim, String volume, String pod, String node) {}

  /**
   * Needs one request unless there is such a claim.
   *
   * @throws Failure.Failed if a query fails on all masters
   */
  public static TerminatingClaims query(ApiLists api) {
    List<ClaimName> deleted =
        api.items(ApiRequest.listMetadata(ApiKind.CLAIM.path("")), AnyObject.class).stream()
            .map(AnyObject::metadata)
            .filter(Metadata::isTerminating)
            .map(ClaimName::of)
            .toList();
    if (deleted.isEmpty()) {
      return new TerminatingClaims(List.of());
    }
    Map<ClaimName, String> volumes = LocalVolumes.erasedWithClaims(api);

    List<Held> held = new ArrayList<>();
    for (Pod pod : Pods.beside(deleted, api)) {
      for (ClaimName claim : ClaimName.usedBy(pod)) {
        String volume = volumes.get(claim);
        if (volume != null && deleted.contains(claim) && !pod.node().isEmpty()) {
          held.add(new Held(claim, volume, pod.qualifiedName(), pod.node()));
        }
      }
    }
    return new TerminatingClaims(held);
  }

  /** What is lost if the pods of {@code node} are evicted or deleted. */
  public List<Loss> on(KubernetesName node) {
    NodeName name = FindNodeData.shortName(node);
    return held.stream()
        .filter(one -> one.node().equals(node.value()))
        .map(one -> one.claim().toString())
        .distinct()
        .map(claim ->
            Loss.ofClaim(name, claim, "the deleted claim " + claim + ", which ends with its pod"))
        .toList();
  }

  /** One warning for each claim. */
  public List<Problem> warnings() {
    return held.stream()
        .collect(Collectors.toMap(Held::claim, one -> one, (first, _) -> first, LinkedHashMap::new))
        .values()
        .stream()
        .map(one ->
            Problem.warning(
                LossError.CLAIM_TERMINATING,
                one.claim().toString(),
                "the claim was deleted, and loses its volume as soon as the pod "
                    + one.pod()
                    + " is deleted or evicted",
                "To keep the data, run `kubectl patch pv %s -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}'`. To finish the deletion, delete the pod."
                    .formatted(one.volume())))
        .toList();
  }
}
