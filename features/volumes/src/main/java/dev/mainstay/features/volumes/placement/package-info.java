/** Chooses the node for volumes, by the rules of the scheduler and by free space. */
@NullMarked
package dev.mainstay.features.volumes.placement;

import org.jspecify.annotations.NullMarked;
