package dev.mainstay.features.volumes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.BackupState;
import dev.mainstay.controller.volumes.ClaimOptions;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * One observation of the volumes.
 *
 * @param bound the volumes of the add-on that have a claim, sorted by that
 * @param objects all PersistentVolumes
 */
public record ClusterVolumes(
    List<Volume> bound,
    List<Transfer> transfers,
    List<JsonNode> objects,
    Map<ClaimName, JsonNode> claims,
    Map<String, JsonNode> classes,
    Set<String> nodes) {
  /** Throws {@link Failure.Failed} if no master responds. */
  public static ClusterVolumes query(ApiLists api) {
    List<List<JsonNode>> lists =
        api.itemsOfEach(
            List.of(
                ApiRequest.get(ApiKind.PERSISTENT_VOLUME.path("")),
                ApiRequest.get(ApiKind.CLAIM.path("")),
                ApiRequest.get("/apis/storage.k8s.io/v1/storageclasses"),
                ApiRequest.listMetadata(ApiKind.NODE.path("")),
                Transfer.LIST));
    return of(lists.get(0), lists.get(1), lists.get(2), lists.get(3), Transfer.parse(lists.get(4)));
  }

  public static ClusterVolumes of(
      List<JsonNode> objects,
      List<JsonNode> claimList,
      List<JsonNode> classList,
      List<JsonNode> nodeList,
      List<Transfer> transfers) {
    Map<ClaimName, JsonNode> claims =
        claimList.stream()
            .collect(
                Collectors.toMap(
                    claim -> new ClaimName(Fields.namespace(claim), Fields.name(claim)),
                    claim -> claim));
    Map<String, JsonNode> classes = byName(classList);
    Map<String, JsonNode> nodes = byName(nodeList);
    JsonNode none = MissingNode.getInstance();
    List<Volume> bound =
        objects.stream()
            .flatMap(object -> LocalVolume.of(object).stream())
            .filter(volume ->
                !volume.claimUid().isEmpty()
                    && volume.belongsTo(claims.getOrDefault(ClaimName.of(volume), none)))
            .sorted(Comparator.comparing(LocalVolume::claim))
            .map(volume ->
                new Volume(
                    volume,
                    new ClaimOptions(
                        claims.getOrDefault(ClaimName.of(volume), none),
                        classes.getOrDefault(volume.storageClass(), none)),
                    BackupState.of(volume, nodes.getOrDefault(volume.node(), none))))
            .toList();
    return new ClusterVolumes(bound, transfers, objects, claims, classes, nodes.keySet());
  }

  private static Map<String, JsonNode> byName(List<JsonNode> objects) {
    return objects.stream().collect(Collectors.toMap(Fields::name, object -> object));
  }

  public Optional<Volume> find(ClaimName claim) {
    return bound.stream().filter(volume -> volume.claim().equals(claim)).findFirst();
  }

  /** Throws {@link Failure.Usage} unless {@code claim} is bound to a volume of the add-on. */
  public Volume require(ClaimName claim) {
    return find(claim)
        .orElseThrow(() ->
            new Failure.Usage(
                VolumeError.VOLUME_NOT_FOUND,
                claim
                    + (claims.containsKey(claim)
                        ? " is not bound to a volume of the add-on local-storage"
                        : " does not exist"),
                Message.of("Run %s to see the volumes.", mainstay("volumes list"))));
  }

  public List<Volume> on(String node) {
    return bound.stream().filter(volume -> volume.node().equals(node)).toList();
  }

  /** The PersistentVolume of that name. */
  public Optional<JsonNode> object(String name) {
    return objects.stream().filter(object -> Fields.name(object).equals(name)).findFirst();
  }

  public Optional<Transfer> unfinished(ClaimName claim) {
    return transfers.stream()
        .filter(transfer -> !transfer.hasFinished() && transfer.claims().contains(claim))
        .findFirst();
  }

  /** The finished transfer whose record lists that directory as unused. */
  public Optional<Transfer> finishedWith(String node, String path) {
    return transfers.stream()
        .filter(one ->
            one.hasFinished() && one.source().equals(node) && one.oldDirectories().contains(path))
        .findFirst();
  }

  /** All volumes of the add-on, including those without a claim. */
  public List<LocalVolume> local() {
    return objects.stream().flatMap(object -> LocalVolume.of(object).stream()).toList();
  }

  /** The volume that waits for a claim of that name. */
  public Optional<LocalVolume> reserved(ClaimName claim) {
    return objects.stream()
        .map(LocalVolume::new)
        .filter(one -> one.claimUid().isEmpty() && ClaimName.of(one).equals(claim))
        .findFirst();
  }

  /** Whether {@code name} exists, belongs to the add-on, and is pending or has lost its volume. */
  public boolean lacksVolume(ClaimName name) {
    JsonNode claim = claim(name);
    return Fields.text(storageClass(Fields.text(claim, "/spec/storageClassName")), "/provisioner")
            .equals(LocalVolume.PROVISIONER)
        && object(Fields.text(claim, "/spec/volumeName")).isEmpty();
  }

  /**
   * The volume that a restore into {@code claim} replaces, or a new one without a place. Throws
   * {@link Failure.Usage} if the claim has a volume of another kind.
   */
  public JsonNode volumeFor(ClaimName claim, PersistentVolumes.Properties earlier) {
    if (claims.containsKey(claim) && !lacksVolume(claim)) {
      return require(claim).local().object();
    }
    return reserved(claim)
        .map(one -> LocalVolume.of(one.object()).orElseGet(() -> require(claim).local()).object())
        .orElseGet(() -> PersistentVolumes.forClaim(claim, this, earlier));
  }

  /** A missing node if it does not exist. */
  public JsonNode storageClass(String name) {
    return classes.getOrDefault(name, MissingNode.getInstance());
  }

  /** The directories of the add-on's volumes and of all transfers. */
  public List<String> paths() {
    return Stream.concat(
            local().stream().map(LocalVolume::path),
            transfers.stream()
                .flatMap(one ->
                    Stream.concat(one.oldDirectories().stream(), one.newDirectories().stream())))
        .toList();
  }

  /** Each {@code NODE:PATH} that any PersistentVolume or an unfinished transfer needs. */
  public Set<String> places() {
    Set<String> places = new HashSet<>();
    objects.stream()
        .map(LocalVolume::new)
        .forEach(one -> places.add(one.node() + ":" + one.path()));
    for (Transfer transfer : transfers.stream().filter(one -> !one.hasFinished()).toList()) {
      transfer.oldDirectories().forEach(path -> places.add(transfer.source() + ":" + path));
      transfer.newDirectories().forEach(path -> places.add(transfer.target() + ":" + path));
    }
    return places;
  }

  /**
   * The directories that must move away from {@code node}, by claim. That includes those of an
   * unfinished move.
   */
  public Map<String, String> movableFrom(String node) {
    return Stream.concat(
            on(node).stream().map(Volume::local),
            transfers.stream()
                .filter(one ->
                    one.kind() == Transfer.Kind.MOVE
                        && one.needs(node)
                        && one.source().equals(node))
                .flatMap(one -> one.items().stream())
                .map(Transfer.Item::old))
        .collect(
            Collectors.toMap(
                LocalVolume::claim, LocalVolume::path, (first, _) -> first, TreeMap::new));
  }

  /** A missing node if the claim does not exist. */
  public JsonNode claim(ClaimName name) {
    return claims.getOrDefault(name, MissingNode.getInstance());
  }

  /** The volume that is bound to the claim, or else the one that is reserved for it. */
  public Optional<LocalVolume> boundOrReserved(ClaimName claim) {
    return find(claim).map(Volume::local).or(() -> reserved(claim));
  }
}
