/** The {@code host} key: kernel parameters, kernel modules, files and the script of a host. */
@NullMarked
package dev.mainstay.cluster.nodes.preparation;

import org.jspecify.annotations.NullMarked;
