/**
 * Loads and renders charts and manifests on the control machine. It changes nothing in the cluster.
 */
@NullMarked
package dev.mainstay.features.addons.charts;

import org.jspecify.annotations.NullMarked;
