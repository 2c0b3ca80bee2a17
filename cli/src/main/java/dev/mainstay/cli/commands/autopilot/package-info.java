/** The {@code autopilot} commands. */
@NullMarked
package dev.mainstay.cli.commands.autopilot;

import org.jspecify.annotations.NullMarked;
