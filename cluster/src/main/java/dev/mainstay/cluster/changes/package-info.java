/**
 * Plans and applies the changes that make a cluster match its cluster file. It orders the steps of
 * the features and does not know how a step is done.
 */
@NullMarked
package dev.mainstay.cluster.changes;

import org.jspecify.annotations.NullMarked;
