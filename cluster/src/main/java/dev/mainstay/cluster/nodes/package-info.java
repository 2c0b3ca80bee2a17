/** Joins, removes, moves and resets nodes. It does not know how hosts are prepared. */
@NullMarked
package dev.mainstay.cluster.nodes;

import org.jspecify.annotations.NullMarked;
