/** The {@code playground} commands. */
@NullMarked
package dev.mainstay.cli.commands.playground;

import org.jspecify.annotations.NullMarked;
