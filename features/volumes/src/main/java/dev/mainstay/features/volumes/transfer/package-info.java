/**
 * Binds claims to other directories without editing them. Moves and restores differ only in how
 * they fill those directories.
 */
@NullMarked
package dev.mainstay.features.volumes.transfer;

import org.jspecify.annotations.NullMarked;
