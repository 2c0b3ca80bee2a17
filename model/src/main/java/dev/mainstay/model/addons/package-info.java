/**
 * The {@code addons} key of the cluster file as values. It does not know how an add-on is fetched
 * or installed.
 */
@NullMarked
package dev.mainstay.model.addons;

import org.jspecify.annotations.NullMarked;
