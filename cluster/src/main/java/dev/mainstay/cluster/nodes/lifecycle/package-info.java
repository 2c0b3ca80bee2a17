/**
 * Orders removals, host preparation, reconfiguration, upgrades and joins. They protect the same
 * quorum, so they are one feature.
 */
@NullMarked
package dev.mainstay.cluster.nodes.lifecycle;

import org.jspecify.annotations.NullMarked;
