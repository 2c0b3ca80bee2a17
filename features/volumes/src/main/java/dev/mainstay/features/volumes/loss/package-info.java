/**
 * Follows the annotation on-node-loss for the volumes of a node whose machine is confirmed to be
 * off.
 */
@NullMarked
package dev.mainstay.features.volumes.loss;

import org.jspecify.annotations.NullMarked;
