/**
 * The backup service on the nodes, and the backups in the bucket. The agent itself is in the module
 * controller.
 */
@NullMarked
package dev.mainstay.features.volumes.backup;

import org.jspecify.annotations.NullMarked;
