package dev.mainstay.cluster.status;

import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.autopilot.logbook.LogbookError;
import dev.mainstay.cluster.autopilot.logbook.LogbookStore;
import dev.mainstay.cluster.autopilot.logbook.OutdatedFile;
import dev.mainstay.cluster.causes.ApiOutage;
import dev.mainstay.cluster.causes.FindOutages;
import dev.mainstay.cluster.causes.Outage;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.certificates.ObserveCertificates;
import dev.mainstay.cluster.checks.cluster.ClusterHealth;
import dev.mainstay.cluster.checks.hosts.HostHealth;
import dev.mainstay.cluster.checks.hosts.MeasureTunnels;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.objects.AdminAccess;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.remote.Background;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.remote.SingleFlight;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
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

  /** How many hosts are inspected at the same time. */
  private static final int WINDOW = 128;

  private final Hosts hosts;
  private final Clock clock;
  private final Observe observe;
  private final FindOutages outages;
  private final SingleFlight<NodeSpec, Seen> looks = new SingleFlight<>();
  private final SingleFlight<NodeSpec, Optional<ClusterApi>> questions = new SingleFlight<>();
  private final List<StatusProbe> features;
  private final Map<NodeName, Duration> responseTimes = new ConcurrentHashMap<>();

  /** Shows nothing yet. What {@code hosts} are not logged in to counts into the patience. */
  public ShowStatus(Hosts hosts, Clock clock) {
    this.hosts = hosts;
    this.clock = clock;
    this.features =
        Features.ALL.stream().map(feature -> feature.statusProbe(hosts, clock)).toList();
    this.outages = new FindOutages(hosts, clock);
    this.observe = Features.snapshot(new Observe(hosts, clock));
  }

  /** The result for one host, which is partial if the inspection failed midway. */
  private record Seen(
      Optional<HostFacts> facts,
      HostHealth health,
      Optional<HostCertificates> certificates,
      Optional<Failure> failure) {
    static Seen nothing(Failure why) {
      return new Seen(Optional.empty(), HostHealth.NONE, Optional.empty(), Optional.of(why));
    }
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
    Map<NodeName, HostHealth> healths = new HashMap<>();
    Map<NodeName, HostCertificates> certificates = new HashMap<>();
    features.forEach(feature -> feature.begin(file));
    ClusterFacts facts = observe(file, patience, healths, certificates);
    facts.requireManaged(file);
    ClusterSpec spec = EffectiveSpec.of(file, facts);
    ClusterState cluster = new ClusterState(file, spec, facts);
    List<Problem> probes = new ArrayList<>(new MeasureTunnels(hosts).check(spec, facts, healths));
    List<StatusProbe.Findings> findings =
        FanOut.map(features, feature -> feature.finish(cluster, patience));
    findings.forEach(part -> probes.addAll(part.problems()));
    known.forEach(problem -> probes.removeIf(other -> other.code().equals(problem.code())));
    probes.addAll(known);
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
                certificates,
                clock.instant(),
                probes,
                found)
            .with(findings));
  }

  private ClusterFacts observe(
      ClusterSpec spec,
      Duration patience,
      Map<NodeName, HostHealth> healths,
      Map<NodeName, HostCertificates> certificates)
      throws InterruptedException {
    Map<NodeName, HostFacts> facts = new HashMap<>();
    Map<NodeName, Failure> unreachable = new HashMap<>();
    // a host's time limit begins when its turn does
    Iterator<Seen> all =
        FanOut.map(spec.nodes(), WINDOW, node -> seeWithin(spec, node, patience)).iterator();
    for (NodeSpec node : spec.nodes()) {
      Seen seen = all.next();
      seen.facts().ifPresent(host -> facts.put(node.name(), host));
      seen.certificates().ifPresent(found -> certificates.put(node.name(), found));
      seen.failure().ifPresent(why -> unreachable.put(node.name(), why));
      healths.put(node.name(), seen.health());
    }
    Optional<ClusterApi> api =
        Observe.askAny(
            Observe.ready(spec, facts), patience, master -> askWithPatience(spec, master));
    if (!Observe.ready(spec, facts).contains(spec.masters().getFirst())) {
      // The next inspection must not use this early answer.
      questions.take(spec.masters().getFirst(), Duration.ZERO);
    }
    ClusterFacts seen = new ClusterFacts(facts, unreachable, api);
    return api.isPresent() || ApiOutage.isConfirmed(spec, seen, healths)
        ? seen
        : new ClusterFacts(facts, unreachable, askSlowMasters(spec, seen, patience));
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

  private Seen seeWithin(ClusterSpec spec, NodeSpec node, Duration patience)
      throws InterruptedException {
    Duration expected = responseTimes.getOrDefault(node.name(), Duration.ZERO).multipliedBy(2);
    Duration limit =
        Duration.ofMillis(
            Math.max(patience.toMillis(), Math.min(expected.toMillis(), SLOW_HOST.toMillis())));
    looks.begin(node, () -> see(spec, node));
    return looks
        .take(node, limit)
        .orElseGet(() -> Seen.nothing(ClusterHealth.timedOut(node, limit)));
  }

  private Optional<ClusterApi> askWithPatience(ClusterSpec spec, NodeSpec master)
      throws InterruptedException {
    questions.begin(master, () -> observe.ask(spec, master));
    Duration limit = ANSWER.plus(ANSWER_PER_NODE.multipliedBy(spec.nodes().size()));
    return questions.take(master, limit).flatMap(answer -> answer);
  }

  private Seen see(ClusterSpec spec, NodeSpec node) throws InterruptedException {
    Instant start = clock.instant();
    Optional<HostFacts> facts = Optional.empty();
    HostHealth health = HostHealth.NONE;
    try {
      hosts.login(node);
      // In a large cluster, this answer would be old by the time that all hosts have responded.
      if (node.equals(spec.masters().getFirst()) && spec.nodes().size() <= WINDOW) {
        questions.begin(node, () -> observe.ask(spec, node));
      }
      Background<HostHealth> proxy = Background.start(() -> health(node));
      Background<HostCertificates> files =
          Background.start(
              () -> new ObserveCertificates(hosts, ObserveCertificates.Extent.DISK).of(node));
      HostFacts host = observe.host(spec, node, Duration.ZERO);
      facts = Optional.of(host);
      health = proxy.result();
      HostCertificates certificates = host.isNode() ? files.result() : HostCertificates.NONE;
      responseTimes.put(node.name(), Duration.between(start, clock.instant()));
      return new Seen(facts, health, Optional.of(certificates), Optional.empty());
    } catch (Failure failure) {
      responseTimes.remove(node.name());
      return new Seen(facts, health, Optional.empty(), Optional.of(failure));
    }
  }

  private HostHealth health(NodeSpec node) throws InterruptedException {
    try {
      Output output =
          hosts.login(node).query(RemoteCommand.of(Scripts.script("checks/hosts/health")));
      return output.isSuccess() ? HostHealth.parse(output.stdout()) : HostHealth.NONE;
    } catch (Failure lost) {
      return HostHealth.NONE;
    }
  }
}
