/** Finds a Debian mirror, and downloads, verifies and unpacks Debian packages. */
@NullMarked
package dev.mainstay.bundle.debian;

import org.jspecify.annotations.NullMarked;
