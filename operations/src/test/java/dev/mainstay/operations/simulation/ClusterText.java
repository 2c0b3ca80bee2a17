package dev.mainstay.operations.simulation;

import java.util.Map;

/**
 * A cluster file. Its masters are the group {@code m}, and it has one group of workers.
 *
 * @param type that of the workers
 * @param more further lines, which may continue the key {@code provider}
 */
record ClusterText(
    int masters,
    String masterImage,
    String group,
    int workers,
    String type,
    String more,
    String ofGroup,
    String listed) {
  static ClusterText of(int masters, int workers) {
    return new ClusterText(masters, "old", "w", workers, "small", "  id: ours", "", "");
  }

  ClusterText withMasters(int count, String image) {
    return new ClusterText(count, image, group, workers, type, more, ofGroup, listed);
  }

  ClusterText withWorkers(String name, int count) {
    return new ClusterText(masters, masterImage, name, count, type, more, ofGroup, listed);
  }

  ClusterText withType(String other) {
    return new ClusterText(masters, masterImage, group, workers, other, more, ofGroup, listed);
  }

  ClusterText with(String lines) {
    return new ClusterText(masters, masterImage, group, workers, type, lines, ofGroup, listed);
  }

  ClusterText labeling(String label) {
    return new ClusterText(
        masters, masterImage, group, workers, type, more, ", labels: {" + label + "}", listed);
  }

  ClusterText listing(String entries) {
    return new ClusterText(masters, masterImage, group, workers, type, more, ofGroup, entries);
  }

  Map<String, Integer> counts() {
    return Map.of("m", masters, group, workers);
  }

  boolean isOutdated(World.Machine machine) {
    return machine.isMaster() ? !machine.image.equals(masterImage) : !machine.type.equals(type);
  }

  String text() {
    return """
    name: demo
    kubernetes: 1.36.3
    secrets: {encrypt: false}
    network: {plugin: none}
    kubeProxy: none
    failover: {fast: false}
    kubelet: {serverTLSBootstrap: false}
    dns: {managed: false}
    masters: {m: {count: %d, pool: control}}
    workers: {%s: {count: %d%s}%s}
    pools: {control: {machine: {type: small, image: %s}}}
    provider:
      command: provider
      machine: {type: %s, locations: [a, b, c], image: old}
    %s
    """
        .formatted(masters, group, workers, ofGroup, listed, masterImage, type, more);
  }
}
