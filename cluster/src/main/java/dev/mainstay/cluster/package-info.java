/**
 * The list of features. Each feature is a package below this one, with its scripts in the resource
 * directory of the same name.
 */
@NullMarked
package dev.mainstay.cluster;

import org.jspecify.annotations.NullMarked;
