package dev.mainstay.features.servers.providers.proxmox;

import dev.mainstay.features.servers.providers.ProviderSettings;
import java.util.Optional;

/** Where the VMs of a cluster have their disks, their seeds and their network. */
record VmSettings(
    String storage,
    String isoStorage,
    String bridge,
    Optional<String> vlan,
    Optional<String> pool) {
  static VmSettings of(ProviderSettings settings) {
    return new VmSettings(
        settings.word("storage", "local-lvm"),
        settings.word("isoStorage", "local"),
        settings.word("bridge", "vmbr0"),
        settings.optional(
            "vlan",
            "a number from 1 to 4094",
            text -> text.matches("[1-9]\\d{0,3}") && Integer.parseInt(text) <= 4094),
        settings.optional(
            "pool", "the name of a pool", text -> text.matches("[\\w.-]+(/[\\w.-]+){0,2}")));
  }
}
