/**
 * Simulates a cluster of thousands of hosts with responses that were recorded on a small
 * playground, for ScaleE2E and bench/scale. It changes nothing on the playground.
 */
@NullMarked
package dev.mainstay.e2e.scale;

import org.jspecify.annotations.NullMarked;
