package dev.mainstay.cluster.changes;

import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.health.NodeFaults;
import dev.mainstay.cluster.hosts.containerd.RegistryCredentials;
import dev.mainstay.cluster.hosts.preflight.CheckAddressPool;
import dev.mainstay.cluster.hosts.preflight.CheckDirectRoutes;
import dev.mainstay.cluster.hosts.preflight.CheckDisks;
import dev.mainstay.cluster.hosts.preflight.CheckMtu;
import dev.mainstay.cluster.hosts.preflight.CheckPorts;
import dev.mainstay.cluster.hosts.preflight.Preflight;
import dev.mainstay.cluster.nodes.remove.RoleChanges;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Checks that all hosts in a cluster file meet the requirements of their nodes. Changes nothing.
 */
public record CheckHosts(Hosts hosts, Clock clock) {

  /**
   * The problems of hosts, errors and warnings, in the file's order.
   *
   * @throws Failure.Unreachable with all hosts that cannot be looked at
   */
  public List<Problem> check(ClusterSpec spec) throws InterruptedException {
    RegistryCredentials.requireCertificates(spec);
    ClusterFacts seen = Features.snapshot(new Observe(hosts, clock)).all(spec);
    ClusterFacts facts = seen.leaving(RoleChanges.hostsAfterReset(spec, seen), List.of());
    List<Problem> problems = new ArrayList<>(Preflight.check(spec, facts));
    problems.addAll(new CheckPorts(hosts).check(spec, facts));
    problems.addAll(new CheckDisks(hosts).check(spec, facts));
    problems.addAll(CheckMtu.aboveInterfaces(spec, facts));
    problems.addAll(new CheckMtu(hosts).betweenNodes(spec, facts));
    ClusterSpec effective =
        EffectiveSpec.of(
            spec, facts, spec.adopt().map(ClusterIds::ofAdopted).orElseGet(ClusterIds::generate));
    problems.addAll(ofFeatures(new ClusterState(spec, effective, facts), Feature.Purpose.CHECK));
    problems.addAll(NodeFaults.all(spec, facts));
    facts.pendingAdoption(spec).ifPresent(problems::add);
    if (!facts.unreachable().isEmpty()) {
      throw unreachable(facts, problems);
    }
    return problems;
  }

  /**
   * The checks of a plan, which leave out slow measurements. Returns warnings, and throws if there
   * is an error.
   */
  List<Problem> beforePlan(ClusterState cluster) throws InterruptedException {
    ClusterSpec spec = cluster.spec();
    ClusterFacts facts = cluster.facts();
    List<Problem> problems = new ArrayList<>(Preflight.check(cluster.file(), facts));
    problems.addAll(CheckMtu.aboveInterfaces(spec, facts));
    problems.addAll(new CheckDirectRoutes(hosts).check(spec, facts));
    problems.addAll(new CheckAddressPool(hosts).check(spec, facts));
    problems.addAll(ofFeatures(cluster, Feature.Purpose.PLAN));
    requireNoErrors(problems);
    problems.addAll(new CheckPorts(hosts).check(spec, facts));
    requireNoErrors(problems);
    RegistryCredentials.requireAll(spec, System.getenv());
    NodeFaults.all(spec, facts).forEach(fault -> problems.add(fault.asWarning()));
    return problems;
  }

  private List<Problem> ofFeatures(ClusterState cluster, Feature.Purpose purpose)
      throws InterruptedException {
    List<Problem> problems = new ArrayList<>();
    for (Feature feature : Features.ALL) {
      problems.addAll(feature.preflight(hosts, cluster, purpose));
    }
    return problems;
  }

  /** Also lists the problems of the other hosts, so that one run reports everything. */
  private static Failure unreachable(ClusterFacts facts, List<Problem> problems) {
    List<Message> lines = new ArrayList<>();
    new TreeMap<>(facts.unreachable()).values().forEach(failure -> lines.add(failure.report()));
    problems.forEach(problem -> lines.add(problem.report()));
    return new Failure.Unreachable(
        ObservationError.HOSTS_UNREACHABLE,
        Message.join("\n", lines),
        "Fix the problems above, then run the same command again.",
        true);
  }

  /** Throws {@link Failure.PreflightFailed} if any of {@code problems} is an error. */
  public static void requireNoErrors(List<Problem> problems) {
    List<Problem> errors = problems.stream().filter(Problem::isError).toList();
    if (!errors.isEmpty()) {
      throw new Failure.PreflightFailed(
          ChangeError.PREFLIGHT_FAILED,
          Message.of("some hosts failed the preflight checks\n%s", ProblemSummary.report(errors)),
          "Nothing was changed. Fix these problems, then run the same command again.",
          errors);
    }
  }
}
