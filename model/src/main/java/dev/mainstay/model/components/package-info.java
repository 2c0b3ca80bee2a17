/**
 * Validates the flags and configuration fields that a cluster file passes to etcd and the
 * Kubernetes components. This package does not know where in the cluster file they are.
 */
@NullMarked
package dev.mainstay.model.components;

import org.jspecify.annotations.NullMarked;
