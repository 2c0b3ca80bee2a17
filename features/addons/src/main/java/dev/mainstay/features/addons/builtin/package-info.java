/**
 * The charts of the built-in add-ons, and the values that the cluster file implies for them and for
 * Cilium. It does not know how charts are installed.
 */
@NullMarked
package dev.mainstay.features.addons.builtin;

import org.jspecify.annotations.NullMarked;
