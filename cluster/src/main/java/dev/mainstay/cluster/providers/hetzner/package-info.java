/** The provider for Hetzner Cloud. */
@NullMarked
package dev.mainstay.cluster.providers.hetzner;

import org.jspecify.annotations.NullMarked;
