/** The operations of {@code mainstay volumes}. */
@NullMarked
package dev.mainstay.operations.volumes;

import org.jspecify.annotations.NullMarked;
