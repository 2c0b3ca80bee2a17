/** Checks, backups and drills at times that users choose. */
@NullMarked
package dev.mainstay.server.schedules;

import org.jspecify.annotations.NullMarked;
