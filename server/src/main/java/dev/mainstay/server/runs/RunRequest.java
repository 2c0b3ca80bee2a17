package dev.mainstay.server.runs;

import static dev.mainstay.server.http.Field.Type.FLAG;
import static dev.mainstay.server.http.Field.Type.LIST;
import static dev.mainstay.server.http.Field.Type.MAP;
import static dev.mainstay.server.http.Field.Type.TEXT;

import dev.mainstay.model.NodeName;
import dev.mainstay.operations.DrillRequest;
import dev.mainstay.operations.NodeOptions;
import dev.mainstay.server.http.Field;
import dev.mainstay.server.http.Input;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.storage.Words;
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
    Map<String, String> trust) {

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
          Map.of());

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
          Field.optional("target", TEXT, "For a drill: the node."),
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
                      "replace", LIST, "For apply and restore: the nodes that get a new machine."),
                  Field.optional("reboot", LIST, "For apply: the nodes to reboot."),
                  Field.optional(
                      "lost", LIST, "For recover and undo: the masters that are permanently lost."),
                  Field.optional(
                      "all", FLAG, "For renew-certificates: also renew those that are not due."),
                  Field.optional("backup", TEXT, "For restore: the reference of a listed backup."),
                  TRUST),
              DRILL.stream())
          .toList();

  /** Reads the fields that apply to {@code kind}. Throws if one of them is invalid. */
  public static RunRequest of(RunKind kind, Input input) {
    boolean isDrill = kind == RunKind.DRILL;
    RunRequest request =
        new RunRequest(
            kind,
            nodes(input, "replace", kind == RunKind.APPLY || kind == RunKind.RESTORE),
            nodes(input, "reboot", kind == RunKind.APPLY),
            nodes(input, "lost", kind == RunKind.RECOVER || kind == RunKind.UNDO),
            kind == RunKind.RENEW_CERTIFICATES && input.flag("all"),
            kind == RunKind.RESTORE ? Optional.of(input.text("backup")) : Optional.empty(),
            isDrill ? Optional.of(input.text("fault")) : Optional.empty(),
            input.optional("target").filter(_ -> isDrill),
            input.optional("duration").filter(_ -> isDrill),
            Map.of());
    if (isDrill) {
      request.drill();
    }
    return request.trusting(input);
  }

  private static List<String> nodes(Input input, String field, boolean applies) {
    List<String> names = input.list(field);
    if (!applies && !names.isEmpty()) {
      throw Rejected.invalid(field + " does not apply to this kind of run", "Remove the field.");
    }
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
    if (kind == RunKind.BACKUP && !keys.isEmpty()) {
      throw Rejected.invalid(
          "a backup is not reviewed, so it cannot trust new host keys",
          "Trust the keys in an apply.");
    }
    return new RunRequest(kind, replace, reboot, lost, all, backup, fault, target, duration, keys);
  }

  RunRequest replacing(String node) {
    NodeOptions.parse("name", List.of(node));
    return withNodes(List.of(node), reboot);
  }

  RunRequest withNodes(List<String> replaced, List<String> rebooted) {
    return new RunRequest(
        kind, replaced, rebooted, lost, all, backup, fault, target, duration, trust);
  }

  /**
   * Whether another instance may continue the run unasked. Repeating the others would disrupt the
   * cluster again.
   */
  boolean resumesAutomatically() {
    return kind.role() == Role.OPERATOR
        && kind != RunKind.DRILL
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

  /** The options as a short phrase; empty if there are none. */
  public String options() {
    return Stream.of(
            replace.stream().map("replace "::concat),
            reboot.stream().map("reboot "::concat),
            lost.stream().map("without "::concat),
            Stream.of("all").filter(_ -> all),
            backup.stream(),
            fault.stream(),
            target.stream(),
            fault.stream().map(_ -> "for " + duration.orElse(DEFAULT_DURATION)))
        .flatMap(words -> words)
        .collect(Collectors.joining(", "));
  }
}
