/**
 * Interaction with the user: output streams, prompts, live progress and Ctrl-C. It knows no
 * particular command.
 */
@NullMarked
package dev.mainstay.cli.terminal;

import org.jspecify.annotations.NullMarked;
