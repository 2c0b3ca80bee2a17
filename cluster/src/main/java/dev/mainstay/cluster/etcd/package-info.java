/**
 * etcd membership, quorum, backups, restore and recovery. It does not know how nodes join or leave.
 */
@NullMarked
package dev.mainstay.cluster.etcd;

import org.jspecify.annotations.NullMarked;
