/** The history of a cluster: health changes, failovers, autopilot's actions and runs. */
@NullMarked
package dev.mainstay.server.timeline;

import org.jspecify.annotations.NullMarked;
