package dev.mainstay.cluster.nodes.upgrade;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;

/** Finds the APIs that clients still use and that the target version has removed. */
public record FindRemovedApis(Hosts hosts) {
  private static final int WINDOW = 16;
  private static final Duration SHORT = Duration.ofSeconds(30);

  /** A warning for each of them; nothing is asked where no master gets another version. */
  public List<Problem> find(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    List<NodeSpec> masters =
        spec.masters().stream()
            .filter(master ->
                facts
                    .host(master.name())
                    .filter(host -> host.kubernetes().ready())
                    .filter(host -> UpgradePath.isBehind(host, spec.kubernetes()))
                    .isPresent())
            .toList();
    return FanOut.map(masters, WINDOW, master -> ask(master, spec.kubernetes())).stream()
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /** Each apiserver knows what it was asked for itself. */
  private List<Problem> ask(NodeSpec master, KubernetesVersion version) {
    return new Queries(hosts)
        .run(master, "nodes/upgrade/removed-apis", List.of(), SHORT)
        .map(said -> problems(said, version))
        .orElse(
            List.of(Queries.unchecked(master.name().value(), "whether clients use removed APIs")));
  }

  /** What {@code removed-apis.sh} said, as far as it is about {@code version}. */
  static List<Problem> problems(String said, KubernetesVersion version) {
    return said.lines()
        .map(line -> line.split(" ", -1))
        .filter(words -> words.length == 3 && isGone(words[2], version))
        .map(words ->
            Problem.warning(
                UpgradeError.REMOVED_API_IN_USE,
                words[0].replaceFirst("^/", "") + " " + words[1],
                "clients still use this API, which Kubernetes 1.%d no longer serves"
                    .formatted(version.minor()),
                "Migrate the clients to the replacement API before you upgrade. See"
                    + " https://kubernetes.io/docs/reference/using-api/deprecation-guide/ for"
                    + " details."))
        .toList();
  }

  private static boolean isGone(String release, KubernetesVersion version) {
    return KubernetesVersion.parse(release + ".0")
        .map(removed -> removed.compareTo(version) <= 0)
        .orElse(false);
  }
}
