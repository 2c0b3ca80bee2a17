/**
 * Reports the health of a cluster to people and monitoring systems. It does not know how to change
 * a cluster.
 */
@NullMarked
package dev.mainstay.cluster.status;

import org.jspecify.annotations.NullMarked;
