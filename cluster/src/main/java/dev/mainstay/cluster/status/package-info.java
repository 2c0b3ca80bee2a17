/**
 * Takes the snapshot, runs all checks on it, and presents the result. It has no check of its own,
 * and cannot change a cluster.
 */
@NullMarked
package dev.mainstay.cluster.status;

import org.jspecify.annotations.NullMarked;
