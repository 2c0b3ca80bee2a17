/**
 * Connects a cluster to its provider: finding its servers, writing its first file, and destroying
 * it.
 */
@NullMarked
package dev.mainstay.operations.servers;

import org.jspecify.annotations.NullMarked;
