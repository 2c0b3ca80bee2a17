/** The {@code host} key: kernel parameters, kernel modules, files and the script of a host. */
@NullMarked
package dev.mainstay.cluster.hosts.preparation;

import org.jspecify.annotations.NullMarked;
