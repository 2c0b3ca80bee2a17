/** Decides whether a node may be removed or a server deleted. It observes and changes nothing. */
@NullMarked
package dev.mainstay.cluster.gate;

import org.jspecify.annotations.NullMarked;
