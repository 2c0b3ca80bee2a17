/** Finds the data that only one node has. It changes nothing. */
@NullMarked
package dev.mainstay.cluster.nodes.data;

import org.jspecify.annotations.NullMarked;
