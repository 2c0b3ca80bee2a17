/** The configuration of containerd on a node: registries, mirrors, the proxy and runtimes. */
@NullMarked
package dev.mainstay.cluster.hosts.containerd;

import org.jspecify.annotations.NullMarked;
