/**
 * The command line front end. It parses arguments, asks questions and prints results; locks,
 * ordering and rules belong to {@code operations}.
 */
@NullMarked
package dev.mainstay.cli;

import org.jspecify.annotations.NullMarked;
