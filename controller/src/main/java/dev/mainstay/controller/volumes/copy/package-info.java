/**
 * Local copies of volumes, which let a short pause replace a long one. It knows nothing about
 * Kubernetes or the bucket.
 */
@NullMarked
package dev.mainstay.controller.volumes.copy;

import org.jspecify.annotations.NullMarked;
