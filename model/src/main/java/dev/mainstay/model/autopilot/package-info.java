/** The values of the {@code autopilot} and {@code spares} keys. */
@NullMarked
package dev.mainstay.model.autopilot;

import org.jspecify.annotations.NullMarked;
