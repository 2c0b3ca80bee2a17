package dev.mainstay.operations.apply;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.model.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Converts between the options of an apply and the first line of a journal, which is a stored
 * format.
 */
public final class RequestJournal {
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

  private RequestJournal() {}

  /** The options of a recorded run; empty if that run was not an apply. */
  public static Optional<RunOptions> read(Map<String, String> facts) {
    return Optional.ofNullable(facts.get(DRAIN_TIMEOUT))
        .map(timeout ->
            RunOptions.NONE
                .replacing(names(facts, REPLACED))
                .rebooting(names(facts, REBOOTED))
                .rebootingIfRequired(Boolean.parseBoolean(facts.get(REBOOT_REQUIRED)))
                .updatingOs(names(facts, OS_UPDATED))
                .updatingEveryOs(Boolean.parseBoolean(facts.get(UPDATES_EVERY_OS)))
                .removing(names(facts, REMOVABLE))
                .drainingFor(Duration.parse(timeout))
                .handlingVolumes(
                    VolumeHandling.valueOf(
                        facts.getOrDefault(VOLUMES, VolumeHandling.DEFAULT.name())))
                .acceptingLosses(words(facts, ACCEPTED_LOSSES))
                .onlyPhases(words(facts, ONLY)));
  }

  public static Map<String, String> write(RunOptions options) {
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
        joined(options.removable()),
        DRAIN_TIMEOUT,
        options.drainTimeout().toString(),
        VOLUMES,
        options.volumes().name(),
        ACCEPTED_LOSSES,
        String.join(" ", new TreeSet<>(options.acceptedLosses())),
        ONLY,
        String.join(" ", options.only()));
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
