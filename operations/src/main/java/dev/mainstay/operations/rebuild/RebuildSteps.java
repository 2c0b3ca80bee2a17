package dev.mainstay.operations.rebuild;

import dev.mainstay.cluster.changes.ApplyContext;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.etcd.RebuildSource;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.features.ingress.PublicAddresses;
import dev.mainstay.features.volumes.rebuild.ClaimData;
import dev.mainstay.features.volumes.rebuild.FindBackups;
import dev.mainstay.features.volumes.rebuild.RebuildError;
import dev.mainstay.features.volumes.rebuild.RebuildRecord;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.apply.NodeRound;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Outline;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.Round;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.servers.RebuildServers;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Mutable: the steps of the outline of a rebuild. Each stands for the rounds of an apply. */
final class RebuildSteps {
  private final List<Step<Action>> steps = new ArrayList<>();
  private ManagedCluster target;
  private Optional<RebuildServers> unlocated = Optional.empty();
  private Optional<Proposal> lastApply = Optional.empty();

  /** Observes, and returns the first round of a step. */
  private interface Start {
    Round run() throws InterruptedException;
  }

  /** {@code diff} has the lines that a plan shows below the step. */
  private record Part(List<String> diff, Start start) implements Outline.Part {
    @Override
    public Round first() throws InterruptedException {
      return start.run();
    }

    @Override
    public List<String> signature() {
      return diff;
    }
  }

  /** {@code cluster} must have its nodes, unless {@link #createServers} follows. */
  RebuildSteps(ManagedCluster cluster) {
    this.target = cluster;
  }

  /** Adds the step for the missing servers, and returns its own plan. */
  Proposal createServers(RebuildServers servers, PlanRunner runner) throws InterruptedException {
    unlocated = Optional.of(servers);
    RebuildServers.Creation creation = servers.plan(runner);
    if (!creation.proposal().plan().isEmpty()) {
      add(
          "servers",
          "create the missing servers",
          lines(creation.proposal(), step -> !step.id().endsWith("/boot")),
          creation::round);
    }
    return creation.proposal();
  }

  /** The plan for a cluster without any master. */
  Plan<Action> begin(
      RebuildSource source, FindBackups backups, List<ClaimData> claims, List<NodeSpec> survivors) {
    add(
        "etcd",
        "create the first master from the etcd backup " + source.name(),
        List.of(),
        () -> {
          if (unlocated.isPresent()) {
            target = unlocated.get().afterCreation();
          }
          ClusterSpec spec = target.spec();
          RebuildRecord rebuild =
              new RebuildRecord(
                  source.backup().clusterId(),
                  target.clock().instant().getEpochSecond(),
                  spec.nodes().stream().map(node -> node.name().value()).toList(),
                  survivors.stream().map(node -> spec.kubernetesName(node).value()).toList(),
                  claims,
                  spec.has(BuiltInAddon.LOCAL_STORAGE)
                      ? RebuildRecord.Stage.BEGUN
                      : RebuildRecord.Stage.FILLED);
          return new FirstMaster(
              target,
              source.backup(),
              remote -> {
                backups.blockLostDirectories(remote, spec.nodes());
                rebuild.save(remote, spec.masters().getFirst());
              });
        });
    return rest(claims, List.of(), () -> new JoinNodes(target));
  }

  /** The plan that is left once the first master runs. */
  Plan<Action> resume(RebuildRecord.Stored begun, Set<String> accepted)
      throws InterruptedException {
    // A cluster that has been serving gets no change that its plan does not show.
    List<String> changes =
        begun.content().hasWork()
            ? List.of()
            : lines(
                NodeRound.of(target, RunOptions.NONE).preview(Consent.Level.NONE, false).proposal(),
                step -> !step.action().isLook());
    return rest(
        begun.content().resumed(accepted).claims(),
        changes,
        () -> {
          try (Hosts hosts = target.connect();
              ClusterLock _ = target.lock(hosts)) {
            RemoteScripts remote = new RemoteScripts(hosts);
            // Another run may have made progress since the plan was made.
            Optional<RebuildRecord.Stored> current = RebuildRecord.read(remote, begun.master());
            if (current.isPresent()) {
              current.get().content().resumed(accepted).save(remote, begun.master());
            }
          }
          return new JoinNodes(target);
        });
  }

  private static List<String> lines(Proposal proposal, Predicate<Step<Action>> isShown) {
    return proposal.plan().steps().stream()
        .filter(isShown)
        .map(step -> (step.node().isEmpty() ? "" : step.node() + ": ") + step.what())
        .toList();
  }

  private Plan<Action> rest(List<ClaimData> claims, List<String> changes, Start join) {
    add(
        "nodes",
        claims.isEmpty()
            ? "join the other nodes, and apply the cluster file"
            : "join the other nodes, restore the volumes, and apply the cluster file",
        Stream.concat(
                claims.stream().map(claim -> claim.claim() + " " + claim.describe()),
                changes.stream())
            .toList(),
        join);
    add(
        "verify",
        "verify the cluster, and repair what is left",
        List.of(),
        () ->
            new NodeRound(
                target,
                RunOptions.NONE,
                ApplyContext::of,
                (round, result) -> {
                  lastApply = Optional.of(result.proposal());
                  return round.sequel(result);
                }));
    return new Plan<>(List.of(new Phase<>("rebuild", "rebuild the cluster", steps)));
  }

  private void add(String name, String what, List<String> details, Start start) {
    Set<String> after = steps.isEmpty() ? Set.of() : Set.of(steps.getLast().id());
    steps.add(
        new Step<>(
            "rebuild/" + name,
            "",
            StepReason.RESTORE_ASKED,
            what,
            Disruption.NONE,
            after,
            new Part(details, start)));
  }

  /** Tells what the last apply has found, which includes the DNS records. */
  void conclude(RunObserver observer) {
    Proposal last = lastApply.orElseThrow();
    Map<Boolean, List<Problem>> warnings =
        last.warnings().stream()
            .collect(
                Collectors.partitioningBy(one -> one.code() == RebuildError.REBUILD_CLAIM_WAITS));
    warnings.getOrDefault(false, List.of()).forEach(warning -> observer.note(warning.report()));
    Optional.of(PublicAddresses.records(last.spec()).strip())
        .filter(text -> !text.isEmpty())
        .map(Message::from)
        .ifPresent(observer::note);
    Failure.throwIfPresent(refusal(warnings.getOrDefault(true, List.of())));
  }

  /** The failure for the problems of claims that wait for a decision. */
  static Optional<Failure> refusal(List<Problem> waiting) {
    return waiting.stream()
        .findFirst()
        .map(first ->
            new Failure.Refused(
                first.code(),
                waiting.stream()
                    .map(one -> one.where() + ": " + one.what())
                    .collect(Collectors.joining("\n")),
                first.remedy()));
  }
}
