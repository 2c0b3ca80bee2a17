/** Drains a node, and predicts what would block that. It does not know why a node is drained. */
@NullMarked
package dev.mainstay.cluster.nodes.drain;

import org.jspecify.annotations.NullMarked;
