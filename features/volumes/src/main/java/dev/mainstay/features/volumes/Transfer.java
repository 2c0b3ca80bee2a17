package dev.mainstay.features.volumes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Worded;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives claims other directories, usually on another node. A ConfigMap stores it from before the
 * first change until the unused directories are deleted. While a PersistentVolume is absent, only
 * this record knows where its data is. It is a stored format.
 *
 * @param started in seconds since the epoch
 * @param source the Node of the old directories; empty if the claims had no volumes
 * @param target the Node of the new directories; empty until one is chosen
 * @param awaitsPod whether a pod was ready before it was stopped
 */
public record Transfer(
    String id,
    long started,
    Kind kind,
    Stage stage,
    String source,
    String target,
    boolean awaitsPod,
    List<Item> items) {
  private static final String LABEL = "mainstay.dev/volume-transfer";
  private static final String NAMESPACE = "kube-system";

  /** Lists all records. */
  public static final ApiRequest LIST =
      ApiRequest.get(ApiKind.CONFIG_MAP.path(NAMESPACE)).with("labelSelector", LABEL);

  /** Where the data in the new directories comes from. */
  public enum Kind implements Worded {
    MOVE,
    RESTORE,
    /** The claims return to the directories of an earlier transfer. */
    UNDO,
    /** A restore after the loss of the source. */
    RECOVERY,
    /** The source is lost, and the claims are deleted. */
    DISCARD,
    /** The volumes are recreated for the directories that already have the newest data. */
    FOLLOW;

    /** Whether an apply resumes it. */
    public boolean isAutomatic() {
      return followsLoss() || this == FOLLOW;
    }

    public boolean followsLoss() {
      return this == RECOVERY || this == DISCARD;
    }
  }

  /** How far it is. */
  public enum Stage {
    /** The claims have their old volumes. */
    COPYING,
    /** Volumes may be absent. Once a new volume exists, all new directories are complete. */
    SWITCHING,
    /** The claims have their new volumes, but no pod has started yet. */
    BOUND,
    /** It is finished, and the old directories stay until the user discards them. */
    KEPT,
    /** It was canceled. The old directories may be incomplete, but they may be the only copy. */
    INCOMPLETE,
    /** It is finished, and the old directories are not usable. Only their deletion is left. */
    LEFTOVER
  }

  /**
   * One claim.
   *
   * @param volume its old PersistentVolume, or one without a path if it had none
   * @param identity of the old directory, in a move
   * @param directory the new one
   */
  public record Item(JsonNode volume, String identity, String directory, Optional<Origin> origin) {
    /** Gives the claim of {@code volume} a directory that exists. */
    public static Item of(JsonNode volume, String directory) {
      return new Item(volume, "", directory, Optional.empty());
    }

    public Item with(JsonNode other) {
      return new Item(other, identity, directory, origin);
    }

    public boolean createsClaim() {
      return origin.filter(Origin::createsClaim).isPresent();
    }

    public LocalVolume old() {
      return new LocalVolume(volume);
    }

    public ClaimName claim() {
      return ClaimName.of(old());
    }
  }

  /**
   * The backup that fills a new directory.
   *
   * @param claim the claim whose backup it is
   * @param path what the snapshot contains
   * @param createsClaim whether the restore also creates the claim of its item
   */
  public record Origin(String claim, Backup backup, String path, boolean createsClaim) {}

  public Transfer {
    items = List.copyOf(items);
  }

  /** A new transfer. Its new directories are in {@code parent}. */
  public static Transfer of(
      Kind kind, String target, String parent, List<Item> items, Instant now) {
    String id = newId();
    List<Item> placed =
        items.stream()
            .map(item ->
                new Item(
                    item.volume(),
                    item.identity(),
                    parent + "/" + directoryName(item.old()) + "." + id,
                    item.origin()))
            .toList();
    return begin(id, kind, target, placed, now);
  }

  /** A new transfer whose items name directories that exist on {@code target}. */
  public static Transfer toExisting(Kind kind, String target, List<Item> items, Instant now) {
    return begin(newId(), kind, target, items, now);
  }

  private static Transfer begin(
      String id, Kind kind, String target, List<Item> items, Instant now) {
    return new Transfer(
        id,
        now.getEpochSecond(),
        kind,
        Stage.COPYING,
        items.getFirst().old().node(),
        target,
        false,
        items.stream()
            .map(item -> item.with(PersistentVolumes.withoutState(item.volume())))
            .toList());
  }

  private static String newId() {
    return UUID.randomUUID().toString().substring(0, 8);
  }

  /** The short ID by which users name a directory. */
  public static String copyId(String node, String path) {
    return HostFile.sha256(node + ":" + path).substring(0, 8);
  }

  private static String directoryName(LocalVolume volume) {
    String name = volume.name() + "_" + volume.namespace() + "_" + volume.claimName();
    return name.substring(0, Math.min(name.length(), 200));
  }

  /** Reads the result of {@link #LIST}, oldest first. An unreadable record fails the query. */
  public static List<Transfer> parse(List<JsonNode> configMaps) {
    try {
      return configMaps.stream()
          .map(map ->
              JsonMapper.shared().readValue(Fields.text(map, "/data/transfer"), Transfer.class))
          .sorted(Comparator.comparingLong(Transfer::started))
          .toList();
    } catch (JacksonException unreadable) {
      throw Queries.failed(
          "the moves of volumes",
          "a ConfigMap with the label "
              + LABEL
              + " is damaged, or a newer version of Mainstay has written it");
    }
  }

  /** Creates or replaces the record. */
  public ApiRequest save() {
    ObjectNode map =
        JsonMapper.shared().createObjectNode().put("apiVersion", "v1").put("kind", "ConfigMap");
    map.putObject("metadata").put("name", name()).putObject("labels").put(LABEL, "true");
    map.putObject("data").put("transfer", JsonMapper.shared().writeValueAsString(this));
    return ApiRequest.patch(path(), "apply-patch+yaml", map)
        .with("fieldManager", "mainstay")
        .with("force", "true");
  }

  public ApiRequest delete() {
    return ApiRequest.delete(path());
  }

  private String name() {
    return "mainstay-volume-" + id;
  }

  private String path() {
    return ApiKind.CONFIG_MAP.path(NAMESPACE, name());
  }

  public Transfer at(Stage other) {
    return new Transfer(id, started, kind, other, source, target, awaitsPod, items);
  }

  public Transfer to(String node) {
    return new Transfer(id, started, kind, stage, source, node, awaitsPod, items);
  }

  public Transfer awaitingPod(boolean awaits) {
    return new Transfer(id, started, kind, stage, source, target, awaits, items);
  }

  public Transfer with(List<Item> others) {
    return new Transfer(id, started, kind, stage, source, target, awaitsPod, others);
  }

  public Transfer only(Predicate<Item> isWanted) {
    return with(items.stream().filter(isWanted).toList());
  }

  /** The same record for the way back, from the new directories to the old ones. */
  public Transfer reversed() {
    return new Transfer(
        id,
        started,
        Kind.UNDO,
        Stage.COPYING,
        target,
        source,
        false,
        items.stream().map(item -> Item.of(next(item), item.old().path())).toList());
  }

  /** Whether the new directories had their data before this transfer. */
  public boolean usesCopies() {
    return kind != Kind.MOVE && items.stream().allMatch(item -> item.origin().isEmpty());
  }

  /** The new PersistentVolumes. */
  public List<LocalVolume> newVolumes() {
    return items.stream().map(item -> new LocalVolume(next(item))).toList();
  }

  /** The new PersistentVolume of {@code item}. */
  public JsonNode next(Item item) {
    return PersistentVolumes.at(item.volume(), target, item.directory());
  }

  public List<ClaimName> claims() {
    return items.stream().map(Item::claim).toList();
  }

  public List<String> oldDirectories() {
    return items.stream().map(item -> item.old().path()).filter(path -> !path.isEmpty()).toList();
  }

  /** The old directories that the claims no longer use afterwards. */
  public List<String> replacedDirectories() {
    return oldDirectories().stream()
        .filter(path -> !source.equals(target) || !newDirectories().contains(path))
        .toList();
  }

  public List<String> newDirectories() {
    return items.stream().map(Item::directory).toList();
  }

  /** Whether the claims no longer depend on this transfer. */
  public boolean hasFinished() {
    return stage.compareTo(Stage.KEPT) >= 0;
  }

  /** Whether it is a move that has only its old directories left to delete. */
  public boolean isLeftByMove() {
    return kind == Kind.MOVE && stage == Stage.LEFTOVER;
  }

  /** Whether it is unfinished, and needs {@code node}. */
  public boolean needs(String node) {
    return !hasFinished() && (source.equals(node) || target.equals(node));
  }

  /** A noun phrase, such as {@code the unfinished move of shop/data}. */
  public String describe() {
    return (hasFinished()
            ? (stage == Stage.KEPT ? "the kept" : "an unused") + " copy of "
            : "the unfinished " + noun() + " of ")
        + ClaimName.join(claims());
  }

  /** What {@code item} has on a node. A copy has the ID that {@code volumes list} shows. */
  public String describe(Item item) {
    return hasFinished()
        ? "the %s copy %s of %s"
            .formatted(
                stage == Stage.KEPT ? "kept" : "unused",
                copyId(source, item.old().path()),
                item.claim())
        : describe();
  }

  /**
   * The problem of an unfinished transfer. It is an error if it leaves a claim without a volume.
   */
  public Problem unfinished(ClusterSpec spec, Predicate<ClaimName> lacksVolume) {
    String claim = claims().getFirst().toString();
    String resume =
        switch (kind) {
          case MOVE -> "volumes move " + claim + " --to " + VolumeContext.shortName(spec, target);
          case RESTORE -> restoreCommand(spec);
          case UNDO -> "volumes undo " + claim;
          case RECOVERY, DISCARD, FOLLOW -> "apply";
        };
    Problem problem =
        Problem.error(
            VolumeError.VOLUME_TRANSFER_UNFINISHED,
            ClaimName.join(claims()),
            "its "
                + noun()
                + " is unfinished"
                + (stage == Stage.SWITCHING ? ", so its pods may be unable to start" : ""),
            kind == Kind.UNDO || kind == Kind.FOLLOW
                ? Message.of(
                    "Unless that run is still active, run %s to finish it.", mainstay(resume))
                : Message.of(
                    "Unless that run is still active, run %s to finish it, or %s to go back.",
                    mainstay(resume), mainstay("volumes undo " + claim)));
    boolean blocksPods = stage == Stage.SWITCHING && claims().stream().anyMatch(lacksVolume);
    return blocksPods ? problem : problem.asWarning();
  }

  private String noun() {
    return kind == Kind.FOLLOW ? "repair" : kind.word();
  }

  private String restoreCommand(ClusterSpec spec) {
    Item item = items.getFirst();
    if (item.origin().isEmpty()) {
      return "volumes restore " + item.claim() + " --copy " + copyId(target, item.directory());
    }
    Origin origin = item.origin().get();
    return "volumes restore %s --backup %s --to %s"
            .formatted(
                origin.claim(), origin.backup().shortId(), VolumeContext.shortName(spec, target))
        + (origin.claim().equals(item.claim().toString()) ? "" : " --as " + item.claim());
  }

  /** Refuses another change of its claims or its nodes. */
  public Failure refusal(ClusterSpec spec) {
    Problem problem = unfinished(spec, _ -> false);
    return new Failure.Refused(problem.code(), problem.where(), problem.what(), problem.remedy());
  }
}
