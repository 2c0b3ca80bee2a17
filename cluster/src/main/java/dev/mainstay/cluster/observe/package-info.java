/**
 * The observed state of a whole cluster: its hosts and its API. It does not know the desired state.
 */
@NullMarked
package dev.mainstay.cluster.observe;

import org.jspecify.annotations.NullMarked;
