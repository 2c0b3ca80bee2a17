/** Restores etcd from a backup, recovers a lost quorum, and undoes an unfinished attempt. */
@NullMarked
package dev.mainstay.cluster.etcd.restore;

import org.jspecify.annotations.NullMarked;
