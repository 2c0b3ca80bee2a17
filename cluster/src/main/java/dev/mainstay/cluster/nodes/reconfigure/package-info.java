/**
 * Gives running nodes new addresses, manifests and permissions. It does not change their version.
 */
@NullMarked
package dev.mainstay.cluster.nodes.reconfigure;

import org.jspecify.annotations.NullMarked;
