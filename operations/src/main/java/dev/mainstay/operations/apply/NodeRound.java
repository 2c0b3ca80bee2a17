package dev.mainstay.operations.apply;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.changes.ApplyContext;
import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.changes.RequireConsent;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.controller.report.Work;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.Preview;
import dev.mainstay.operations.run.Round;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Mutable: an ordinary plan for nodes whose machines exist. It repairs, joins, upgrades or removes
 * them. A partial plan, and an upgrade to an intermediate version, need a further round.
 */
public final class NodeRound implements Round {
  /** Chooses the round that follows. */
  public interface Next {
    Optional<Round> after(NodeRound round, PlanResult result) throws InterruptedException;
  }

  private final ManagedCluster cluster;
  private final RunOptions request;
  private final BiFunction<RunOptions, Consent.Level, ApplyContext> context;
  private final Next next;
  private Optional<Changes> planned = Optional.empty();

  /**
   * Prepares a round.
   *
   * @param request what is left of the whole command
   * @param context selects this round's share of the request
   */
  public NodeRound(
      ManagedCluster cluster,
      RunOptions request,
      BiFunction<RunOptions, Consent.Level, ApplyContext> context,
      Next next) {
    this.cluster = cluster;
    this.request = request;
    this.context = context;
    this.next = next;
  }

  /** The first round of an apply that leaves the provider alone. */
  public static NodeRound of(ManagedCluster cluster, RunOptions request) {
    return new NodeRound(cluster, request, ApplyContext::of, NodeRound::sequel);
  }

  @Override
  public ManagedCluster cluster() {
    return cluster;
  }

  @Override
  public Set<NodeName> replaced() {
    return context.apply(request, Consent.Level.NONE).options().replaced();
  }

  /** Refuses what a run would refuse, but takes no lock. */
  public Preview preview(Consent.Level level, boolean withDiff) throws InterruptedException {
    ApplyContext run = context.apply(request, level);
    run.options().requireNodesIn(cluster.spec());
    try (Hosts hosts = cluster.connect(replaced())) {
      Changes changes = cluster.changes(hosts).plan(cluster.spec(), cluster.bundles(), run);
      new RequireConsent(changes, run).forAll();
      return new Preview(
          new DescribeChanges(cluster, request, changes).proposal(List.of()),
          withDiff ? changes.fileDiffs(hosts) : List.of(),
          removed(changes),
          changes.isPartial());
    }
  }

  private static List<String> removed(Changes changes) {
    return Stream.concat(
            changes.removed().stream().map(NodeName::value), changes.removedAddons().stream())
        .distinct()
        .toList();
  }

  @Override
  public LockedPlan open(Hosts hosts, Consent.Level level) throws InterruptedException {
    ApplyContext share = context.apply(request, level);
    ApplyChanges.Run run = cluster.changes(hosts).begin(cluster.spec(), cluster.bundles(), share);
    Changes changes = run.changes();
    planned = Optional.of(changes);
    List<Message> unknown =
        share.options().removable().stream()
            .filter(name -> !share.hasAllowed(name) && !removed(changes).contains(name.value()))
            .filter(name ->
                changes.plan().steps().stream().noneMatch(step -> step.node().equals(name.value())))
            .sorted()
            .map(name -> Message.of("%s is neither in the cluster file nor in the cluster.", name))
            .toList();
    try {
      return LockedPlan.of(
          run,
          new DescribeChanges(cluster, request, changes).proposal(unknown),
          RequestJournal.write(request));
    } catch (RuntimeException | InterruptedException refused) {
      run.close();
      throw refused;
    }
  }

  @Override
  public Optional<Round> next(PlanResult result) throws InterruptedException {
    return next.after(this, result);
  }

  /** The same round for the rest of the request; empty unless the nodes need another plan. */
  public Optional<Round> sequel(PlanResult result) {
    return result.isDone()
            && request.only().isEmpty()
            && !planned.orElseThrow().completes(cluster.spec())
        ? Optional.of(new NodeRound(cluster, rest(), context, next))
        : Optional.empty();
  }

  /** What is left of the request if the plan has succeeded. */
  public RunOptions rest() {
    return planned.map(changes -> request.after(changes, cluster.spec())).orElse(request);
  }

  @Override
  public Work work() {
    Changes changes = planned.orElseThrow();
    return changes.isPartial()
        ? Work.REPAIRS
        : changes.completes(cluster.spec()) ? Work.SERVERS : Work.UPGRADE;
  }
}
