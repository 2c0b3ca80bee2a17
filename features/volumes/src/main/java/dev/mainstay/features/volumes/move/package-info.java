/**
 * Moves volumes between running nodes with rsync. The data never passes through the control
 * machine.
 */
@NullMarked
package dev.mainstay.features.volumes.move;

import org.jspecify.annotations.NullMarked;
