package dev.mainstay.cluster.nodes.upgrade;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the APIs that clients still use and that the target version has removed. */
public record FindRemovedApis(Hosts hosts) {
  private static final int WINDOW = 16;
  private static final String SUBJECT = "whether clients use removed APIs";
  private static final String METRIC = "apiserver_requested_deprecated_apis{";
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

  /** A warning for each of them; nothing is asked where no master gets another version. */
  public List<Problem> find(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    List<NodeSpec> masters =
        spec.masters().stream()
            .filter(facts::isReady)
            .filter(master ->
                facts.hostMatches(master, host -> UpgradePath.isBehind(host, spec.kubernetes())))
            .toList();
    return FanOut.map(masters, WINDOW, master -> ask(master, spec.kubernetes())).stream()
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /** Each apiserver knows what it was asked for itself. */
  List<Problem> ask(NodeSpec master, KubernetesVersion version) throws InterruptedException {
    ApiRequest request = ApiRequest.get("/metrics");
    ApiResponse metrics =
        KubeClient.checking(SUBJECT, new RemoteScripts(hosts), List.of(master))
            .tryRead(List.of(request))
            .to(request);
    return metrics.status() == 200
        ? problems(metrics.text(), version)
        : List.of(Queries.unchecked(master.name().value(), SUBJECT));
  }

  /**
   * A warning for each API in the API server's {@code metrics} that {@code version} has removed.
   */
  static List<Problem> problems(String metrics, KubernetesVersion version) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(METRIC))
        .map(line ->
            LABEL
                .matcher(line)
                .results()
                .collect(Collectors.toMap(label -> label.group(1), label -> label.group(2))))
        .filter(labels -> isGone(labels.getOrDefault("removed_release", ""), version))
        .map(labels ->
            "%s/%s %s"
                .formatted(
                    labels.getOrDefault("group", ""),
                    labels.getOrDefault("version", ""),
                    labels.getOrDefault("resource", "")))
        .distinct()
        .sorted()
        .map(api ->
            Problem.warning(
                UpgradeError.REMOVED_API_IN_USE,
                api.replaceFirst("^/", ""),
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
