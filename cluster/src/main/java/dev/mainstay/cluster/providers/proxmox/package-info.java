/** The provider for Proxmox VE. */
@NullMarked
package dev.mainstay.cluster.providers.proxmox;

import org.jspecify.annotations.NullMarked;
