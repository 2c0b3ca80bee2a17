package dev.mainstay.cluster.status;

import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.causes.ApiOutage;
import dev.mainstay.cluster.causes.FindOutages;
import dev.mainstay.cluster.causes.Outage;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.checks.hosts.HostHealth;
import dev.mainstay.cluster.checks.hosts.MeasureTunnels;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.logbook.LogbookError;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.logbook.OutdatedFile;
import dev.mainstay.cluster.objects.AdminAccess;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.remote.SingleFlight;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Mutable: inspects the health of a cluster, once or repeatedly. Changes nothing. An unresponsive
 * host delays the result for a limited time. The result then covers the other hosts, and a late
 * response is used in the next inspection.
 */
public final class ShowStatus {
  /** A member that is dead keeps etcdctl for three seconds, and then it answers. */
  private static final Duration ANSWER = Duration.ofSeconds(5);

  /** The answer contains every Node. */
  private static final Duration ANSWER_PER_NODE = Duration.ofMillis(5);

  /**
   * A host that is known to be slow gets up to this long, even if the caller's timeout is shorter.
   */
  private static final Duration SLOW_HOST = Duration.ofSeconds(10);

  /** The hosts of a cluster up to this size are inspected at the same time. */
  private static final int SMALL = 64;

  private final Hosts hosts;
  private final Clock clock;
  private final List<Problem> warnings;
  private final Observe observe;
  private final FindOutages outages;
  private final SingleFlight<NodeSpec, HostFacts> looks = new SingleFlight<>();
  private final SingleFlight<NodeSpec, Optional<ClusterApi>> questions = new SingleFlight<>();
  private final List<StatusProbe> features;
  private final Map<NodeName, Duration> responseTimes = new ConcurrentHashMap<>();

  /** Shows nothing yet. What {@code hosts} are not logged in to counts into the patience. */
  public ShowStatus(Hosts hosts, Clock clock) {
    this(hosts, clock, List.of());
  }

  /** The same with {@code warnings} that were found earlier, and that every status includes. */
  public ShowStatus(Hosts hosts, Clock clock, List<Problem> warnings) {
    this.warnings = warnings;
    this.hosts = hosts;
    this.clock = clock;
    this.features =
        Features.ALL.stream().map(feature -> feature.statusProbe(hosts, clock)).toList();
    this.outages = new FindOutages(hosts, clock);
    this.observe = Features.snapshot(new Observe(hosts, clock));
  }

  /**
   * The result of one inspection.
   *
   * @param facts what was observed
   * @param status the health derived from the facts
   */
  public record Look(ClusterFacts facts, ClusterStatus status) {}

  /**
   * The condition of {@code spec}'s cluster, its nodes in the file's order. It does not wait for
   * the steps of a run. It includes the moves and replacements by autopilot that the file is
   * missing.
   *
   * @param patience how long each host is waited for; one that takes longer counts as unreachable.
   *     A host that was slow in the previous inspection gets twice the time that it needed then, up
   *     to 10 seconds.
   */
  public ClusterStatus show(ClusterSpec spec, Duration patience) throws InterruptedException {
    Look look = look(spec, patience);
    List<Problem> outdated =
        look.status().problems().stream()
            .filter(problem -> problem.code() == LogbookError.CLUSTER_FILE_OUTDATED)
            .toList();
    if (outdated.isEmpty()) {
      return look.status();
    }
    // Judged by the old file, a spare that has joined would be an intruder to remove.
    ClusterSpec current =
        OutdatedFile.withReplacements(
            spec,
            new LogbookStore(hosts).read(look.facts().reachable(spec.masters())).logbook(),
            look.facts().hosts()::containsKey);
    return current.equals(spec) ? look.status() : look(current, patience, outdated).status();
  }

  /** The condition of exactly the nodes in {@code file}, with what it follows from. */
  public Look look(ClusterSpec file, Duration patience) throws InterruptedException {
    return look(file, patience, List.of());
  }

  /** {@code known} takes the place of the features' problems that have the same code. */
  private Look look(ClusterSpec file, Duration patience, List<Problem> known)
      throws InterruptedException {
    features.forEach(feature -> feature.begin(file));
    ClusterFacts seen = snapshot(file, patience);
    Map<NodeName, HostHealth> healths = new HashMap<>();
    for (NodeSpec node : file.nodes()) {
      healths.put(
          node.name(),
          seen.host(node.name()).map(host -> HostHealth.of(host.report())).orElse(HostHealth.NONE));
    }
    ClusterFacts facts =
        seen.api().isPresent() || ApiOutage.isConfirmed(file, seen, healths)
            ? seen
            : new ClusterFacts(
                seen.hosts(), seen.unreachable(), askSlowMasters(file, seen, patience));
    facts.requireManaged(file);
    ClusterSpec spec = EffectiveSpec.of(file, facts);
    ClusterState cluster = new ClusterState(file, spec, facts);
    List<Problem> probes = new ArrayList<>(new MeasureTunnels(hosts).check(spec, facts, healths));
    List<StatusProbe.Findings> findings =
        FanOut.map(features, feature -> feature.finish(cluster, patience));
    findings.forEach(part -> probes.addAll(part.problems()));
    known.forEach(problem -> probes.removeIf(other -> other.code().equals(problem.code())));
    probes.addAll(known);
    probes.addAll(warnings);
    facts.pendingAdoption(file).ifPresent(probes::add);
    if (AdminAccess.isLost(hosts, spec, facts)) {
      probes.add(AdminAccess.problem(spec));
    }
    List<Outage> found = outages.find(spec, facts, patience, probes::add);
    return new Look(
        facts,
        AssessStatus.status(
                cluster,
                Features.files(spec),
                healths,
                HostCertificates.ofNodes(facts.hostsOf(file.nodes())),
                clock.instant(),
                probes,
                found)
            .with(findings));
  }

  private ClusterFacts snapshot(ClusterSpec spec, Duration patience) throws InterruptedException {
    ClusterFacts facts =
        Observe.snapshot(
            spec,
            node -> seeWithin(spec, node, patience),
            master -> askWithPatience(spec, master),
            patience);
    if (!Observe.ready(spec, facts.hosts()).contains(spec.masters().getFirst())) {
      // The next inspection must not use this early answer.
      questions.take(spec.masters().getFirst(), Duration.ZERO);
    }
    return facts;
  }

  /** Gives the API more time, and also queries it on masters that were too slow to inspect. */
  private Optional<ClusterApi> askSlowMasters(
      ClusterSpec spec, ClusterFacts facts, Duration patience) throws InterruptedException {
    List<NodeSpec> masters =
        spec.masters().stream()
            .filter(master -> facts.isReady(master) || ApiOutage.mayBeRunning(facts, master))
            .toList();
    masters.forEach(master -> questions.begin(master, () -> observe.ask(spec, master)));
    Duration limit = ANSWER.plus(patience.multipliedBy(2));
    return Observe.askAny(
        masters, Duration.ZERO, master -> questions.take(master, limit).flatMap(answer -> answer));
  }

  /** The time limit of a host begins with its turn. */
  private HostFacts seeWithin(ClusterSpec spec, NodeSpec node, Duration patience)
      throws InterruptedException {
    Duration expected = responseTimes.getOrDefault(node.name(), Duration.ZERO).multipliedBy(2);
    Duration limit =
        Duration.ofMillis(
            Math.max(patience.toMillis(), Math.min(expected.toMillis(), SLOW_HOST.toMillis())));
    looks.begin(node, () -> see(spec, node));
    return looks.take(node, limit).orElseThrow(() -> ClusterHealth.timedOut(node, limit));
  }

  private Optional<ClusterApi> askWithPatience(ClusterSpec spec, NodeSpec master)
      throws InterruptedException {
    questions.begin(master, () -> observe.ask(spec, master));
    Duration limit = ANSWER.plus(ANSWER_PER_NODE.multipliedBy(spec.nodes().size()));
    return questions.take(master, limit).flatMap(answer -> answer);
  }

  private HostFacts see(ClusterSpec spec, NodeSpec node) throws InterruptedException {
    Instant start = clock.instant();
    try {
      hosts.login(node);
      // In a large cluster, this answer would be old by the time that all hosts have responded.
      if (node.equals(spec.masters().getFirst()) && spec.nodes().size() <= SMALL) {
        questions.begin(node, () -> observe.ask(spec, node));
      }
      HostFacts host = observe.probedHost(spec, node);
      responseTimes.put(node.name(), Duration.between(start, clock.instant()));
      return host;
    } catch (Failure failure) {
      responseTimes.remove(node.name());
      throw failure;
    }
  }
}
