package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.volumes.VolumeHandling;
import dev.mainstay.engine.Phase;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.SuggestedCommand;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What an apply does in addition to making the cluster match its cluster file.
 *
 * @param options nodes to replace or reboot, and the drain timeout
 * @param removable the names of the nodes and add-ons that may be removed even if no person reviews
 *     the plan
 * @param only the phases, or groups of phases, to run; empty for all
 */
public record ApplyRequest(PlanChanges.Wishes options, Set<NodeName> removable, List<String> only) {
  /** Applies the cluster file and removes no node without review. */
  public static final ApplyRequest PLAIN =
      new ApplyRequest(PlanChanges.Wishes.NONE, Set.of(), List.of());

  // keys in the journal, which is a stored format
  private static final String REPLACED = "replaced";
  private static final String REBOOTED = "rebooted";
  private static final String REBOOT_REQUIRED = "rebootRequired";
  private static final String OS_UPDATED = "osUpdated";
  private static final String UPDATES_EVERY_OS = "updatesEveryOs";
  private static final String REMOVABLE = "removable";
  private static final String DRAIN_TIMEOUT = "drainTimeout";
  private static final String VOLUMES = "volumes";
  private static final String ACCEPTED_LOSSES = "acceptedLosses";
  private static final String ONLY = "only";

  /**
   * Validates the request.
   *
   * @throws Failure.Usage if {@code only} names an unknown phase
   */
  public ApplyRequest {
    removable = Set.copyOf(removable);
    only = List.copyOf(only);
    for (String phase : only) {
      if (PlanChanges.PHASES.stream().noneMatch(path -> Phase.isIn(path, phase))) {
        throw new Failure.Usage(
            GeneralError.USAGE,
            "--only: there is no phase \"" + phase + "\"",
            "The phases are: "
                + String.join(", ", new TreeSet<>(PlanChanges.PHASES))
                + ". To select a group of phases, use only the part before the slash.");
      }
    }
  }

  static ApplyRequest of(ApplyChanges.Request request) {
    return new ApplyRequest(request.wishes(), request.removable(), request.only());
  }

  /** The request of a recorded run; empty if that run was not an apply. */
  static Optional<ApplyRequest> fromJournal(Map<String, String> facts) {
    return Optional.ofNullable(facts.get(DRAIN_TIMEOUT))
        .map(timeout ->
            new ApplyRequest(
                new PlanChanges.Wishes(
                        names(facts, REPLACED), Duration.parse(timeout), names(facts, REBOOTED))
                    .rebooting(Boolean.parseBoolean(facts.get(REBOOT_REQUIRED)))
                    .updatingOs(names(facts, OS_UPDATED))
                    .acceptingLosses(words(facts, ACCEPTED_LOSSES))
                    .updatingEveryOs(Boolean.parseBoolean(facts.get(UPDATES_EVERY_OS)))
                    .handlingVolumes(
                        VolumeHandling.valueOf(
                            facts.getOrDefault(VOLUMES, VolumeHandling.DEFAULT.name()))),
                names(facts, REMOVABLE),
                words(facts, ONLY)));
  }

  Map<String, String> toJournal() {
    return Map.of(
        REPLACED,
        joined(options.replaced()),
        REBOOTED,
        joined(options.rebooted()),
        REBOOT_REQUIRED,
        String.valueOf(options.rebootsRequired()),
        OS_UPDATED,
        joined(options.osUpdated()),
        UPDATES_EVERY_OS,
        String.valueOf(options.updatesEveryOs()),
        REMOVABLE,
        joined(removable),
        DRAIN_TIMEOUT,
        options.drainTimeout().toString(),
        VOLUMES,
        options.volumes().name(),
        ACCEPTED_LOSSES,
        String.join(" ", new TreeSet<>(options.acceptedLosses())),
        ONLY,
        String.join(" ", only));
  }

  /** The command that makes this request. */
  SuggestedCommand command() {
    return mainstay(new ApplyChanges.Request(options, removable, false, only).arguments());
  }

  /** The same with {@code nodes} in {@code --replace} instead of {@code --remove}. */
  ApplyRequest alsoReplacing(Set<NodeName> nodes) {
    Set<NodeName> replaced = new HashSet<>(options.replaced());
    replaced.addAll(nodes);
    Set<NodeName> removed = new HashSet<>(removable);
    removed.removeAll(nodes);
    return new ApplyRequest(options.remaining(replaced, options.rebooted()), removed, only);
  }

  /** What is left of this request once its nodes have been replaced and removed. */
  ApplyRequest afterReplacements() {
    return new ApplyRequest(options.remaining(Set.of(), options.rebooted()), Set.of(), only);
  }

  private static Set<NodeName> names(Map<String, String> facts, String key) {
    return NodeOptions.parse(key, words(facts, key));
  }

  private static List<String> words(Map<String, String> facts, String key) {
    String words = facts.getOrDefault(key, "");
    return words.isEmpty() ? List.of() : List.of(words.split(" ", -1));
  }

  private static String joined(Set<NodeName> names) {
    return names.stream().sorted().map(NodeName::value).collect(Collectors.joining(" "));
  }
}
