/** The firewall for the cluster's own ports. It never changes the host's other rules. */
@NullMarked
package dev.mainstay.cluster.network.firewall;

import org.jspecify.annotations.NullMarked;
