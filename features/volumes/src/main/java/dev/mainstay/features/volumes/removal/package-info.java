/** The part of an apply that saves the volumes of the nodes that leave. */
@NullMarked
package dev.mainstay.features.volumes.removal;

import org.jspecify.annotations.NullMarked;
