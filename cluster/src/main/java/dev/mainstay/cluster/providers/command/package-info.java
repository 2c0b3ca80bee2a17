/** The provider that calls a user's program. */
@NullMarked
package dev.mainstay.cluster.providers.command;

import org.jspecify.annotations.NullMarked;
