package dev.mainstay.cluster.hosts.preflight;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostProblems;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.HostVolume;
import dev.mainstay.model.components.ApiServerFlags;
import java.util.Set;

/** Checks that a master has the files and directories that its API server needs from the host. */
final class ApiServerPaths {
  private ApiServerPaths() {}

  static void checkFiles(ClusterSpec spec, HostFacts seen, HostProblems problems) {
    ApiServerFlags.onHosts(spec.settings().apiServer())
        .forEach((flag, file) -> {
          if (!seen.installed().hasFile(file)) {
            problems.error(
                ProvisionError.APISERVER_FILE_MISSING,
                "%s does not exist, but the kube-apiserver flag %s refers to it"
                    .formatted(file, flag),
                "Put the file on every master. Alternatively, set the flag in the cluster file"
                    + " to a file on the machine where you run Mainstay. Mainstay then copies"
                    + " that file to the masters.");
          }
        });
  }

  static void checkVolumes(ClusterSpec spec, HostFacts seen, HostProblems problems) {
    Set<String> prepared = spec.settingsOf(seen.node()).host().files().keySet();
    for (HostVolume volume : spec.settings().apiServerVolumes()) {
      String path = volume.hostPath();
      if (!seen.installed().modes().containsKey(path)
          && prepared.stream().noneMatch(file -> (file + "/").startsWith(path + "/"))) {
        problems.error(
            ProvisionError.APISERVER_FILE_MISSING,
            path + " does not exist, but `apiServerVolumes` mounts it in the API server",
            "Create it on every master, or let Mainstay write it with `host.files`.");
      }
    }
  }
}
