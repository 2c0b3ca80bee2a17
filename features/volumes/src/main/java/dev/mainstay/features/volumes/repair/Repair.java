package dev.mainstay.features.volumes.repair;

import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.model.Problem;
import java.util.List;

/**
 * A step of an apply, and what the status says until it has run.
 *
 * @param isUrgent whether a pod could otherwise start without its data while the plan runs
 */
public record Repair(List<Problem> problems, VolumePlan.Part part, boolean isUrgent) {}
