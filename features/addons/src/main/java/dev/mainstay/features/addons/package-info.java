/**
 * The {@code addons} key: charts, manifests and built-in add-ons, each installed as a Helm release.
 */
@NullMarked
package dev.mainstay.features.addons;

import org.jspecify.annotations.NullMarked;
