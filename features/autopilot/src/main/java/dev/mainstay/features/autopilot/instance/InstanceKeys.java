package dev.mainstay.features.autopilot.instance;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.LoginKeys;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The SSH keys with which the masters log in. Pure.
 *
 * @param reports those of the nodes and spares that have responded
 */
record InstanceKeys(ClusterSpec spec, Map<NodeName, InstanceReport> reports) {
  /** The masters that have responded, and have no key yet. */
  List<NodeSpec> withoutKey() {
    return ofMasters().filter(report -> report.key().isEmpty()).map(InstanceReport::host).toList();
  }

  Stream<InstanceReport> ofMasters() {
    return spec.masters().stream().flatMap(master -> Stream.ofNullable(reports.get(master.name())));
  }

  /**
   * The lines for authorized_keys. An unreachable master keeps the key that the other masters know.
   * A worker must not be able to give anyone access, so its lines are never used.
   *
   * @param created the keys that this run has created
   */
  Set<String> lines(Map<NodeName, String> created) {
    Set<String> lines = new TreeSet<>();
    for (NodeSpec master : spec.masters()) {
      String mark = LoginKeys.AUTOPILOT + master.name();
      InstanceReport report = reports.get(master.name());
      if (report == null) {
        ofMasters()
            .flatMap(other -> other.authorized().stream())
            .filter(line -> line.endsWith(mark))
            .forEach(lines::add);
      } else {
        report
            .key()
            .or(() -> Optional.ofNullable(created.get(master.name())))
            .ifPresent(key -> lines.add(key + mark));
      }
    }
    return lines;
  }

  /** The machines that accept other keys than those of the masters. */
  List<NodeSpec> differing() {
    boolean isComplete = withoutKey().isEmpty();
    Set<String> wanted = lines(Map.of());
    return spec.machines().stream()
        .filter(machine -> ofMasters().findAny().isPresent() && reports.containsKey(machine.name()))
        .filter(machine -> {
          InstanceReport report = Objects.requireNonNull(reports.get(machine.name()));
          return !isComplete || !report.isManaged() || !report.authorized().equals(wanted);
        })
        .toList();
  }
}
