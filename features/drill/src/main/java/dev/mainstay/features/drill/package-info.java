/**
 * Injects a fault, measures what clients on each node observe, and reverts the fault. It does not
 * know about plans of changes.
 */
@NullMarked
package dev.mainstay.features.drill;

import org.jspecify.annotations.NullMarked;
