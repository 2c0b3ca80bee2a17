/** Hands a running cluster back to its owner. It stops nothing that the cluster needs. */
@NullMarked
package dev.mainstay.features.adoption.release;

import org.jspecify.annotations.NullMarked;
