/**
 * Container images: layers, OCI archives, downloads from registries, and the images that Mainstay
 * builds.
 */
@NullMarked
package dev.mainstay.bundle.image;

import org.jspecify.annotations.NullMarked;
