/**
 * Gives the claims of a rebuilt cluster their data. It chooses the backups before any server
 * exists, and a record on the first master lets any apply finish the work.
 */
@NullMarked
package dev.mainstay.features.volumes.rebuild;

import org.jspecify.annotations.NullMarked;
