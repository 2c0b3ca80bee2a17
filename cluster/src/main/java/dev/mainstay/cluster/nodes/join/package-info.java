/** Initializes the first master and joins the other nodes. Their hosts are already prepared. */
@NullMarked
package dev.mainstay.cluster.nodes.join;

import org.jspecify.annotations.NullMarked;
