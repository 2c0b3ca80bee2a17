/** Checks that hosts meet the requirements of their nodes. It plans no steps. */
@NullMarked
package dev.mainstay.cluster.hosts.preflight;

import org.jspecify.annotations.NullMarked;
