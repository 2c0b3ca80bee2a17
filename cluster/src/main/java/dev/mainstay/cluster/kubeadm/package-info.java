/**
 * Reads and writes kubeadm's formats: its configuration documents and static pod manifests. It does
 * not know about hosts or plans.
 */
@NullMarked
package dev.mainstay.cluster.kubeadm;

import org.jspecify.annotations.NullMarked;
