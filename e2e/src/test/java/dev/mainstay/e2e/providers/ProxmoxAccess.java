package dev.mainstay.e2e.providers;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Mutable: the access control list of a {@link ProxmoxStandIn}. It starts with an administrator.
 */
final class ProxmoxAccess {
  /** A failed check, which the API reports with the status 403. */
  static final class Denied extends RuntimeException {
    Denied(String path, String privileges) {
      super("Permission check failed (%s, %s)".formatted(path, privileges));
    }
  }

  /** The privileges on each path, which the paths below it inherit. */
  final Map<String, Set<String>> granted = new ConcurrentHashMap<>();

  /** By VM ID. */
  final Map<String, String> pools = new ConcurrentHashMap<>();

  ProxmoxAccess() {
    granted.put(
        "/",
        Set.of(
            ("VM.Allocate VM.Audit VM.PowerMgmt VM.Config.CDROM VM.Config.CPU VM.Config.Disk"
                    + " VM.Config.HWType VM.Config.Memory VM.Config.Network VM.Config.Options"
                    + " SDN.Use Datastore.Allocate Datastore.AllocateSpace"
                    + " Datastore.AllocateTemplate Datastore.Audit")
                .split(" ", -1)));
  }

  Set<String> on(String path) {
    String pool = "/pool/" + pools.get(path.replace("/vms/", ""));
    return granted.entrySet().stream()
        .filter(entry ->
            entry.getKey().equals("/")
                || entry.getKey().equals(pool)
                || (path + "/").startsWith(entry.getKey() + "/"))
        .flatMap(entry -> entry.getValue().stream())
        .collect(Collectors.toSet());
  }

  boolean hasAny(String path, String... privileges) {
    return List.of(privileges).stream().anyMatch(on(path)::contains);
  }

  void requireAny(String path, String... privileges) {
    if (!hasAny(path, privileges)) {
      throw new Denied(path, String.join("|", privileges));
    }
  }
}
