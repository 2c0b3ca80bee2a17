/** Waits for an external cloud controller manager. Users install that controller as an add-on. */
@NullMarked
package dev.mainstay.cluster.nodes.cloud;

import org.jspecify.annotations.NullMarked;
