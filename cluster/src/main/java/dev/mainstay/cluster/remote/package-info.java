/**
 * Runs scripts on a host and describes the files to write there. It does not know the role of a
 * host.
 */
@NullMarked
package dev.mainstay.cluster.remote;

import org.jspecify.annotations.NullMarked;
