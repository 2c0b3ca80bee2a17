package dev.mainstay.operations;

import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.engine.Phase;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import java.util.TreeSet;

/** The options of an apply, after they have been checked. */
public record ApplyRequest(RunOptions options) {
  /** Applies the cluster file, and removes no node without review. */
  public static final ApplyRequest PLAIN = new ApplyRequest(RunOptions.NONE);

  /** Throws {@link Failure.Usage} if the options select an unknown phase. */
  public ApplyRequest {
    for (String phase : options.only()) {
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
}
