/**
 * A local port that forwards to a healthy master, with health checks, load balancing and failover.
 * This package knows TLS and how to reach a master's port. It must not depend on cluster
 * provisioning, kubeconfigs or the SSH library.
 */
@NullMarked
package dev.mainstay.endpoint;

import org.jspecify.annotations.NullMarked;
