package dev.mainstay.playground;

import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The playground that {@link Playground#up} creates.
 *
 * @param masters the number of masters, named from {@code m1}; at least 1
 * @param workers the number of workers, named from {@code w1}; may be 0
 * @param kubernetes the version for a new cluster file
 * @param families the IP families for a new cluster file
 * @param options the configuration of every host
 * @param exceptions hosts with a different configuration
 */
public record PlaygroundSpec(
    int masters,
    int workers,
    KubernetesVersion kubernetes,
    IpFamilies families,
    HostOptions options,
    Map<NodeName, HostOptions> exceptions) {
  private static final int MOST = 99;

  /** Three masters and two workers, all of them plain. */
  public static final PlaygroundSpec DEFAULT =
      new PlaygroundSpec(
          3, 2, KubernetesVersion.DEFAULT, IpFamilies.IPV4, HostOptions.DEFAULT, Map.of());

  public PlaygroundSpec {
    if (masters < 1 || masters > MOST || workers < 0 || workers > MOST) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_OPTION_INVALID,
          "a playground cannot have " + masters + " masters and " + workers + " workers",
          "Choose 1 to " + MOST + " masters and 0 to " + MOST + " workers.");
    }
    exceptions = Map.copyOf(exceptions);
  }

  public PlaygroundSpec withMasters(int count) {
    return new PlaygroundSpec(count, workers, kubernetes, families, options, exceptions);
  }

  public PlaygroundSpec withWorkers(int count) {
    return new PlaygroundSpec(masters, count, kubernetes, families, options, exceptions);
  }

  public PlaygroundSpec withKubernetes(KubernetesVersion version) {
    return new PlaygroundSpec(masters, workers, version, families, options, exceptions);
  }

  public PlaygroundSpec withFamilies(IpFamilies its) {
    return new PlaygroundSpec(masters, workers, kubernetes, its, options, exceptions);
  }

  /** What every host is like that no exception was made for. */
  public PlaygroundSpec withOptions(HostOptions all) {
    return new PlaygroundSpec(masters, workers, kubernetes, families, all, exceptions);
  }

  /** One host that is not like the others. */
  public PlaygroundSpec with(NodeName host, HostOptions its) {
    Map<NodeName, HostOptions> more = new LinkedHashMap<>(exceptions);
    more.put(host, its);
    return new PlaygroundSpec(masters, workers, kubernetes, families, options, more);
  }

  /** The hosts in the order of their names, masters first. */
  Map<NodeName, Role> hosts() {
    Map<NodeName, Role> hosts = new LinkedHashMap<>();
    IntStream.rangeClosed(1, masters).forEach(n -> hosts.put(new NodeName("m" + n), Role.MASTER));
    IntStream.rangeClosed(1, workers).forEach(n -> hosts.put(new NodeName("w" + n), Role.WORKER));
    return hosts;
  }

  HostOptions options(NodeName host) {
    return exceptions.getOrDefault(host, options);
  }
}
