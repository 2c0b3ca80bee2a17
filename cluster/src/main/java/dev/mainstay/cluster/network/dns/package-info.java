/** Configures CoreDNS and spreads its pods. kubeadm installs it. */
@NullMarked
package dev.mainstay.cluster.network.dns;

import org.jspecify.annotations.NullMarked;
