package dev.mainstay.operations.rebuild;

import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.etcd.RebuildSource;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.volumes.rebuild.ClaimData;
import dev.mainstay.features.volumes.rebuild.FindBackups;
import dev.mainstay.features.volumes.rebuild.RebuildRecord;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.operations.run.ApplyLoop;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.Round;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.operations.servers.RebuildServers;
import dev.mainstay.ssh.Hosts;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Brings a cluster back from its backups after all its masters are lost.
 *
 * <pre>
 * 1. Open the etcd backup, and refuse unless the cluster is lost.
 * 2. Choose and check the backups of the volumes. One outline shows them, and the price.
 * 3. Create the missing servers.
 * 4. Record the choice on the first master, and create that master from the etcd backup.
 * 5. Join the other nodes. The record makes that apply restore the volumes.
 * 6. Apply once more, which verifies the result and deletes the record.
 * </pre>
 *
 * <p>A run that finds the record on a running master continues with step 5. No step deletes a
 * server.
 */
public final class RebuildOperation implements Operation {
  private static final String COMMAND = "rebuild";

  /** A larger backup would delay the rebuild, so the plan only checks that its objects exist. */
  private static final long LARGEST_READ = 100_000_000;

  private final ManagedCluster cluster;
  private final RebuildRequest request;
  private final Path localBackups;
  private final Set<NodeName> givenUp;

  /**
   * {@code cluster} does not need the nodes of its groups. The etcd backups in the directory {@code
   * localBackups} count besides those in the bucket.
   */
  public RebuildOperation(ManagedCluster cluster, RebuildRequest request, Path localBackups) {
    ManagedCluster written = cluster.asWritten();
    this.givenUp = RunOptions.NONE.replacing(request.replaced()).replacedServers(written.spec());
    Set<NodeName> listed = new HashSet<>(request.replaced());
    listed.removeAll(givenUp);
    RunOptions.NONE.replacing(listed).requireNodesIn(written.spec());
    this.cluster = written.replacing(listed);
    this.request = request;
    this.localBackups = localBackups;
  }

  @Override
  public Proposal plan() throws InterruptedException {
    try (RebuildSource source = open()) {
      PlanRunner unused =
          new PlanRunner(cluster, Approval.UNATTENDED, RunObserver.NONE, new StopSignal());
      return new Attempt(source, unused, RunObserver.NONE).proposal();
    }
  }

  @Override
  public RunResult run(Approval approval, RunObserver observer, StopSignal stop)
      throws InterruptedException {
    PlanRunner runner = new PlanRunner(cluster, approval, observer, stop);
    try (RebuildSource source = open()) {
      new ApplyLoop(runner, COMMAND).run(new Attempt(source, runner, observer));
    }
    return runner.result();
  }

  private RebuildSource open() throws InterruptedException {
    return RebuildSource.open(
        cluster.spec(),
        cluster.home(),
        cluster.clock(),
        request.identity(),
        request.at(),
        Optional.of(localBackups));
  }

  /** Mutable: the outline. It is made again after a question, but reads the bucket only once. */
  private final class Attempt implements Round {
    private final RebuildSource source;
    private final PlanRunner runner;
    private final RunObserver observer;
    private final Optional<ProvidedCluster> provided = ProvidedCluster.of(cluster);
    private Optional<FindBackups> backups = Optional.empty();
    private Optional<RebuildSteps> steps = Optional.empty();

    Attempt(RebuildSource source, PlanRunner runner, RunObserver observer) {
      this.source = source;
      this.runner = runner;
      this.observer = observer;
    }

    @Override
    public ManagedCluster cluster() {
      return cluster;
    }

    @Override
    public LockedPlan open(Hosts hosts, Consent.Level level) throws InterruptedException {
      return LockedPlan.withoutLock(PreparedPlan.of(proposal(), (_, _) -> Map.of()));
    }

    Proposal proposal() throws InterruptedException {
      Optional<RebuildServers> servers =
          provided.isEmpty()
              ? Optional.empty()
              : Optional.of(RebuildServers.find(provided.get(), givenUp, source));
      FindRemains.Remains remains =
          new FindRemains(
                  cluster,
                  servers.map(RebuildServers::machines).orElse(cluster.spec().nodes()),
                  givenUp)
              .find(source);
      RebuildSteps next =
          new RebuildSteps(
              servers
                  .flatMap(found ->
                      remains.begun().map(begun -> found.withNodes(begun.content().nodes())))
                  .orElse(cluster));
      steps = Optional.of(next);
      DescribeRebuild describe = new DescribeRebuild(cluster, request);
      if (remains.hasMaster()) {
        RebuildRecord.Stored begun = remains.begun().orElseThrow();
        return describe.resumed(
            next.resume(begun, request.accepted()),
            begun.content().resumed(request.accepted()).claims());
      }
      FindBackups.Choice choice = choose(remains.survivors());
      Optional<Proposal> creation = Optional.empty();
      if (servers.isPresent() && remains.begun().isEmpty()) {
        creation = Optional.of(next.createServers(servers.get(), runner));
      }
      return describe.fresh(
          next.begin(source, backups.orElseThrow(), choice.claims(), remains.survivors()),
          creation,
          source,
          choice);
    }

    private FindBackups.Choice choose(List<NodeSpec> survivors) throws InterruptedException {
      PlanChanges.refuseUnfitBackup(cluster.spec(), source.backup());
      if (backups.isEmpty()) {
        backups = Optional.of(new FindBackups(cluster.spec(), source, cluster.bundles().addons()));
      }
      Set<String> surviving;
      try (Hosts hosts = cluster.connect()) {
        surviving = backups.get().directoriesOn(new RemoteScripts(hosts), survivors);
      }
      FindBackups.Choice choice =
          backups
              .get()
              .choose(
                  request.at(),
                  cluster.clock().instant(),
                  surviving,
                  request.accepted(),
                  LARGEST_READ);
      // A claim that does not exist cannot wait, because its add-on would fail to create it.
      Failure.throwIfPresent(
          RebuildSteps.refusal(
              choice.waiting().stream()
                  .filter(claim -> claim.uid().isEmpty())
                  .map(ClaimData::decision)
                  .toList()));
      return choice;
    }

    @Override
    public Optional<Round> next(PlanResult result) throws InterruptedException {
      if (result.isDone()) {
        if (provided.isPresent()) {
          // This machine must remember the new nodes.
          provided.get().inventory(Set.of());
        }
        steps.orElseThrow().conclude(observer);
      }
      return Optional.empty();
    }
  }
}
