package dev.mainstay.features.volumes.removal;

import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.repair.Repair;
import java.util.List;

/**
 * The steps of an apply that concern volumes.
 *
 * @param releases the steps for dead nodes that precede their removal
 * @param recoveries the steps that follow the joins
 */
record VolumeSteps(
    List<VolumePlan.Part> moves,
    List<VolumePlan.Part> releases,
    List<VolumePlan.Part> recoveries,
    List<Repair> repairs) {}
