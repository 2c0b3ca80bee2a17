/**
 * Compares the manifests of Kubernetes objects with their live form. It knows nothing about Helm or
 * add-ons.
 */
@NullMarked
package dev.mainstay.features.addons.objects;

import org.jspecify.annotations.NullMarked;
