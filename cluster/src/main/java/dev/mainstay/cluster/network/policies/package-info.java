/**
 * Enforces NetworkPolicies on a flannel network with the policy controller of kube-router, and
 * removes the controller and its firewall rules again.
 */
@NullMarked
package dev.mainstay.cluster.network.policies;

import org.jspecify.annotations.NullMarked;
