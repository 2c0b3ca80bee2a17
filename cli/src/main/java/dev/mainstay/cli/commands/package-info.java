/** One class per command or group of commands. Each calls an operation and prints its result. */
@NullMarked
package dev.mainstay.cli.commands;

import org.jspecify.annotations.NullMarked;
