/**
 * Changes the Kubernetes version or the kubelet settings of nodes while the cluster is running. It
 * does not know how nodes join or leave.
 */
@NullMarked
package dev.mainstay.cluster.nodes.upgrade;

import org.jspecify.annotations.NullMarked;
