/** Removes nodes from the cluster and resets their hosts. */
@NullMarked
package dev.mainstay.cluster.nodes.remove;

import org.jspecify.annotations.NullMarked;
