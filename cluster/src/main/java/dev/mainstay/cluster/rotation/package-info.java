/** Rotates the CAs of a running cluster. It is never part of an apply. */
@NullMarked
package dev.mainstay.cluster.rotation;

import org.jspecify.annotations.NullMarked;
