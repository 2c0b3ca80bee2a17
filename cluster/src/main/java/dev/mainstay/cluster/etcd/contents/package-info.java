/** Reads Kubernetes objects from an etcd snapshot. It needs no etcd and no host. */
@NullMarked
package dev.mainstay.cluster.etcd.contents;

import org.jspecify.annotations.NullMarked;
