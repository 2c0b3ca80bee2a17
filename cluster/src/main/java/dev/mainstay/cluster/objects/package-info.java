/**
 * Kubernetes objects as data: parses manifests, reads the live objects and compares the two. It
 * knows nothing about Helm or add-ons.
 */
@NullMarked
package dev.mainstay.cluster.objects;

import org.jspecify.annotations.NullMarked;
