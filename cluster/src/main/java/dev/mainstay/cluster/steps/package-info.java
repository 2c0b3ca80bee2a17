/**
 * What running steps share: their context, a ready master, and the final verification. It knows no
 * feature.
 */
@NullMarked
package dev.mainstay.cluster.steps;

import org.jspecify.annotations.NullMarked;
