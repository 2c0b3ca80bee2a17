/** Autopilot for front ends: its rounds, its runs, and the pause. */
@NullMarked
package dev.mainstay.operations.autopilot;

import org.jspecify.annotations.NullMarked;
