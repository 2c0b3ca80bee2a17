/** Applies flannel or the user's network manifests. Cilium is an add-on. */
@NullMarked
package dev.mainstay.cluster.network.pods;

import org.jspecify.annotations.NullMarked;
