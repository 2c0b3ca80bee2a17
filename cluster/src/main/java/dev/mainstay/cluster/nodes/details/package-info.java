/** The conditions, resources and pods of one node. */
@NullMarked
package dev.mainstay.cluster.nodes.details;

import org.jspecify.annotations.NullMarked;
