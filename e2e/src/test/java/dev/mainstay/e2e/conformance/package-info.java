/** Builds and runs the conformance tests of Kubernetes. */
@NullMarked
package dev.mainstay.e2e.conformance;

import org.jspecify.annotations.NullMarked;
