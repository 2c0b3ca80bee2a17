/**
 * Decides whether and when a missing node is replaced. Autopilot acts on the result, and the status
 * shows it.
 */
@NullMarked
package dev.mainstay.features.autopilot.replacement;

import org.jspecify.annotations.NullMarked;
