/** The labels, annotations and taints of nodes. */
@NullMarked
package dev.mainstay.cluster.nodes.labels;

import org.jspecify.annotations.NullMarked;
