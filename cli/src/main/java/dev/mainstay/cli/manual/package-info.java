/** Generates man pages and the command reference from the help texts. */
@NullMarked
package dev.mainstay.cli.manual;

import org.jspecify.annotations.NullMarked;
