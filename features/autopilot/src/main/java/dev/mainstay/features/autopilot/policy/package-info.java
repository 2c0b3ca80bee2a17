/**
 * Decides what autopilot does, and which steps its plans may contain. It reaches no host itself.
 */
@NullMarked
package dev.mainstay.features.autopilot.policy;

import org.jspecify.annotations.NullMarked;
