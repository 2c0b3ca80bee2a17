/** Finds and repairs what people break on a node: its kubeadm files, its Node and its start. */
@NullMarked
package dev.mainstay.cluster.nodes.repair;

import org.jspecify.annotations.NullMarked;
