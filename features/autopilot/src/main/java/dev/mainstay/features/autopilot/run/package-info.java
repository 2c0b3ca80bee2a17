/** Observes a cluster for autopilot, and adds autopilot's checks to its plans. */
@NullMarked
package dev.mainstay.features.autopilot.run;

import org.jspecify.annotations.NullMarked;
