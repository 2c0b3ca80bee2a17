/** Observes and defragments the etcd members, and computes their quorum. It needs no API server. */
@NullMarked
package dev.mainstay.cluster.etcd.members;

import org.jspecify.annotations.NullMarked;
