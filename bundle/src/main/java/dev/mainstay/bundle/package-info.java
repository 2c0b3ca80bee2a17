/**
 * Bundles, which contain all artifacts of one Kubernetes version, and the cache that stores them.
 * This package does not access hosts.
 */
@NullMarked
package dev.mainstay.bundle;

import org.jspecify.annotations.NullMarked;
