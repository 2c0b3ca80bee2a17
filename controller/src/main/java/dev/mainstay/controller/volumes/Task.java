package dev.mainstay.controller.volumes;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** A volume that gets backups, with its state before the next one. */
record Task(LocalVolume volume, ClaimOptions options, BackupState before) {
  /** Its claim as a file name. */
  String name() {
    return volume.claim().replace('/', '_');
  }

  Path directory() {
    return Path.of(volume.path());
  }

  /** Groups the claims that need one pause, because a running pod writes to several. Pure. */
  static List<List<Task>> group(List<Task> tasks, List<JsonNode> pods) {
    List<List<Task>> groups = new ArrayList<>(tasks.stream().map(List::of).toList());
    for (JsonNode pod : pods) {
      List<List<Task>> used =
          groups.stream()
              .filter(group -> group.stream().anyMatch(task -> task.needsPauseOf(pod)))
              .toList();
      if (used.size() > 1) {
        groups.removeAll(used);
        groups.add(used.stream().flatMap(List::stream).toList());
      }
    }
    return groups;
  }

  private boolean needsPauseOf(JsonNode pod) {
    return !volume.namesIn(pod).isEmpty()
        && options.mayPause()
        && Containers.using(volume, List.of(pod)).stream().anyMatch(Containers.Container::writes);
  }
}
