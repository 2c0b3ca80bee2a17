package dev.mainstay.features.servers.providers.proxmox;

import static dev.mainstay.features.servers.providers.JsonApi.text;
import static dev.mainstay.features.servers.providers.proxmox.ProxmoxApi.hostPath;

import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.MachineSpec;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Mutable: one check of what docs/tasks/prepare-proxmox.md sets up. Proxmox leaves out of a listing
 * what the token may not see, so the privileges come first.
 */
final class Prerequisites {
  private static final String AUDIT = "VM.Audit";
  private static final List<String> ON_VMS =
      List.of(
          "VM.Allocate",
          AUDIT,
          "VM.Config.CDROM",
          "VM.Config.CPU",
          "VM.Config.Disk",
          "VM.Config.HWType",
          "VM.Config.Memory",
          "VM.Config.Network",
          "VM.Config.Options",
          "VM.PowerMgmt");

  /** No VM of Mainstay has this ID, so it has the privileges that a new VM inherits. */
  private static final String NEW_VM = "/vms/999999999";

  private final ProxmoxApi api;
  private final VmSettings settings;
  private final Set<String> problems = new LinkedHashSet<>();

  Prerequisites(ProxmoxApi api, VmSettings settings) {
    this.api = api;
    this.settings = settings;
  }

  /** Fails if the token would not see the VMs that it creates. */
  void requireListing() throws InterruptedException {
    checkVmPrivileges(List.of(AUDIT));
    report();
  }

  /** Fails with all problems of one stage. A host that is offline gets no order. */
  void require(MachineSpec machine) throws InterruptedException {
    checkVmPrivileges(ON_VMS);
    checkStoragePrivileges(settings.storage(), "Datastore.AllocateSpace");
    checkStoragePrivileges(
        settings.isoStorage(),
        "Datastore.Allocate",
        "Datastore.AllocateTemplate",
        "Datastore.Audit");
    String image = machine.image();
    String imageStorage = image.split(":", 2)[0];
    boolean isFile = image.startsWith(imageStorage + ":import/");
    if (isFile) {
      checkStoragePrivileges(imageStorage, "Datastore.Audit");
    } else if (!image.matches("[\\w.-]+:(?!iso/|vztmpl/).+")) {
      problems.add("the image %s is not a volume of the form STORAGE:import/FILE".formatted(image));
    }
    report();
    // The disk of a template can be an image too, but only this privilege lists it for certain.
    boolean isListed =
        isFile || api.privileges("/storage/" + imageStorage).contains("Datastore.Allocate");
    String content = isFile ? "import" : "images";
    for (String host : api.onlineHosts()) {
      if (machine.locations().contains(host)) {
        Map<String, List<String>> storages = api.storages(host);
        checkStorage(host, storages, settings.storage(), "images");
        checkStorage(host, storages, settings.isoStorage(), "iso");
        if (isListed
            && checkStorage(host, storages, imageStorage, content)
            && !api.volumes(host, imageStorage, content).contains(image)) {
          problems.add("the host %s does not have the image %s".formatted(host, image));
        }
        checkBridge(host);
      }
    }
    report();
  }

  private void checkVmPrivileges(List<String> needed) throws InterruptedException {
    Set<String> granted = new HashSet<>(api.privileges(NEW_VM));
    Optional<String> pool = settings.pool().map(name -> "/pool/" + name);
    if (pool.isPresent()) {
      granted.addAll(api.privileges(pool.get()));
    }
    checkPrivileges(pool.orElse("/vms, and no `pool` is set"), granted, needed.stream());
  }

  private void checkStoragePrivileges(String storage, String... needed)
      throws InterruptedException {
    String path = "/storage/" + storage;
    Set<String> granted = new HashSet<>(api.privileges(path));
    // Either one allows listing.
    if (granted.contains("Datastore.AllocateSpace")) {
      granted.add("Datastore.Audit");
    }
    checkPrivileges(path, granted, Stream.of(needed));
  }

  private void checkPrivileges(String path, Set<String> granted, Stream<String> needed) {
    List<String> missing = needed.filter(privilege -> !granted.contains(privilege)).toList();
    if (!missing.isEmpty()) {
      problems.add("the token is missing %s on %s".formatted(String.join(", ", missing), path));
    }
  }

  private boolean checkStorage(
      String host, Map<String, List<String>> storages, String storage, String content) {
    List<String> contents = storages.get(storage);
    if (contents == null) {
      problems.add("the host %s has no active storage %s".formatted(host, storage));
    } else if (!contents.contains(content)) {
      problems.add("the storage %s does not allow the content type %s".formatted(storage, content));
    }
    return contents != null && contents.contains(content);
  }

  private void checkBridge(String host) throws InterruptedException {
    Optional<JsonNode> bridge =
        api.list(hostPath(host) + "/network?type=any_bridge").stream()
            .filter(one -> text(one, "iface").equals(settings.bridge()))
            .findFirst();
    if (bridge.isEmpty()) {
      problems.add(
          "the host %s has no bridge %s on which the token has SDN.Use"
              .formatted(host, settings.bridge()));
    } else if (!text(bridge.get(), "type").equals("vnet")) {
      // The path of a VNet has its zone, which this listing does not show.
      String path =
          "/sdn/zones/localnetwork/"
              + settings.bridge()
              + settings.vlan().map(tag -> "/" + tag).orElse("");
      checkPrivileges(path, api.privileges(path), Stream.of("SDN.Use"));
    }
  }

  private void report() {
    if (!problems.isEmpty()) {
      throw new Failure.Failed(
          ProviderError.PROVIDER_REFUSED,
          "Proxmox is not prepared: " + String.join("; ", problems),
          "Correct `provider` and `machine`, or run the commands in docs/tasks/prepare-proxmox.md."
              + " They need Proxmox VE 8.3 or later.");
    }
  }
}
