/** A small S3 client for the backup agent. It knows nothing about restic or volumes. */
@NullMarked
package dev.mainstay.controller.volumes.bucket;

import org.jspecify.annotations.NullMarked;
