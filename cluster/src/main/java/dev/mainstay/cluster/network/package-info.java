/**
 * The network features: the local proxy, the pod network, DNS, NetworkPolicies and addresses of the
 * API.
 */
@NullMarked
package dev.mainstay.cluster.network;

import org.jspecify.annotations.NullMarked;
