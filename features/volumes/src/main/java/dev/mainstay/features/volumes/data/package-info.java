/** The data that leaves with a node, or that a drain destroys. */
@NullMarked
package dev.mainstay.features.volumes.data;

import org.jspecify.annotations.NullMarked;
