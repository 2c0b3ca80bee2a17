/** The Go toolchain and the bundle components that it compiles. */
@NullMarked
package dev.mainstay.bundle.go;

import org.jspecify.annotations.NullMarked;
