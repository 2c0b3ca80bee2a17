/** Renders results as text for people. It does no I/O. */
@NullMarked
package dev.mainstay.cli.text;

import org.jspecify.annotations.NullMarked;
