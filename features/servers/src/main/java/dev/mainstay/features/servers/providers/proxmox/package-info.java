/** The provider for Proxmox VE. */
@NullMarked
package dev.mainstay.features.servers.providers.proxmox;

import org.jspecify.annotations.NullMarked;
