/**
 * Kubernetes objects as data: parses manifests, describes API requests and compares objects. It
 * knows nothing about Helm or add-ons.
 */
@NullMarked
package dev.mainstay.cluster.addons.objects;

import org.jspecify.annotations.NullMarked;
