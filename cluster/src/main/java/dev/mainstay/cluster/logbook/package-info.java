/**
 * The record that the masters keep for autopilot: the applied configuration, the history and the
 * pause.
 */
@NullMarked
package dev.mainstay.cluster.logbook;

import org.jspecify.annotations.NullMarked;
