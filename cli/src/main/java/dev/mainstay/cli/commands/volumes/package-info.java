/** The {@code volumes} group of commands. */
@NullMarked
package dev.mainstay.cli.commands.volumes;

import org.jspecify.annotations.NullMarked;
