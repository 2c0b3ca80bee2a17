/** Creates bundles, either by building from source or by downloading from upstream. */
@NullMarked
package dev.mainstay.bundle.make;

import org.jspecify.annotations.NullMarked;
