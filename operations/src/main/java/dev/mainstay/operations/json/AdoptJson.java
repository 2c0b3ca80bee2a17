package dev.mainstay.operations.json;

import dev.mainstay.features.adoption.AdoptionReport;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.operations.AdoptOperation;
import java.nio.file.Path;
import java.util.List;

/** The output of {@code adopt}. */
public record AdoptJson(
    String file,
    String cluster,
    int masters,
    int workers,
    List<String> files,
    List<String> changes,
    List<String> restarts,
    List<ProblemJson> problems) {
  public static AdoptJson of(Path file, AdoptOperation.Described described) {
    ClusterSpec spec = described.spec();
    AdoptionReport report = described.report();
    return new AdoptJson(
        file.toString(),
        spec.name().value(),
        spec.masters().size(),
        spec.workers().size(),
        described.files(),
        report.changes(),
        report.restarts(),
        ProblemJson.of(report.warnings()));
  }
}
