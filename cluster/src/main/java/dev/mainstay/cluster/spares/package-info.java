/** Spares: machines that are checked and prepared in advance, so that they can join quickly. */
@NullMarked
package dev.mainstay.cluster.spares;

import org.jspecify.annotations.NullMarked;
