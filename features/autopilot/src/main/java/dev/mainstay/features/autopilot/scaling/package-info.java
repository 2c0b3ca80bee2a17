/**
 * Decides when the groups whose count is a range get or lose a node. It changes no server: the
 * ordinary plans do that.
 */
@NullMarked
package dev.mainstay.features.autopilot.scaling;

import org.jspecify.annotations.NullMarked;
