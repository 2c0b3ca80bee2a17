package dev.mainstay.features.autopilot;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.logbook.OutdatedFile;
import dev.mainstay.cluster.network.dns.DnsFeature;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.stored.StoredFeature;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.autopilot.alerts.MasterRoster;
import dev.mainstay.features.autopilot.alerts.Target;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.features.autopilot.replacement.Evidence;
import dev.mainstay.features.autopilot.replacement.LiveEvidence;
import dev.mainstay.features.autopilot.replacement.ReplacementError;
import dev.mainstay.features.autopilot.replacement.Replacements;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Keeps the logbook current, and replaced machines out of the cluster. */
public final class AutopilotFeature implements Feature {
  /** The phase that stores the logbook. */
  public static final String PHASE = "cluster/autopilot";

  @Override
  public Optional<Class<? extends Feature>> precedes() {
    return Optional.of(DnsFeature.class);
  }

  @Override
  public List<String> paths() {
    return List.of(LogbookStore.PATH);
  }

  @Override
  public void observe(Observation observation) {
    PlanInput input = observation.input();
    Logbook logbook = logbook(input);
    if (logbook.exists() || !input.spec().get(AutopilotKeys.AUTOPILOT).isOff()) {
      observation.record(AppliedSpec.of(input.cluster().file()));
    }
    RetiredNodes.query(observation.hosts(), input.cluster(), logbook)
        .ifPresent(observation::record);
  }

  private static Logbook logbook(PlanInput input) {
    return input.find(Logbook.class).orElse(Logbook.NONE);
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    List<Problem> kept =
        input.find(RetiredNodes.class).map(RetiredNodes::problems).orElse(List.of());
    if (input.scope().logged().isPresent()) {
      return kept;
    }
    return Stream.of(
            kept.stream(),
            assess(input.cluster()).stream(),
            logbook(input).failure().stream(),
            logbook(input).progress().stream())
        .flatMap(problems -> problems)
        .toList();
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return Stream.concat(uselessSettings(cluster).stream(), lostLogbooks(cluster)).toList();
  }

  private static Stream<Problem> lostLogbooks(ClusterState cluster) {
    List<HostFacts> masters =
        cluster.facts().hostsOf(cluster.spec().masters()).filter(HostFacts::isProvisioned).toList();
    Predicate<HostFacts> hasLogbook = host -> host.installed().hasFile(LogbookStore.PATH);
    return masters.stream()
        .filter(hasLogbook.negate())
        .filter(_ -> masters.stream().anyMatch(hasLogbook))
        .map(host ->
            Problem.warning(
                StatusError.CONFIGURATION_DRIFT,
                host.node().value(),
                LogbookStore.PATH + " is missing",
                ClusterHealth.REPAIR));
  }

  private static List<Problem> uselessSettings(ClusterState cluster) {
    ClusterSpec spec = cluster.spec();
    if (spec.get(AutopilotKeys.AUTOPILOT).replace().isEmpty()
        || cluster.facts().hosts().isEmpty()) {
      return List.of();
    }
    if (!spec.get(FailoverKeys.FAILOVER).isFast() || spec.masters().size() < 2) {
      return List.of(
          Problem.warning(
              ReplacementError.AUTOPILOT_CANNOT_REPLACE,
              "autopilot.replace",
              "has no effect, because no node can be declared dead",
              spec.masters().size() < 2 ? "Use three masters." : "Set `failover.fast` to true."));
    }
    return spec.spares().isEmpty() && spec.get(NodeGroups.KEY).groups().isEmpty()
        ? List.of(
            Problem.warning(
                ReplacementError.AUTOPILOT_CANNOT_REPLACE,
                "autopilot.replace",
                "has no effect, because the cluster has no spare",
                "Add a machine under `spares`."))
        : List.of();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(
                Section.START,
                plan -> plan.input().find(RetiredNodes.class).ifPresent(nodes -> nodes.plan(plan)))
            .reportedAs(AutopilotError.REPLACED_NODE_KEPT)
            .phase(
                RetiredNodes.PHASE,
                "keep replaced machines out of the cluster",
                Milestone.SETTINGS_STORED),
        new PlanTask(Section.WORKLOADS, AutopilotFeature::store)
            .reportedAs(StatusError.CONFIGURATION_DRIFT)
            .when(Planning::knowsApi)
            .phase(PHASE, "record the configuration for autopilot"));
  }

  private static void store(Planning plan) {
    Optional<Logbook.Applied> applied = plan.input().find(Logbook.Applied.class);
    if (applied.isEmpty()) {
      return;
    }
    Logbook logbook = logbook(plan.input());
    StoreApplied action = new StoreApplied(applied.get(), plan.input().scope().logged().isEmpty());
    boolean isOnAll =
        plan.facts()
            .hostsOf(plan.spec().masters())
            .allMatch(host -> host.isNode() && host.installed().hasFile(LogbookStore.PATH));
    if (!isOnAll || !action.applyTo(logbook, plan.spec()).equals(logbook)) {
      String what = "store the cluster configuration in autopilot's logbook on the masters";
      Set<String> after = StoredFeature.prerequisites(plan);
      plan.draft()
          .add(PHASE, Steps.onCluster(PHASE, AutopilotReason.LOGBOOK_DIFFERS, what, after, action));
    }
  }

  /** {@code isFromFile} is false if the configuration comes from the logbook itself. */
  private record StoreApplied(Logbook.Applied applied, boolean isFromFile)
      implements RunnableAction {
    Logbook applyTo(Logbook logbook, ClusterSpec spec) {
      Logbook next = logbook.storing(applied, name -> spec.node(new NodeName(name)).isPresent());
      return !isFromFile || next.equals(logbook) ? next : next.takenOver();
    }

    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      LogbookStore store = new LogbookStore(context.remote());
      List<NodeSpec> masters = context.facts().reachable(context.spec().masters());
      LogbookStore.Reading reading =
          store.read(masters).requireMajorityOf(context.spec().withNodes(masters));
      store.write(
          reading,
          applyTo(reading.logbook(), context.spec()),
          masters.size(),
          context.observe().clock().instant());
      return true;
    }
  }

  @Override
  public List<Problem> probe(Hosts hosts, ClusterState cluster) throws InterruptedException {
    try {
      LogbookStore.Reading reading = new LogbookStore(hosts).read(cluster.spec(), cluster.facts());
      Logbook logbook = reading.logbook();
      List<Problem> problems = new ArrayList<>();
      Stream.of(
              OutdatedFile.problem(cluster.file(), logbook, cluster.facts().hosts()::containsKey),
              reading.pause().problem(),
              logbook.failure(),
              logbook.progress())
          .flatMap(Optional::stream)
          .forEach(problems::add);
      RetiredNodes.query(hosts, cluster, logbook)
          .ifPresent(nodes -> problems.addAll(nodes.problems()));
      problems.addAll(outlooks(hosts, cluster, reading));
      problems.addAll(
          new MasterRoster(hosts, reading.masters())
              .problems(Target.of(cluster.spec().get(AutopilotKeys.AUTOPILOT).alerts())));
      return problems;
    } catch (Failure unknown) {
      return List.of(unknown.asProblem().asWarning());
    }
  }

  /** What will become of each missing node. A healthy cluster needs no query for this. */
  private static List<Problem> outlooks(
      Hosts hosts, ClusterState cluster, LogbookStore.Reading reading) throws InterruptedException {
    ClusterFacts facts = cluster.facts();
    Logbook logbook = reading.logbook();
    if (!logbook.exists()
        || (facts.unreachable().isEmpty()
            && facts.api().stream()
                .flatMap(api -> api.nodes().stream())
                .allMatch(ClusterApi.KubeNode::ready))) {
      return List.of();
    }
    AppliedSpec applied = new AppliedSpec(logbook, cluster.file());
    ClusterSpec spec = applied.toObserve(logbook.pending());
    if (spec.get(AutopilotKeys.AUTOPILOT).replace().isEmpty()) {
      return List.of();
    }
    // The status has already waited for the nodes that are unreachable at these addresses.
    Map<NodeName, Integer> present = new HashMap<>();
    Set<NodeName> missing = new HashSet<>();
    Map<NodeName, Failure> unknown = new HashMap<>();
    for (NodeSpec node : spec.nodes()) {
      Failure failure = facts.unreachable().get(node.name());
      if (failure == null
          || cluster
              .spec()
              .node(node.name())
              .filter(own -> own.address().equals(node.address()))
              .isEmpty()) {
        present.put(node.name(), 0);
      } else if (failure.isRetryable() || failure.isOtherMachine()) {
        missing.add(node.name());
      } else {
        unknown.put(node.name(), failure);
      }
    }
    Clock clock = Clock.systemUTC();
    Evidence evidence =
        new LiveEvidence(
            hosts,
            spec,
            () -> applied.toPlan(logbook.pending()),
            new FindNodes.Presence(present, missing, unknown),
            clock);
    return Replacements.explain(spec, reading, evidence, clock.instant());
  }
}
