/**
 * Finds out why components are down, and which problems are only consequences of others. It
 * explains what the checks have found.
 */
@NullMarked
package dev.mainstay.cluster.causes;

import org.jspecify.annotations.NullMarked;
