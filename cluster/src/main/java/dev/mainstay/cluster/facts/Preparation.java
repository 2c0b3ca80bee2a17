package dev.mainstay.cluster.facts;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a host has recorded about the {@code host} key, and how its kernel differs from that record.
 *
 * @param files the paths that Mainstay wrote
 * @param script the SHA-256 of the last script that succeeded; empty if none has
 * @param changedSysctls {@code NAME = VALUE} for each parameter that was changed after Mainstay set
 *     it
 * @param isUnfinished whether the last preparation failed or was interrupted
 */
public record Preparation(
    Set<String> files,
    String script,
    List<String> changedSysctls,
    List<String> unloadedModules,
    boolean isUnfinished) {
  public Preparation {
    files = Set.copyOf(files);
    changedSysctls = List.copyOf(changedSysctls);
    unloadedModules = List.copyOf(unloadedModules);
  }

  /** Reads the output of {@code observe.sh}, which is given by key. */
  static Preparation parse(Map<String, List<String>> lines) {
    return new Preparation(
        Set.copyOf(lines.getOrDefault("prepared-file", List.of())),
        String.join("", lines.getOrDefault("prepared-script", List.of())),
        lines.getOrDefault("changed-sysctl", List.of()),
        lines.getOrDefault("unloaded-module", List.of()),
        lines.containsKey("preparation-unfinished"));
  }

  /** Whether the host has nothing that a reset must undo. */
  public boolean isEmpty() {
    return files.isEmpty() && script.isEmpty() && !isUnfinished;
  }
}
