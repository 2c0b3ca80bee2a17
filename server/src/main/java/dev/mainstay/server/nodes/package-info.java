/** The list of a cluster's nodes, and the details and logs of each. */
@NullMarked
package dev.mainstay.server.nodes;

import org.jspecify.annotations.NullMarked;
