/**
 * Prepares a host to become a node: preflight checks, artifacts, files, units and images. It does
 * not know how nodes join or leave.
 */
@NullMarked
package dev.mainstay.cluster.provision;

import org.jspecify.annotations.NullMarked;
