/** The errors and safety checks that all changes to nodes share. */
@NullMarked
package dev.mainstay.cluster.nodes;

import org.jspecify.annotations.NullMarked;
