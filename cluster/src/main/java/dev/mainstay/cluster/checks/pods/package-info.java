/**
 * Checks, without changing anything, that pods start and reach each other. It also plans the
 * repairs of the pod network.
 */
@NullMarked
package dev.mainstay.cluster.checks.pods;

import org.jspecify.annotations.NullMarked;
