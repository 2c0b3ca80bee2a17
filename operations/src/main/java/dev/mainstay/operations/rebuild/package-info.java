/** Rebuilds a lost cluster from its backups, and checks beforehand that this would work. */
@NullMarked
package dev.mainstay.operations.rebuild;

import org.jspecify.annotations.NullMarked;
