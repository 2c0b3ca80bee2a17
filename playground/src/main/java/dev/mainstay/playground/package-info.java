/**
 * Runs hosts on this machine in systemd-nspawn containers. This package knows nothing about
 * Kubernetes. It uses the {@code bundle} module only to find this machine's Debian mirror.
 */
@NullMarked
package dev.mainstay.playground;

import org.jspecify.annotations.NullMarked;
