/**
 * The cluster lock, which allows one run at a time to change a cluster. It does not know what a run
 * changes.
 */
@NullMarked
package dev.mainstay.cluster.lock;

import org.jspecify.annotations.NullMarked;
