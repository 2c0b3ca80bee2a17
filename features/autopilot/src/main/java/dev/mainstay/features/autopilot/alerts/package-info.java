/** Reports each problem of a cluster once, although several instances of autopilot may run. */
@NullMarked
package dev.mainstay.features.autopilot.alerts;

import org.jspecify.annotations.NullMarked;
