/**
 * The database, the encryption of what is secret in it, and the data directory. It knows no
 * feature.
 */
@NullMarked
package dev.mainstay.server.storage;

import org.jspecify.annotations.NullMarked;
