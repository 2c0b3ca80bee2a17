package dev.mainstay.server.runs;

import static dev.mainstay.server.http.Field.Type.FLAG;
import static dev.mainstay.server.http.Field.Type.LIST;
import static dev.mainstay.server.http.Field.Type.MAP;
import static dev.mainstay.server.http.Field.Type.TEXT;

import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.features.volumes.restore.RestoreRequest;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.DrillRequest;
import dev.mainstay.operations.apply.NodeOptions;
import dev.mainstay.operations.rebuild.RebuildRequest;
import dev.mainstay.server.http.Field;
import dev.mainstay.server.http.Input;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.storage.Words;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a run was asked to do. {@link #FIELDS} describes the components. It is a stored format. */
public record RunRequest(
    RunKind kind,
    List<String> replace,
    List<String> reboot,
    List<String> lost,
    boolean all,
    Optional<String> backup,
    Optional<String> fault,
    Optional<String> target,
    Optional<String> duration,
    Map<String, String> trust,
    Optional<String> claim,
    Optional<String> newClaim,
    Optional<VolumeHandling> volumes,
    Optional<String> copy,
    Optional<Instant> at,
    Optional<List<String>> acceptLoss) {

  private static final String DEFAULT_DURATION = "20s";

  static final RunRequest AUTOPILOT =
      new RunRequest(
          RunKind.AUTOPILOT,
          List.of(),
          List.of(),
          List.of(),
          false,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Map.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  /** The field for the options {@code --move-volumes} and {@code --abandon-volumes}. */
  static final Field VOLUMES =
      Field.optional(
          "volumes",
          TEXT,
          "For apply: what happens to the volumes of the nodes that are removed or replaced. One"
              + " of: default, move, abandon. For destroy: abandon takes no last backup.");

  /** The field that accepts host keys. */
  static final Field TRUST =
      Field.optional(
          "trust",
          MAP,
          "The fingerprints of new SSH host keys to trust, by node, as in unknownHostKeys.");

  /** The fields of a drill. */
  public static final List<Field> DRILL =
      List.of(
          Field.optional(
              "fault", TEXT, "For a drill: " + String.join(", ", DrillRequest.FAULTS) + "."),
          Field.optional(
              "target",
              TEXT,
              "For a drill: the node. For volume-move and volume-restore: the node that gets the"
                  + " data."),
          Field.optional(
              "duration", TEXT, "For a drill: how long the fault lasts. The default is 20s."));

  static final List<Field> FIELDS =
      Stream.concat(
              Stream.of(
                  Field.required(
                      "kind",
                      TEXT,
                      "One of: "
                          + Stream.of(RunKind.values())
                              .filter(RunKind::isRequestable)
                              .map(Words::of)
                              .collect(Collectors.joining(", "))
                          + "."),
                  Field.optional(
                      "replace",
                      LIST,
                      "For apply, restore and rebuild: the nodes that get a new machine."),
                  Field.optional("reboot", LIST, "For apply: the nodes to reboot."),
                  Field.optional(
                      "lost", LIST, "For recover and undo: the masters that are permanently lost."),
                  Field.optional(
                      "all", FLAG, "For renew-certificates: also renew those that are not due."),
                  Field.optional(
                      "backup",
                      TEXT,
                      "For restore: the reference of a listed backup. For volume-restore: the ID of"
                          + " a backup, or a time for the last backup until then. The default is"
                          + " the latest backup, or the directory of a deleted claim."),
                  Field.optional(
                      "claim",
                      TEXT,
                      "For the kinds that start with volume: NAMESPACE/NAME. Without it,"
                          + " volume-backup backs up all volumes."),
                  Field.optional(
                      "newClaim",
                      TEXT,
                      "For volume-restore: the claim that gets the data instead, as NAMESPACE/NAME."
                          + " It is created if it is missing. If it exists, its data is replaced,"
                          + " which the approval must accept."),
                  Field.optional(
                      "copy",
                      TEXT,
                      "For volume-restore and volume-discard: the ID of one unused copy, as in"
                          + " copyDetails. Without it, volume-discard deletes all copies of the"
                          + " claim, except those of an earlier claim with its name."),
                  Field.optional(
                      "at",
                      TEXT,
                      "For rebuild: use the last backups until this time, such as"
                          + " 2027-01-31T12:00:00Z. The default is the latest backups."),
                  Field.optional(
                      "acceptLoss",
                      LIST,
                      "For rebuild: the claims that may start empty if they have no usable backup,"
                          + " as NAMESPACE/NAME. The approval must also accept each loss."),
                  VOLUMES,
                  TRUST),
              DRILL.stream())
          .toList();

  /** Reads the fields that apply to {@code kind}. Throws if one of them is invalid. */
  public static RunRequest of(RunKind kind, Input input) {
    boolean isDrill = kind == RunKind.DRILL;
    boolean restoresVolume = kind == RunKind.VOLUME_RESTORE;
    boolean isRebuild = kind == RunKind.REBUILD;
    boolean hasTarget = isDrill || restoresVolume || kind == RunKind.VOLUME_MOVE;
    RunRequest request =
        new RunRequest(
            kind,
            nodes(input, "replace", kind == RunKind.APPLY || kind == RunKind.RESTORE || isRebuild),
            nodes(input, "reboot", kind == RunKind.APPLY),
            nodes(input, "lost", kind == RunKind.RECOVER || kind == RunKind.UNDO),
            kind == RunKind.RENEW_CERTIFICATES && input.flag("all"),
            kind == RunKind.RESTORE
                ? Optional.of(input.text("backup"))
                : input.optional("backup").filter(_ -> restoresVolume),
            isDrill ? Optional.of(input.text("fault")) : Optional.empty(),
            kind == RunKind.VOLUME_MOVE
                ? Optional.of(input.text("target"))
                : input.optional("target").filter(_ -> hasTarget),
            input.optional("duration").filter(_ -> isDrill),
            Map.of(),
            kind.isAboutVolumes() && !kind.isBackup()
                ? Optional.of(input.text("claim"))
                : optional(input, "claim", kind.isAboutVolumes()),
            optional(input, "newClaim", restoresVolume),
            Optional.empty(),
            optional(input, "copy", restoresVolume || kind == RunKind.VOLUME_DISCARD),
            optional(input, "at", isRebuild).map(RebuildRequest::time),
            Optional.of(names(input, "acceptLoss", isRebuild)).filter(claims -> !claims.isEmpty()));
    if (isDrill) {
      request.drill();
    } else {
      NodeOptions.parse("target", request.target.stream().toList());
    }
    request.claim.ifPresent(ClaimName::parse);
    request.mayStartEmpty().forEach(ClaimName::parse);
    // A blank ID must not turn the discard of one copy into that of all.
    if (input.has("copy") && !request.copy.orElse("").matches("[0-9a-f]{8}")) {
      throw Rejected.invalid(
          "copy is not the ID of a copy",
          "Use an ID with eight digits, as the page of the claim shows it.");
    }
    if (restoresVolume) {
      request.volumeRestore();
    }
    return request.trusting(input).handlingVolumes(input);
  }

  private static Optional<String> optional(Input input, String field, boolean applies) {
    Optional<String> value = input.optional(field);
    if (!applies && value.isPresent()) {
      throw doesNotApply(field);
    }
    return value;
  }

  private static Rejected doesNotApply(String field) {
    return Rejected.invalid(field + " does not apply to this kind of run", "Remove the field.");
  }

  /** A form can send several names in one text field. */
  private static List<String> names(Input input, String field, boolean applies) {
    List<String> names =
        input.list(field).stream()
            .flatMap(line -> Stream.of(line.split("[\\s,]+", -1)))
            .filter(name -> !name.isEmpty())
            .distinct()
            .toList();
    if (!applies && !names.isEmpty()) {
      throw doesNotApply(field);
    }
    return names;
  }

  private static List<String> nodes(Input input, String field, boolean applies) {
    List<String> names = names(input, field, applies);
    NodeOptions.parse(field, names);
    return names;
  }

  /** This request, which also trusts the host keys in {@code input}. */
  RunRequest trusting(Input input) {
    Map<String, String> keys = new TreeMap<>(trust);
    input
        .map("trust")
        .forEach((node, fingerprint) -> {
          if (!NodeName.isValid(node)
              || !fingerprint.matches("[\\w@.-]{1,64} SHA256:[A-Za-z0-9+/]{43}")) {
            throw Rejected.invalid(
                "trust has an invalid node name or fingerprint",
                "Use a fingerprint such as \"ssh-ed25519 SHA256:...\".");
          }
          keys.put(node, fingerprint);
        });
    if (kind.isBackup() && !keys.isEmpty()) {
      throw Rejected.invalid(
          "a backup is not reviewed, so it cannot trust new host keys",
          "Trust the keys in an apply.");
    }
    return with(replace, reboot, keys, volumes);
  }

  /** This request with the field {@link #VOLUMES}, if {@code input} has it. */
  RunRequest handlingVolumes(Input input) {
    if (optional(input, "volumes", kind == RunKind.APPLY || kind == RunKind.DESTROY).isEmpty()) {
      return this;
    }
    Optional<VolumeHandling> handling =
        Optional.of(input.choice("volumes", VolumeHandling.class))
            .filter(choice -> choice != VolumeHandling.DEFAULT);
    return with(replace, reboot, trust, handling);
  }

  RunRequest replacing(String node) {
    NodeOptions.parse("name", List.of(node));
    return withNodes(List.of(node), reboot);
  }

  RunRequest withNodes(List<String> replaced, List<String> rebooted) {
    return with(replaced, rebooted, trust, volumes);
  }

  private RunRequest with(
      List<String> replaced,
      List<String> rebooted,
      Map<String, String> keys,
      Optional<VolumeHandling> handling) {
    return new RunRequest(
        kind,
        replaced,
        rebooted,
        lost,
        all,
        backup,
        fault,
        target,
        duration,
        keys,
        claim,
        newClaim,
        handling,
        copy,
        at,
        acceptLoss);
  }

  /**
   * Whether another instance may continue the run unasked. Repeating the others would disrupt the
   * cluster again.
   */
  boolean resumesAutomatically() {
    return kind.role() == Role.OPERATOR
        && kind != RunKind.DRILL
        && kind != RunKind.VOLUME_MOVE
        && replace.isEmpty()
        && reboot.isEmpty();
  }

  /**
   * Whether a server that is stopping lets the run finish, because no instance would resume it. A
   * drill reverts its fault instead.
   */
  boolean delaysShutdown() {
    return !resumesAutomatically() && kind != RunKind.DRILL;
  }

  DrillRequest drill() {
    return DrillRequest.parse(fault.orElse(""), target, duration.orElse(DEFAULT_DURATION));
  }

  ClaimName claimName() {
    return ClaimName.parse(claim.orElseThrow());
  }

  /** The claim whose volume the run changes or backs up, if it names one. */
  public Optional<String> changedClaim() {
    return newClaim.or(() -> claim);
  }

  RestoreRequest volumeRestore() {
    return new RestoreRequest(
        List.of(claimName()),
        backup.orElse(""),
        target.orElse(""),
        newClaim.map(ClaimName::parse),
        copy.orElse(""));
  }

  /** The claims to which a rebuild may give an empty volume. */
  List<String> mayStartEmpty() {
    return acceptLoss.orElse(List.of());
  }

  /** The options as a short phrase; empty if there are none. */
  public String options() {
    return Stream.of(
            replace.stream().map("replace "::concat),
            reboot.stream().map("reboot "::concat),
            lost.stream().map("without "::concat),
            Stream.of("all").filter(_ -> all),
            volumes.stream().map(handling -> Words.of(handling) + " volumes"),
            at.stream().map(time -> "backups until " + time),
            mayStartEmpty().stream().map(name -> name + " may start empty"),
            claim.stream(),
            backup.stream(),
            copy.stream().map("copy "::concat),
            newClaim.stream().map("as "::concat),
            fault.stream(),
            target.stream().map(node -> kind.isAboutVolumes() ? "to " + node : node),
            fault.stream().map(_ -> "for " + duration.orElse(DEFAULT_DURATION)))
        .flatMap(words -> words)
        .collect(Collectors.joining(", "));
  }
}
