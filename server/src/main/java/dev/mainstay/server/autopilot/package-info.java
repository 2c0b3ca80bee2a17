/** Runs autopilot for the clusters of the server. */
@NullMarked
package dev.mainstay.server.autopilot;

import org.jspecify.annotations.NullMarked;
