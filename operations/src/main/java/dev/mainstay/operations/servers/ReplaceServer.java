package dev.mainstay.operations.servers;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.Removal;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Reason;
import dev.mainstay.engine.Step;
import dev.mainstay.features.autopilot.AutopilotReason;
import dev.mainstay.features.servers.Departure;
import dev.mainstay.features.servers.FirstBoot;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Member;
import dev.mainstay.features.servers.ServerPlan.Replacement;
import dev.mainstay.features.servers.ServerReason;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.features.servers.removal.ServerRemovalFeature.Permit;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.apply.NodeRound;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Outline;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.Round;
import dev.mainstay.operations.run.RunError;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One step of the outline that replaces nodes. It stands for three rounds: create the successor,
 * join it, and remove the old node with its server.
 */
record ReplaceServer(FindServerChanges finder, ServerSteps steps, Replacement replacement)
    implements Outline.Part {
  /** The removal gate has allowed all {@code replacements}. */
  static Plan<Action> outline(
      FindServerChanges finder, ServerSteps steps, List<Replacement> replacements) {
    List<Step<Action>> all = new ArrayList<>();
    for (Replacement one : replacements) {
      all.add(
          new ReplaceServer(finder, steps, one)
              .step(all.isEmpty() ? Set.of() : Set.of(all.getLast().id())));
    }
    return new Plan<>(
        List.of(new Phase<>(ServerSteps.REPLACE, "replace the nodes, one at a time", all)));
  }

  private Step<Action> step(Set<String> after) {
    Removal removal = replacement.departure().removal();
    boolean isMaster = replacement.successor().group().template().isMaster();
    String what =
        "add %s on %s; then %sdrain and remove this node, %sand delete %s"
            .formatted(
                replacement.successor().name(),
                steps.describe(replacement.successor()),
                removal.moves().isEmpty()
                    ? ""
                    : "move "
                        + String.join(", ", removal.moves().keySet())
                        + " with a pause of its pods, ",
                isMaster ? "copy its etcd backups, " : "",
                steps.describe(replacement.old(), removal.data()));
    return new Step<>(
        ServerSteps.REPLACE + "/" + removal.node(),
        removal.node().value(),
        finder.replaced().contains(removal.node())
            ? StepReason.REPLACEMENT_ASKED
            : ServerReason.SERVER_OUTDATED,
        what,
        isMaster ? Disruption.CONTROL_PLANE : Disruption.NODE,
        after,
        this);
  }

  @Override
  public Round first() {
    return new Order();
  }

  /** Mutable: creates the successor. The cluster is not locked while it boots. */
  private final class Order implements Round {
    private volatile Optional<Member> successor = Optional.empty();

    @Override
    public ManagedCluster cluster() {
      return finder.provided().cluster();
    }

    @Override
    public LockedPlan open(Hosts hosts, Consent.Level level) throws InterruptedException {
      Inventory inventory = confirmedInventory();
      NodeName name = replacement.successor().name();
      if (replacement.successor().begun().isEmpty() && inventory.knows(name)) {
        throw changed("another run has ordered " + name);
      }
      refuseNewData(inventory);
      Plan<Action> plan =
          ServerSteps.single(
              replacement.successor(),
              "create " + steps.describe(replacement.successor()),
              (progress, stop) -> {
                successor =
                    Optional.of(
                        steps.create(
                            replacement.successor(),
                            cluster()::connect,
                            FirstBoot.TIMEOUT,
                            progress,
                            stop));
                return true;
              });
      Proposal.Wording wording =
          new Proposal.Wording(
              Message.from("The server is ready."), mainstay(finder.request().arguments()));
      return LockedPlan.withoutLock(
          ServerRounds.prepared(
              new Proposal(finder.file(), plan, List.of(), wording), finder.request()));
    }

    @Override
    public Optional<Round> next(PlanResult result) throws InterruptedException {
      return Optional.of(join(successor.orElseThrow()));
    }
  }

  /** Refuses unless the cluster is as it was when the replacement was approved. */
  private Round join(Member successor) throws InterruptedException {
    Inventory inventory = confirmedInventory();
    Optional<String> work =
        otherWork(
            nodes(inventory, inventory.members().stream(), List.of(), NodeRound::sequel)
                .preview(Consent.Level.NONE, false)
                .proposal());
    if (work.isPresent()) {
      throw changed(work.get());
    }
    refuseNewData(inventory);
    return nodes(
        inventory,
        Stream.concat(inventory.members().stream(), Stream.of(successor)),
        List.of(),
        (round, result) -> {
          Optional<Round> sequel = round.sequel(result);
          return sequel.isPresent() ? sequel : Optional.of(remove());
        });
  }

  private Round remove() throws InterruptedException {
    Inventory joined = finder.provided().confirmedInventory();
    return nodes(
        joined,
        joined.members().stream().filter(member -> !member.name().equals(replacement.node())),
        List.of(replacement.departure()),
        NodeRound::sequel);
  }

  /** An ordinary plan for {@code members}. It may lose only what the outline has named. */
  private NodeRound nodes(
      Inventory inventory,
      Stream<Member> members,
      List<Departure> departures,
      NodeRound.Next next) {
    RunOptions request = finder.request();
    RunOptions share =
        RunOptions.NONE
            .drainingFor(request.drainTimeout())
            .handlingVolumes(request.volumes())
            .acceptingLosses(request.acceptedLosses())
            .acceptingLosses(
                departures.stream()
                    .flatMap(one -> one.removal().data().stream())
                    .map(Loss::name)
                    .toList());
    Permit permit =
        new Permit(
            steps, departures, Set.of(), node -> changed(node + " has joined"), Optional.empty());
    ClusterSpec spec =
        inventory
            .keeping(finder.file(), members.distinct().toList())
            .with(EffectiveSpec.AS_APPLIED, true);
    return new NodeRound(
        finder.provided().cluster().with(spec),
        request.onlyPhases(List.of()),
        (_, level) -> ServerChanges.context(share, level, request, permit, true),
        next);
  }

  private Inventory confirmedInventory() throws InterruptedException {
    Inventory inventory = finder.provided().confirmedInventory();
    if (!inventory.hasMember(replacement.node())) {
      throw changed(replacement.node() + " has left");
    }
    return inventory;
  }

  private void refuseNewData(Inventory inventory) throws InterruptedException {
    finder
        .provided()
        .data(
            inventory,
            data -> {
              data.refuseUnannounced(replacement.departure(), finder.request().movesVolumes());
              return inventory;
            });
  }

  static Failure changed(String how) {
    return new Failure.Refused(
        RunError.PLAN_CHANGED,
        "the cluster has changed since its servers were planned: " + how,
        "Run the same command again to review the current plan.");
  }

  /**
   * The first thing that {@code proposal} would do to the nodes, or a host that it cannot reach.
   */
  static Optional<String> otherWork(Proposal proposal) {
    Set<Reason> harmless =
        Set.of(
            StepReason.DESCRIPTION_DIFFERS,
            AutopilotReason.LOGBOOK_DIFFERS,
            AutopilotReason.INSTANCE_DIFFERS,
            ServerReason.SERVER_UNWANTED);
    return Stream.concat(
            proposal.unreachable().stream().map(failure -> String.valueOf(failure.getMessage())),
            proposal.plan().steps().stream()
                .filter(step -> !harmless.contains(step.reason()) && !step.action().isLook())
                .map(Step::id))
        .findFirst();
  }
}
