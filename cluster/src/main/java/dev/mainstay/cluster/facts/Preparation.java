package dev.mainstay.cluster.facts;

import java.util.List;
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
  static Preparation parse(HostReport report) {
    return new Preparation(
        Set.copyOf(report.all("prepared-file")),
        String.join("", report.all("prepared-script")),
        report.all("changed-sysctl"),
        report.all("unloaded-module"),
        report.has("preparation-unfinished"));
  }

  /** Whether the host has nothing that a reset must undo. */
  public boolean isEmpty() {
    return files.isEmpty() && script.isEmpty() && !isUnfinished;
  }
}
