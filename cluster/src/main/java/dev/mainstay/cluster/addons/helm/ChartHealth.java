package dev.mainstay.cluster.addons.helm;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.addons.charts.LoadAddons;
import dev.mainstay.cluster.addons.objects.ApiKinds;
import dev.mainstay.cluster.addons.objects.LiveObjects;
import dev.mainstay.cluster.addons.releases.ChartError;
import dev.mainstay.cluster.addons.releases.ChartQueries;
import dev.mainstay.cluster.addons.releases.Release;
import dev.mainstay.cluster.addons.releases.ReleaseName;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Checks for {@code status} that each add-on is installed and that its workloads run. */
public final class ChartHealth {
  /** Short, because the master may fail while its status is being watched. */
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private final RemoteScripts remote;

  public ChartHealth(Hosts hosts) {
    this.remote = new RemoteScripts(hosts);
  }

  /** Warnings only: a failing application does not make the cluster itself degraded. */
  public List<Problem> check(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    List<AddonSpec> addons = LoadAddons.withRelease(spec);
    List<NodeSpec> masters = Observe.ready(spec, facts.hosts());
    if (addons.isEmpty() || masters.isEmpty() || facts.api().isEmpty()) {
      return List.of();
    }
    try {
      return check(addons, new ChartQueries(remote, masters.getFirst(), DEADLINE));
    } catch (Failure unavailable) {
      return List.of(unavailable.asProblem().asWarning());
    }
  }

  private static List<Problem> check(List<AddonSpec> addons, ChartQueries queries)
      throws InterruptedException {
    Map<ReleaseName, Release> releases =
        queries.releases().stream().collect(Collectors.toMap(Release::name, release -> release));
    Map<ReleaseName, List<KubeObject>> workloads = new HashMap<>();
    releases.forEach((name, release) ->
        workloads.put(
            name,
            release.latest().objects().stream()
                .filter(object -> object.id().group().equals("apps"))
                .toList()));
    LiveObjects live =
        queries.find(ApiKinds.STANDARD, workloads.values().stream().flatMap(List::stream).toList());
    List<Problem> problems = new ArrayList<>();
    for (AddonSpec addon : addons) {
      Release release = releases.get(ReleaseName.of(addon));
      if (release == null || !release.isDeployed()) {
        problems.add(
            Problem.warning(
                ChartError.ADDON_UNHEALTHY,
                addon.key(),
                release == null
                    ? "the add-on is not installed"
                    : "the Helm release has the status " + release.latest().status(),
                Message.of("Run %s.", mainstay("apply"))));
        continue;
      }
      for (KubeObject workload : workloads.getOrDefault(release.name(), List.of())) {
        live.find(workload)
            .map(ChartHealth::shortage)
            .orElse(Optional.of("does not exist"))
            .ifPresent(what ->
                problems.add(
                    Problem.warning(
                        ChartError.ADDON_UNHEALTHY,
                        addon.key(),
                        workload.id().shown("") + " " + what,
                        Message.of(
                            "Run `kubectl -n %s get pods` to see its pods, and %s to check for"
                                + " drift.",
                            workload.id().namespace(), mainstay("plan")))));
      }
    }
    return problems;
  }

  /** What is missing until all pods of a workload that has just changed are ready. */
  static Optional<String> unfinishedRollout(KubeObject workload) {
    JsonNode status = workload.tree().path("status");
    JsonNode strategy = workload.tree().at("/spec/updateStrategy");
    boolean isManual =
        strategy.path("type").asString("").equals("OnDelete")
            || strategy.at("/rollingUpdate/partition").asInt(0) > 0
            || workload.tree().at("/spec/paused").asBoolean(false)
            || workload.id().kind().equals("ReplicaSet");
    boolean hasOldPods =
        status.path("updatedReplicas").asInt(0) < status.path("replicas").asInt(0)
            || status.path("updatedNumberScheduled").asInt(0)
                < status.path("desiredNumberScheduled").asInt(0);
    return status.path("observedGeneration").asLong(0)
                < workload.tree().at("/metadata/generation").asLong(0)
            || (hasOldPods && !isManual)
        ? Optional.of("has not replaced all of its pods")
        : shortage(workload);
  }

  private static Optional<String> shortage(KubeObject workload) {
    boolean isDaemonSet = workload.id().kind().equals("DaemonSet");
    int wanted =
        workload
            .tree()
            .at(isDaemonSet ? "/status/desiredNumberScheduled" : "/spec/replicas")
            .asInt(0);
    int ready =
        workload.tree().at(isDaemonSet ? "/status/numberReady" : "/status/readyReplicas").asInt(0);
    return ready < wanted
        ? Optional.of("has " + ready + " of " + wanted + " pods ready")
        : Optional.empty();
  }
}
