/**
 * Packages the binaries that hosts need in addition to Kubernetes, so that they run on any Linux
 * distribution.
 */
@NullMarked
package dev.mainstay.bundle.tools;

import org.jspecify.annotations.NullMarked;
