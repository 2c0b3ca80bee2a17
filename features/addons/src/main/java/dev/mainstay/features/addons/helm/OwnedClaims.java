package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.LocalVolumes;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.AnyObject;
import dev.mainstay.features.addons.objects.ApiKinds;
import dev.mainstay.features.addons.objects.FieldChange;
import dev.mainstay.features.addons.objects.LiveObjects;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.features.addons.releases.ChartQueries;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Mutable: finds the claims that Kubernetes deletes after a change of an add-on, and whose volumes
 * it then erases. It follows owner references, namespaces and CRDs, as the garbage collector does.
 */
final class OwnedClaims {
  private static final ApiKind STATEFUL_SET =
      new ApiKind("apps/v1", "StatefulSet", "statefulsets", true);
  private static final String WHEN_SCALED = "spec.persistentVolumeClaimRetentionPolicy.whenScaled";

  private final ApiLists lists;
  private final ChartQueries queries;

  /** The objects whose deletion also deletes each object. */
  private final Map<ObjectId, List<ObjectId>> parents = new HashMap<>();

  OwnedClaims(RemoteScripts remote, NodeSpec master) {
    lists = new ApiLists("the claims that an add-on owns", remote, List.of(master));
    queries = new ChartQueries(remote, master);
  }

  /** Throws {@link Failure.Failed} if a claim or one of its owners cannot be read. */
  List<Loss> lostWith(List<ObjectChange> changes) throws InterruptedException {
    Set<ObjectId> deleted =
        changes.stream()
            .filter(change ->
                change.effect() == ObjectChange.Effect.DELETE
                    || change.effect() == ObjectChange.Effect.RECREATE)
            .map(ObjectChange::id)
            .collect(Collectors.toSet());
    List<ObjectChange> scaled =
        changes.stream()
            .filter(change ->
                change.id().is("apps", "StatefulSet")
                    && change.paths().stream()
                        .anyMatch(path -> path.equals("spec.replicas") || path.equals(WHEN_SCALED)))
            .toList();
    if (deleted.isEmpty() && scaled.isEmpty()) {
      return List.of();
    }
    Set<ClaimName> erased = LocalVolumes.erasedWithClaims(lists).keySet();
    if (erased.isEmpty()) {
      return List.of();
    }
    List<KubeObject> claims =
        lists.items(ApiRequest.listMetadata(ApiKind.CLAIM.path(""))).stream()
            .map(claim ->
                KubeObject.of(
                    ((ObjectNode) claim).put("apiVersion", "v1").put("kind", ApiKind.CLAIM.kind())))
            .filter(claim -> erased.contains(name(claim)) && !isEphemeral(claim))
            .toList();
    List<Loss> losses = new ArrayList<>();
    if (!deleted.isEmpty()) {
      readOwners(claims, deleted);
      for (KubeObject claim : claims) {
        deletedAncestor(claim.id(), deleted)
            .ifPresent(owner -> losses.add(loss(claim, "is deleted with " + owner.shown(""))));
      }
    }
    for (ObjectChange change : scaled) {
      JsonNode set = queries.get(ApiRequest.get(STATEFUL_SET.path(change.id())));
      claims.stream()
          .filter(claim -> isScaledAway(claim.id(), set, change))
          .forEach(claim ->
              losses.add(loss(claim, "is deleted when " + change.id().shown("") + " scales down")));
    }
    return losses;
  }

  private static ClaimName name(KubeObject claim) {
    return new ClaimName(claim.id().namespace(), claim.id().name());
  }

  private static Loss loss(KubeObject claim, String how) {
    return Loss.of(name(claim).toString(), "the claim " + name(claim) + ", which " + how);
  }

  /** A generic ephemeral volume is meant to end with its pod. */
  private static boolean isEphemeral(KubeObject claim) {
    return AnyObject.metadata(claim.tree())
        .controller()
        .filter(
            owner -> owner.kind().equals("Pod") && claim.id().name().startsWith(owner.name() + "-"))
        .isPresent();
  }

  /** Reads one generation of owners at a time. */
  private void readOwners(List<KubeObject> claims, Set<ObjectId> deleted)
      throws InterruptedException {
    ApiKinds kinds =
        ApiKinds.parse(
            List.of(
                queries.get(ApiRequest.discover("/api")),
                queries.get(ApiRequest.discover("/apis"))));
    List<KubeObject> generation = claims;
    while (!generation.isEmpty()) {
      Map<ObjectId, KubeObject> unread = new HashMap<>();
      for (KubeObject child : generation) {
        Map<ObjectId, KubeObject> its = kinds.byId(parentsOf(child, kinds));
        parents.put(child.id(), List.copyOf(its.keySet()));
        unread.putAll(its);
      }
      unread.keySet().removeIf(id -> parents.containsKey(id) || deleted.contains(id));
      unread.keySet().forEach(id -> parents.put(id, List.of()));
      LiveObjects live = queries.find(kinds, unread.values());
      generation = unread.values().stream().flatMap(owner -> live.find(owner).stream()).toList();
    }
  }

  private static List<KubeObject> parentsOf(KubeObject child, ApiKinds kinds) {
    String namespace = child.id().namespace();
    List<KubeObject> found = new ArrayList<>();
    for (JsonNode owner : child.tree().at("/metadata/ownerReferences")) {
      found.add(
          new ApiKind(Fields.text(owner, "/apiVersion"), Fields.text(owner, "/kind"), "", true)
              .named(namespace, Fields.text(owner, "/name")));
    }
    if (!namespace.isEmpty()) {
      found.add(ClusterView.NAMESPACES.named("", namespace));
    }
    kinds
        .inAnyVersion(child)
        .filter(_ -> Applier.isCustom(child))
        .map(ApiKind::crd)
        .ifPresent(crd ->
            found.add(
                new ApiKind(crd.group() + "/v1", crd.kind(), "", false).named("", crd.name())));
    return found;
  }

  /** One deleted owner is enough here, because another step may delete the others. */
  private Optional<ObjectId> deletedAncestor(ObjectId claim, Set<ObjectId> deleted) {
    List<ObjectId> ancestors = new ArrayList<>(List.of(claim));
    for (int i = 0; i < ancestors.size(); i++) {
      parents.getOrDefault(ancestors.get(i), List.of()).stream()
          .filter(parent -> !ancestors.contains(parent))
          .forEach(ancestors::add);
    }
    return ancestors.stream().filter(deleted::contains).findFirst();
  }

  private static boolean isScaledAway(ObjectId claim, JsonNode set, ObjectChange change) {
    if (!claim.namespace().equals(change.id().namespace())
        || !after(set, change, WHEN_SCALED).asString("").equals("Delete")) {
      return false;
    }
    long end =
        after(set, change, "spec.ordinals.start").asLong(0)
            + after(set, change, "spec.replicas").asLong(1);
    return set.at("/spec/volumeClaimTemplates")
        .valueStream()
        .map(template ->
            Pattern.compile(
                    Pattern.quote(Fields.name(template) + "-" + change.id().name() + "-")
                        + "(\\d{1,9})")
                .matcher(claim.name()))
        .anyMatch(ordinal -> ordinal.matches() && Long.parseLong(ordinal.group(1)) >= end);
  }

  /** The value of a field of {@code live} after the change. */
  private static JsonNode after(JsonNode live, ObjectChange change, String path) {
    return change.fields().stream()
        .filter(field -> field.path().equals(path))
        .map(FieldChange::after)
        .findFirst()
        .orElse(live.at("/" + path.replace('.', '/')));
  }
}
