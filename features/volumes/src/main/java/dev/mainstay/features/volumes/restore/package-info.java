/** Restores backups into new directories, and binds claims to them. */
@NullMarked
package dev.mainstay.features.volumes.restore;

import org.jspecify.annotations.NullMarked;
