/** The artifacts of the virtual IP. */
@NullMarked
package dev.mainstay.bundle.virtualip;

import org.jspecify.annotations.NullMarked;
