package dev.mainstay.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A local apt repository on playground hosts, with an update for one small package. */
record PackageRepository(Cluster cluster, List<String> hosts) {
  /** Installs {@code version} on each host, and offers the next version as the only update. */
  void offerUpdate(int version, boolean needsReboot) {
    hosts.forEach(host -> run(host, "offer " + version + (needsReboot ? " reboot" : " no-reboot")));
  }

  int installedVersion(String host) {
    return Integer.parseInt(run(host, "version").strip());
  }

  /** Removes the package and the repository. */
  void remove() {
    hosts.forEach(host -> run(host, "remove"));
  }

  private String run(String host, String arguments) {
    try {
      return cluster.on(
          host, "set -- " + arguments + "\n" + Files.readString(Path.of("package-repository.sh")));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
