/**
 * The interfaces for running commands on hosts over SSH. The implementation is in {@code
 * dev.mainstay.ssh.mina}.
 */
@NullMarked
package dev.mainstay.ssh;

import org.jspecify.annotations.NullMarked;
