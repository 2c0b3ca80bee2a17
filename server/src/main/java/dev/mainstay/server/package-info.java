/**
 * The server of {@code mainstay serve}: its settings, and the wiring of its features. It has no
 * cluster logic of its own.
 */
@NullMarked
package dev.mainstay.server;

import org.jspecify.annotations.NullMarked;
