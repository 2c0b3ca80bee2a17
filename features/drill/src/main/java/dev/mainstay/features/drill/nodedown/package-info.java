/** Disconnects any one node, and measures what applications observe. */
@NullMarked
package dev.mainstay.features.drill.nodedown;

import org.jspecify.annotations.NullMarked;
