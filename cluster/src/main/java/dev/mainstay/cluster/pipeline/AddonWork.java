package dev.mainstay.cluster.pipeline;

import java.util.List;

/**
 * What the core must know about the steps for add-ons.
 *
 * @param contents the digests of the charts and values that the steps use
 * @param needsHelm whether a step needs Helm although the cluster file may list no add-on
 * @param isComplete false if the plan leaves releases that may differ from the cluster file
 */
public record AddonWork(List<String> contents, boolean needsHelm, boolean isComplete) {
  public static final String PHASES = "addons";
  public static final String REMOVE = PHASES + "/remove";
  public static final String INSTALL = PHASES + "/install";

  public static AddonWork of(PlanInput input) {
    return input.find(AddonWork.class).orElse(new AddonWork(List.of(), false, false));
  }
}
