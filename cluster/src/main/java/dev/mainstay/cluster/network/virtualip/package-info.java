/** The virtual IP, which keepalived keeps on a master whose API server is ready. */
@NullMarked
package dev.mainstay.cluster.network.virtualip;

import org.jspecify.annotations.NullMarked;
