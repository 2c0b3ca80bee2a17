/** Sends binaries and images to hosts and installs them. It does not know how bundles are built. */
@NullMarked
package dev.mainstay.cluster.hosts.delivery;

import org.jspecify.annotations.NullMarked;
