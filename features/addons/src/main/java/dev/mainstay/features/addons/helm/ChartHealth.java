package dev.mainstay.features.addons.helm;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.logs.HiddenValues;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.Background;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.addons.charts.LoadAddons;
import dev.mainstay.features.addons.objects.LiveObjects;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.features.addons.releases.ChartQueries;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.features.addons.releases.Release;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks for {@code status} that each add-on is installed, has its objects, and runs its workloads.
 */
public record ChartHealth(Hosts hosts) {
  /** Short, because the master may fail while its status is being watched. */
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private static final Message APPLY = Message.of("Run %s.", mainstay("apply"));

  /** A built-in add-on that is down or has lost objects is an error. All else is a warning. */
  public List<Problem> check(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    List<AddonSpec> addons = LoadAddons.withRelease(spec);
    List<NodeSpec> masters = Observe.ready(spec, facts.hosts());
    if (addons.isEmpty() || masters.isEmpty() || facts.api().isEmpty()) {
      return List.of();
    }
    try {
      // An add-on that was only just added to the cluster file is not broken.
      Set<String> applied =
          facts.recorded().orElse(spec).addons().stream()
              .map(AddonSpec::key)
              .collect(Collectors.toSet());
      return check(addons, new ChartQueries(new RemoteScripts(hosts), masters.getFirst(), DEADLINE))
          .stream()
          .map(problem -> applied.contains(problem.where()) ? problem : problem.asWarning())
          .toList();
    } catch (Failure unavailable) {
      return List.of(unavailable.asProblem().asWarning());
    }
  }

  static List<Problem> check(List<AddonSpec> addons, ChartQueries queries)
      throws InterruptedException {
    Background<ClusterView> view = Background.start(() -> ClusterView.observe(queries, List.of()));
    Map<ReleaseName, Release> releases =
        queries.releases().stream().collect(Collectors.toMap(Release::name, release -> release));
    ClusterView cluster = view.result();
    LiveObjects live =
        cluster.find(
            cluster
                .served()
                .byId(
                    addons.stream()
                        .flatMap(addon ->
                            Stream.ofNullable(releases.get(ReleaseName.of(addon)))
                                .flatMap(release -> watched(addon, release)))
                        .toList())
                .values());
    List<Problem> problems = new ArrayList<>();
    for (AddonSpec addon : addons) {
      Release release = releases.get(ReleaseName.of(addon));
      if (release == null) {
        problems.add(problem(addon, true, "the add-on is not installed", APPLY));
        continue;
      }
      if (!release.isDeployed()) {
        problems.add(
            problem(
                addon,
                false,
                "the Helm release has the status " + release.latest().status(),
                APPLY));
      } else if (!addon.ignoreDrift()) {
        problems.addAll(repairs(cluster, addon, release, live));
      }
      problems.addAll(workloads(addon, release, live));
    }
    return problems;
  }

  private static Stream<KubeObject> watched(AddonSpec addon, Release release) {
    return release.objects().stream().filter(object -> !addon.ignoreDrift() || isWorkload(object));
  }

  private static boolean isWorkload(KubeObject object) {
    return object.id().group().equals("apps");
  }

  /**
   * What a plan would restore. Values and the reasons of obstacles may be secret, so only objects
   * are named.
   */
  private static List<Problem> repairs(
      ClusterView cluster, AddonSpec addon, Release release, LiveObjects live)
      throws InterruptedException {
    PlanRepair repair = PlanRepair.of(cluster, addon, new HiddenValues(List.of()), release, live);
    List<String> missing = new ArrayList<>();
    List<String> changed = new ArrayList<>();
    release.latest().prerequisites().stream()
        .filter(name -> !cluster.hasPrerequisite(name))
        .forEach(name -> missing.add(name.replace('/', ' ')));
    repair
        .objects()
        .forEach(
            object -> (object.live().isEmpty() ? missing : changed).add(object.id().shown("")));
    List<Problem> problems = new ArrayList<>();
    if (!missing.isEmpty()) {
      problems.add(
          problem(addon, true, "these objects are missing: " + String.join(", ", missing), APPLY));
    }
    if (!changed.isEmpty()) {
      problems.add(
          problem(
              addon,
              false,
              "these objects were changed outside of Mainstay: " + String.join(", ", changed),
              APPLY));
    }
    repair.obstacles().keySet().stream()
        .findFirst()
        .ifPresent(id -> problems.add(Queries.unchecked(addon.key(), id.shown(""))));
    return problems;
  }

  private static List<Problem> workloads(AddonSpec addon, Release release, LiveObjects live) {
    List<Problem> problems = new ArrayList<>();
    for (KubeObject declared :
        release.latest().objects().stream().filter(ChartHealth::isWorkload).toList()) {
      Optional<KubeObject> found = live.find(declared);
      // A repair already names a missing one.
      Optional<String> what =
          found.isEmpty()
              ? Optional.of("does not exist")
                  .filter(_ -> addon.ignoreDrift() || !release.isDeployed())
              : wanted(found.get()) == 0 && wanted(declared) > 0 && addon.builtIn().isPresent()
                  ? Optional.of("was scaled to 0")
                  : shortage(found.get());
      what.ifPresent(text ->
          problems.add(
              problem(
                  addon,
                  found.map(ChartHealth::ready).orElse(0) == 0,
                  declared.id().shown("") + " " + text,
                  Message.of(
                      "Run `kubectl -n %s get pods` to see its pods, and %s to check for drift.",
                      declared.id().namespace(), mainstay("plan")))));
    }
    return problems;
  }

  /** A failing application of the user does not degrade the cluster itself. */
  private static Problem problem(AddonSpec addon, boolean isBroken, String what, Message advice) {
    return isBroken && addon.builtIn().isPresent()
        ? Problem.error(ChartError.ADDON_UNHEALTHY, addon.key(), what, advice)
        : Problem.warning(ChartError.ADDON_UNHEALTHY, addon.key(), what, advice);
  }

  /** What is missing until all pods of a workload that has just changed are ready. */
  static Optional<String> unfinishedRollout(KubeObject workload) {
    return workload.isRollingOut()
        ? Optional.of("has not replaced all of its pods")
        : shortage(workload);
  }

  private static Optional<String> shortage(KubeObject workload) {
    return Optional.of("has " + ready(workload) + " of " + wanted(workload) + " pods ready")
        .filter(_ -> ready(workload) < wanted(workload));
  }

  private static int wanted(KubeObject workload) {
    return workload
        .tree()
        .at(isDaemonSet(workload) ? "/status/desiredNumberScheduled" : "/spec/replicas")
        .asInt(0);
  }

  private static int ready(KubeObject workload) {
    return workload
        .tree()
        .at(isDaemonSet(workload) ? "/status/numberReady" : "/status/readyReplicas")
        .asInt(0);
  }

  private static boolean isDaemonSet(KubeObject workload) {
    return workload.id().kind().equals("DaemonSet");
  }
}
