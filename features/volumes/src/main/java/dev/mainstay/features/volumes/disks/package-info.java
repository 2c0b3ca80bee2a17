/**
 * The directories of volumes on the nodes, and their records. They outlive the objects in the API.
 */
@NullMarked
package dev.mainstay.features.volumes.disks;

import org.jspecify.annotations.NullMarked;
