/**
 * The parts that all plans share: actions, reasons, control plane health checks and common steps.
 * It does not depend on any single feature.
 */
@NullMarked
package dev.mainstay.cluster.plan;

import org.jspecify.annotations.NullMarked;
