/**
 * The stored configuration: the copy of the cluster file that the cluster keeps, its format
 * version, and its recovery from a master.
 */
@NullMarked
package dev.mainstay.cluster.stored;

import org.jspecify.annotations.NullMarked;
