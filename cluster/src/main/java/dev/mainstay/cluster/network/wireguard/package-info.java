/**
 * Encrypts the traffic of pods with a WireGuard tunnel on the hosts, under flannel's VXLAN. It
 * carries nothing else, and never reads a private key.
 */
@NullMarked
package dev.mainstay.cluster.network.wireguard;

import org.jspecify.annotations.NullMarked;
