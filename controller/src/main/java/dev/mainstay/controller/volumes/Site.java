package dev.mainstay.controller.volumes;

import dev.mainstay.controller.volumes.copy.CopySpace;
import dev.mainstay.controller.volumes.copy.Flushes;
import dev.mainstay.controller.volumes.restic.Repositories;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * What the backups on one node share.
 *
 * @param cluster the value of {@link Snapshot#CLUSTER}
 * @param script the command for the steps of {@link AgentSettings#SCRIPT}
 * @param dumpErrors has the error output of the last dump of each claim, as {@code NAMESPACE/CLAIM}
 * @param pods lists the pods of this node at that moment
 * @param isCurrent whether a volume still has its directory, as opposed to a moved or restored one
 * @param readBackBytes how much of a claim's older data each backup reads back at least
 */
record Site(
    String cluster,
    Retention retention,
    Repositories repositories,
    CopySpace space,
    Flushes flushes,
    List<String> script,
    Path dumpErrors,
    Supplier<List<JsonNode>> pods,
    Predicate<LocalVolume> isCurrent,
    long readBackBytes) {}
