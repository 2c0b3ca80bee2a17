/**
 * Proves with test pods that a cluster works, on request and after a join. It needs no registry.
 */
@NullMarked
package dev.mainstay.cluster.verify;

import org.jspecify.annotations.NullMarked;
