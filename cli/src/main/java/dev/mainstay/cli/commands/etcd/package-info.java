/** The {@code etcd} commands. */
@NullMarked
package dev.mainstay.cli.commands.etcd;

import org.jspecify.annotations.NullMarked;
