/** Creates, lists and verifies etcd backups, and lists the members. */
@NullMarked
package dev.mainstay.cluster.etcd;

import org.jspecify.annotations.NullMarked;
