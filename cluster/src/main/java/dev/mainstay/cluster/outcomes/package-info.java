/**
 * Checks, without changing anything, that pods start and reach each other. It also plans the
 * repairs that it knows.
 */
@NullMarked
package dev.mainstay.cluster.outcomes;

import org.jspecify.annotations.NullMarked;
