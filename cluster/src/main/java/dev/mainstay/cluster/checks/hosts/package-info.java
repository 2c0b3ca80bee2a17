/**
 * Checks of one host: its proxy, its timers, its backups and the drift of its files. They repair
 * nothing.
 */
@NullMarked
package dev.mainstay.cluster.checks.hosts;

import org.jspecify.annotations.NullMarked;
