/**
 * The work that nodes do by themselves: renewing certificates, repairing /etc/hosts and the local
 * proxy, defragmenting etcd and writing metrics. It installs that work and reads its results, and
 * never takes part in it.
 */
@NullMarked
package dev.mainstay.cluster.upkeep;

import org.jspecify.annotations.NullMarked;
