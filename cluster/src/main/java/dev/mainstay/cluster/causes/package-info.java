/** Finds out why components are down, and which problems are only consequences of others. */
@NullMarked
package dev.mainstay.cluster.causes;

import org.jspecify.annotations.NullMarked;
