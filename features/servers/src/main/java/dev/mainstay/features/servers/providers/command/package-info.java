/** The provider that calls a user's program. */
@NullMarked
package dev.mainstay.features.servers.providers.command;

import org.jspecify.annotations.NullMarked;
