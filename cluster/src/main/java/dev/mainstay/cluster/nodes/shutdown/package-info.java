/** Graceful node shutdown: what the kubelet needs from its host, and what it leaves undone. */
@NullMarked
package dev.mainstay.cluster.nodes.shutdown;

import org.jspecify.annotations.NullMarked;
