/** What the nodes remember about runs and failovers. */
@NullMarked
package dev.mainstay.cluster.history;

import org.jspecify.annotations.NullMarked;
