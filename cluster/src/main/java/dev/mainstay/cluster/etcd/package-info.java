/**
 * Creates, lists and verifies etcd backups, and lists the members. Its released classes keep this
 * package.
 */
@NullMarked
package dev.mainstay.cluster.etcd;

import org.jspecify.annotations.NullMarked;
