/** The provider for Hetzner Cloud. */
@NullMarked
package dev.mainstay.features.servers.providers.hetzner;

import org.jspecify.annotations.NullMarked;
