/**
 * The {@code serve} commands. The server's libraries are on the class path only for these commands,
 * so the classes that picocli reads must not refer to them.
 */
@NullMarked
package dev.mainstay.cli.commands.serve;

import org.jspecify.annotations.NullMarked;
