/** Keeps kubeadm's ConfigMaps and kube-proxy in line with the cluster file. It changes no host. */
@NullMarked
package dev.mainstay.cluster.nodes.settings;

import org.jspecify.annotations.NullMarked;
