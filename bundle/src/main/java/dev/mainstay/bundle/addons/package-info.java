/**
 * Fetches, builds and caches what add-ons need: Helm, charts and images. It does not know how
 * add-ons are installed.
 */
@NullMarked
package dev.mainstay.bundle.addons;

import org.jspecify.annotations.NullMarked;
