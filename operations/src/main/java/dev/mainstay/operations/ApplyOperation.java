package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.diff.FileDiff;
import dev.mainstay.cluster.etcd.bucket.CheckBucket;
import dev.mainstay.cluster.ingress.IngressError;
import dev.mainstay.cluster.ingress.PublicAddresses;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.cluster.servers.ServerError;
import dev.mainstay.cluster.servers.ServerPlan;
import dev.mainstay.cluster.servers.ServersFeature;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.Owner;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunError;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.operations.servers.NodeApply;
import dev.mainstay.operations.servers.ProvidedApply;
import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.operations.servers.ServerRequest;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Makes the cluster match its cluster file. This can take several plans:
 *
 * <pre>
 * 1. A partial plan (repairs, part of an adoption, or made without the API) is followed by another plan.
 * 2. An upgrade across several minor versions has one plan for each version.
 * </pre>
 */
public final class ApplyOperation implements Operation {
  private static final int MAX_PLANS_PER_VERSION = 6;

  private final ManagedCluster cluster;
  private final ApplyRequest request;
  private final String command;

  /** The nodes of groups in {@code --replace}, which a resumed run needs too. */
  private final Set<NodeName> replacedServers;

  public ApplyOperation(ManagedCluster cluster, ApplyRequest request) {
    this(cluster, request, "apply");
  }

  /** {@code command} is the name of the run in the journal. */
  public ApplyOperation(ManagedCluster cluster, ApplyRequest request, String command) {
    this(cluster, request, command, Set.of());
  }

  private ApplyOperation(
      ManagedCluster cluster, ApplyRequest request, String command, Set<NodeName> replacedServers) {
    this.replacedServers = replacedServers;
    this.cluster = cluster;
    this.request = request;
    this.command = command;
  }

  @Override
  public Proposal plan() throws InterruptedException {
    return plan(false).proposal();
  }

  /**
   * A plan, and how it changes the files on hosts.
   *
   * @param removed the names of the nodes and add-ons that the plan removes
   * @param isPartial whether it only prepares the cluster, so that another plan follows it
   */
  public record PlanWithDiff(
      Proposal proposal, List<FileDiff> files, List<String> removed, boolean isPartial) {
    /** A plan without the details. */
    public PlanWithDiff(Proposal proposal) {
      this(proposal, List.of(), List.of(), false);
    }

    public PlanWithDiff {
      removed = List.copyOf(removed);
      files = List.copyOf(files);
    }
  }

  /**
   * Plans as {@link #plan} does, and also reads the files that the plan writes from their hosts.
   */
  public PlanWithDiff planWithDiff() throws InterruptedException {
    return plan(true);
  }

  private PlanWithDiff plan(boolean withDiff) throws InterruptedException {
    Optional<ProvidedApply> provided = withProvider();
    NodeApply.Preview first =
        provided.isPresent() ? provided.get().plan(withDiff) : planNodes(withDiff, true);
    return new PlanWithDiff(first.proposal(), first.files(), first.removed(), first.isPartial());
  }

  Optional<ProvidedApply> withProvider() {
    return ProvidedCluster.of(cluster).map(this::with);
  }

  ProvidedApply with(ProvidedCluster provided) {
    ServerRequest servers =
        new ServerRequest(provided.file(), request.options(), request.removable(), request.only());
    return new ProvidedApply(provided, new Nodes(command, servers.replaced()), servers, command);
  }

  private record Nodes(String name, Set<NodeName> replacedServers) implements NodeApply {
    @Override
    public Preview plan(ManagedCluster cluster, ApplyChanges.Request request, boolean withDiff)
        throws InterruptedException {
      return new ApplyOperation(cluster, ApplyRequest.of(request), name)
          .planNodes(withDiff, request.planIsShown());
    }

    @Override
    public void run(ManagedCluster cluster, ApplyChanges.Request request, PlanRunner runner)
        throws InterruptedException {
      new ApplyOperation(cluster, ApplyRequest.of(request), name, replacedServers).run(runner);
    }

    @Override
    public SuggestedCommand command(ApplyChanges.Request request) {
      return ApplyRequest.of(request).command();
    }

    @Override
    public Map<String, String> journal(ApplyChanges.Request request) {
      return ApplyRequest.of(request).toJournal();
    }
  }

  /** Plans for the nodes as they are given, without asking a provider. */
  NodeApply.Preview planNodes(boolean withDiff, boolean isReviewed) throws InterruptedException {
    request.options().ensureKnown(cluster.spec());
    try (Hosts hosts = cluster.connect(request.options().replaced())) {
      Changes changes = changes(cluster, hosts, request);
      ApplyChanges.refuseUnconfirmed(changes, toChanges(request, isReviewed));
      return new NodeApply.Preview(
          proposal(changes, request, List.of()),
          withDiff ? changes.fileDiffs(hosts) : List.of(),
          Stream.concat(
                  changes.removed().stream().map(NodeName::value), changes.removedAddons().stream())
              .distinct()
              .toList(),
          changes.isPartial());
    }
  }

  @Override
  public RunResult run(Approval approval, RunObserver observer, StopSignal stop)
      throws InterruptedException {
    PlanRunner runner = new PlanRunner(cluster, approval, observer, stop);
    Optional<ProvidedApply> provided = withProvider();
    if (provided.isPresent()) {
      provided.get().run(runner);
    } else {
      run(runner);
    }
    return runner.result();
  }

  void run(PlanRunner runner) throws InterruptedException {
    PlanResult last = reachNextVersion(runner, request);
    boolean stayed = false;
    while (last.isDone()
        && request.only().isEmpty()
        && version(last).compareTo(cluster.spec().kubernetes()) < 0) {
      KubernetesVersion before = version(last);
      last = reachNextVersion(runner, request.afterReplacements());
      // one plan may stay at a version, to finish an upgrade that an earlier run started
      if (last.isDone() && version(last).compareTo(before) < (stayed ? 1 : 0)) {
        throw new IllegalStateException(
            "the upgrade made no progress: the cluster still runs Kubernetes " + before);
      }
      stayed = version(last).equals(before);
    }
  }

  private static KubernetesVersion version(PlanResult result) {
    return result.proposal().spec().kubernetes();
  }

  /** Plans again after each partial plan, so that success means that nothing is left. */
  private PlanResult reachNextVersion(PlanRunner runner, ApplyRequest first)
      throws InterruptedException {
    ApplyRequest current = first;
    for (int plans = 0; plans < MAX_PLANS_PER_VERSION; plans++) {
      Attempt attempt = new Attempt(current, runner.isReviewed());
      PlanResult result = runner.run(command, current.options().replaced(), attempt);
      if (!result.isDone() || attempt.remaining.isEmpty()) {
        return result;
      }
      current = attempt.remaining.get();
    }
    throw new Failure.Failed(
        RunError.REPAIRS_DO_NOT_HOLD,
        "after "
            + MAX_PLANS_PER_VERSION
            + " attempts, the cluster still needs repairs or its API is still down",
        Message.of(
            "Run %s to find the cause. Correct the problem, then run %s again.",
            mainstay("status"), mainstay("apply")));
  }

  /** Mutable: makes one plan, and remembers what that plan leaves for the next one. */
  private final class Attempt implements LockedPlan.Source {
    private final ApplyRequest request;
    private final boolean isReviewed;
    private Optional<ApplyRequest> remaining = Optional.empty();

    Attempt(ApplyRequest request, boolean isReviewed) {
      this.request = request;
      this.isReviewed = isReviewed;
    }

    @Override
    public LockedPlan open(Hosts hosts) throws InterruptedException {
      ApplyChanges.Run run = begin(cluster, hosts, request, isReviewed);
      Changes changes = run.changes();

      remaining =
          changes.isPartial() && request.only().isEmpty()
              ? Optional.of(ApplyRequest.of(run.remaining()))
              : Optional.empty();
      List<Message> notes =
          run.unknown().stream()
              .filter(name ->
                  changes.plan().steps().stream()
                      .noneMatch(step -> step.node().equals(name.value())))
              .map(
                  name -> Message.of("%s is neither in the cluster file nor in the cluster.", name))
              .toList();
      try {
        return locked(
            run,
            proposal(changes, request, notes),
            request.alsoReplacing(replacedServers).toJournal());
      } catch (RuntimeException | InterruptedException refused) {
        run.close();
        throw refused;
      }
    }
  }

  /** Plans without taking the lock. */
  static Changes changes(ManagedCluster cluster, Hosts hosts, ApplyRequest request)
      throws InterruptedException {
    return applyChanges(cluster, hosts)
        .plan(cluster.spec(), cluster.bundles(), toChanges(request, false));
  }

  /** Takes the lock and plans. */
  static ApplyChanges.Run begin(
      ManagedCluster cluster, Hosts hosts, ApplyRequest request, boolean isReviewed)
      throws InterruptedException {
    return applyChanges(cluster, hosts)
        .begin(cluster.spec(), cluster.bundles(), toChanges(request, isReviewed));
  }

  private static ApplyChanges applyChanges(ManagedCluster cluster, Hosts hosts) {
    return new ApplyChanges(
        hosts, cluster.home(), Owner.thisProcess(cluster.clock()), cluster.clock());
  }

  private static ApplyChanges.Request toChanges(ApplyRequest request, boolean isReviewed) {
    return new ApplyChanges.Request(
        request.options(), request.removable(), isReviewed, request.only());
  }

  static LockedPlan locked(ApplyChanges.Run run, Proposal proposal, Map<String, String> facts) {
    return new LockedPlan(
        new PreparedPlan(proposal, facts, (listeners, _) -> run.carryOut(listeners)),
        run.stop(),
        run::close);
  }

  private Proposal proposal(Changes changes, ApplyRequest request, List<Message> notes)
      throws InterruptedException {
    List<Problem> warnings = new ArrayList<>(changes.warnings());
    CheckBucket.problem(changes.spec(), changes.plan(), cluster.clock()).ifPresent(warnings::add);
    return new Proposal(
            changes.spec(),
            changes.plan(),
            warnings,
            List.copyOf(new TreeMap<>(changes.unreachable()).values()),
            Stream.concat(
                    notes.stream(),
                    changes
                        .spec()
                        .get(ServersFeature.FINDINGS)
                        .summary()
                        .map(ServerPlan.Summary::text)
                        .stream())
                .toList(),
            changes.danger(),
            new Proposal.Wording(
                nothingToDo(changes, request.only()),
                success(changes, request.only()),
                request.alsoReplacing(replacedServers).command()))
        .using(changes.contents())
        .replacing(changes.replacedDigest(cluster.spec()));
  }

  private static Message nothingToDo(Changes changes, List<String> only) {
    boolean allReached = changes.unreachable().isEmpty();
    if (!only.isEmpty()) {
      return Message.of(
          "Nothing to do in %s%s. Run %s to see all phases.",
          String.join(", ", only), allReached ? "" : " on the reachable hosts", mainstay("plan"));
    }
    if (!allReached) {
      return Message.of(
          "Nothing to do on the reachable hosts. The state of the other hosts is unknown.\n"
              + "    If a machine is permanently lost, give its node the address of a new machine"
              + " in the cluster file and run %s.",
          mainstay("apply --replace NAME"));
    }
    if (changes.leavesBrokenComponents()) {
      return Message.of(
          "No step repairs the problems above. Follow their advice, or run %s.",
          mainstay("status"));
    }
    return Message.from(
        changes.leavesChangesByHand()
            ? "Nothing to do. Some nodes have manual changes. Mainstay does not overwrite them."
            : "Nothing to do. " + matches(changes) + PublicAddresses.records(changes.spec()));
  }

  private Message success(Changes changes, List<String> only) {
    if (!only.isEmpty()) {
      return Message.of(
          "The selected phases are complete. Run %s to see what is left.", mainstay("plan"));
    }
    if (!request.options().inspectsAddons()
        && !changes.isPartial()
        && !cluster.spec().addons().isEmpty()) {
      return Message.of(
          "The nodes match the cluster file. Run %s to check the add-ons.", mainstay("apply"));
    }
    String state = stateAfter(changes);
    return changes.movesMasters()
        ? Message.of(
            "%s\nMasters have new addresses. Run %s to update your kubeconfig.",
            state, mainstay("kubeconfig --merge"))
        : Message.from(state);
  }

  private String stateAfter(Changes changes) {
    if (changes.isPartial()) {
      return "Planning the remaining changes.";
    }
    KubernetesVersion reached = changes.spec().kubernetes();
    return reached.equals(cluster.spec().kubernetes())
        ? matches(changes)
            + " Its API endpoint on every node is https://"
            + changes.spec().endpoint()
            + PublicAddresses.records(changes.spec())
        : "The cluster runs Kubernetes " + reached + ". Planning the next version.";
  }

  private static String matches(Changes changes) {
    if (changes.spec().get(ServersFeature.FINDINGS).isPending()) {
      return "The current nodes are up to date, but the servers do not match the cluster file yet.";
    }
    if (warns(changes, ServerError.SERVERS_UNKNOWN)) {
      return "The cluster matches the cluster file, except that its servers could not be checked.";
    }
    return warns(changes, QueryError.OBSERVATION_FAILED)
            || warns(changes, IngressError.LOAD_BALANCER_UNKNOWN)
        ? "The cluster matches the cluster file, except for what could not be checked."
        : "The cluster matches the cluster file.";
  }

  private static boolean warns(Changes changes, ErrorCode code) {
    return changes.warnings().stream().anyMatch(warning -> warning.code().equals(code));
  }
}
