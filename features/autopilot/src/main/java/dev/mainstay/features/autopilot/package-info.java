/** Autopilot's part in ordinary plans and in the status. */
@NullMarked
package dev.mainstay.features.autopilot;

import org.jspecify.annotations.NullMarked;
