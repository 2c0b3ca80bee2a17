/**
 * The backup service on the nodes, and the backups in the bucket. The agent itself is in the module
 * controller.
 */
@NullMarked
package dev.mainstay.cluster.volumes.backup;

import org.jspecify.annotations.NullMarked;
