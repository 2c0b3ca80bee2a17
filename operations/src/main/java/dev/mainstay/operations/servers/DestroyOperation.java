package dev.mainstay.operations.servers;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.LossGate;
import dev.mainstay.cluster.gate.RemovalGate;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.servers.Departure;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.features.servers.providers.Resource;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Deletes every server and other resource that Mainstay has created for a cluster. */
public final class DestroyOperation implements Operation {
  private final ProvidedCluster provided;
  private final DestroyRequest request;

  /** Throws {@link Failure.Usage} if the cluster has no provider. */
  public DestroyOperation(ManagedCluster cluster) {
    this(cluster, DestroyRequest.PLAIN);
  }

  /** The same with options. */
  public DestroyOperation(ManagedCluster cluster, DestroyRequest request) {
    this(
        ProvidedCluster.of(cluster)
            .orElseThrow(() ->
                new Failure.Usage(
                    ServerError.NO_PROVIDER,
                    "the cluster file has no provider, so Mainstay cannot delete any server",
                    Message.of(
                        "To remove Kubernetes from your own hosts, run %s.", mainstay("reset")))),
        request);
  }

  DestroyOperation(ProvidedCluster provided, DestroyRequest request) {
    this.provided = provided;
    this.request = request;
  }

  @Override
  public Proposal plan() throws InterruptedException {
    return proposal(provided.inventory(Set.of()), Consent.Level.REVIEWED, _ -> {});
  }

  @Override
  public RunResult run(Approval approval, RunObserver observer, StopSignal stop)
      throws InterruptedException {
    ManagedCluster cluster = provided.cluster();
    PlanRunner runner = new PlanRunner(cluster, approval, observer, stop);
    PlanResult result =
        runner.run(
            "destroy",
            Set.of(),
            hosts -> {
              Inventory inventory = provided.inventory(Set.of());
              Proposal proposal = proposal(inventory, runner.consent(), observer::note);
              if (inventory.state() == Inventory.State.RUNNING) {
                // The lock dies with the masters, so it can only show that no other run is active.
                cluster.with(inventory.current(provided.file())).lock(hosts).close();
              }
              PreparedPlan plan = PreparedPlan.running(proposal, ServerSteps::runner);
              return LockedPlan.withoutLock(
                  new PreparedPlan(
                      proposal,
                      plan.facts(),
                      (listeners, signal) -> {
                        pauseAutopilot(hosts, inventory, observer);
                        return plan.work().run(listeners, signal);
                      }));
            });
    if (result.isDone()) {
      provided.forget();
    }
    return runner.result();
  }

  /** It would order servers that this plan does not know. */
  private void pauseAutopilot(Hosts hosts, Inventory inventory, RunObserver observer)
      throws InterruptedException {
    if (inventory
        .stored()
        .filter(stored -> !stored.get(AutopilotKeys.AUTOPILOT).isOff())
        .isPresent()) {
      ClusterSpec spec = inventory.current(provided.file());
      LogbookStore store = new LogbookStore(hosts);
      LogbookStore.Reading reading = store.read(spec.masters());
      // Without a majority, autopilot cannot act.
      if (reading.hasMajorityOf(spec)) {
        store.setPause(spec, reading, true, "destroy", provided.cluster().clock().instant());
        observer.note(
            Message.of(
                "Autopilot is paused. If you keep the cluster, run %s.",
                mainstay("autopilot resume")));
        // An action may have begun just before the pause.
        provided.cluster().with(spec).lock(hosts).close();
      }
    }
  }

  private Proposal proposal(Inventory inventory, Consent.Level level, Consumer<Message> notes)
      throws InterruptedException {
    ClusterSpec file = provided.file();
    refuseUnsafe(file, inventory);
    Prices prices = provided.pricesIfAvailable();
    ServerSteps steps = provided.steps(inventory, prices);
    DestroyedData data =
        DestroyedData.find(
            provided, inventory, request.backups() != DestroyRequest.LastBackups.NONE);
    List<Departure> departures = departures(inventory, data);
    PrepareDestruction preparation =
        new PrepareDestruction(provided, inventory, request, data, notes);
    List<Loss> losses = preparation.losses();
    Consent consent =
        new Consent(
            level,
            departures.stream().map(Departure::node).collect(Collectors.toSet()),
            request.acceptedLosses(),
            request.abandonsVolumes());
    Failure.throwIfPresent(new LossGate(consent).refusal(losses, request.arguments()));
    List<Resource> resources = steps.servers().resources();
    // Forgetting a cluster needs a confirmation too, because the credentials may be those of
    // another project.
    Plan<Action> plan =
        inventory.servers().isEmpty()
                && resources.isEmpty()
                && inventory.members().isEmpty()
                && provided.unlistedLogins().isEmpty()
            ? new Plan<>(List.of())
            : preparation.before(steps.destruction(departures, resources), steps);
    Optional<ServerPlan.Summary> summary =
        Optional.of(
                new ServerPlan(List.of(), List.of(), departures, List.of(), Optional.empty(), false)
                    .summary(inventory, prices)
                    .ofDestruction())
            .filter(_ -> !plan.isEmpty());
    List<String> costs = new ArrayList<>(provided.provider().otherCosts());
    file.etcdBackup().bucket().ifPresent(_ -> costs.add("the bucket with the etcd backups"));
    file.get(VolumeBackupKeys.VOLUMES)
        .backup()
        .ifPresent(_ -> costs.add("the bucket with the backups of volumes"));
    file.machines().stream()
        .filter(NodeSpec::hasMachine)
        .filter(node ->
            inventory.servers().stream()
                .noneMatch(server -> server.address().equals(node.address().value())))
        .forEach(node -> costs.add("the listed host " + node.label()));
    String rest =
        costs.isEmpty()
            ? ""
            : "\nMainstay did not create these, and they may still cost money: "
                + String.join(", ", costs)
                + ".";
    return new Proposal(
            file,
            plan,
            losses.stream().map(Loss::warning).toList(),
            List.of(),
            List.of(),
            Optional.of(
                "This deletes the servers of cluster %s with all their data, including the etcd backups on its masters."
                        .formatted(file.name())
                    + Loss.danger(losses).map(" "::concat).orElse("")),
            new Proposal.Wording(
                Message.from(
                    "Nothing to delete. The provider lists nothing of this cluster." + rest),
                Message.from("The cluster and its servers are deleted." + rest),
                mainstay(request.arguments())))
        .summarizing(summary);
  }

  /**
   * Whoever confirms a destruction names all its servers. Their data needs a consent of its own.
   */
  private List<Departure> departures(Inventory inventory, DestroyedData data) {
    List<Departure> all =
        inventory.servers().stream()
            .map(server -> Departure.stray(server, data.on(server)))
            .toList();
    // A cluster that is down may be destroyed, but not one whose listing is wrong.
    boolean isInDoubt =
        !inventory.doubt().isEmpty()
            && (inventory.state() == Inventory.State.RUNNING
                || inventory.servers().isEmpty()
                || !inventory.unreachable().containsAll(inventory.unlisted()));
    RemovalGate gate =
        new RemovalGate(
            new Consent(
                Consent.Level.REVIEWED,
                all.stream().map(Departure::node).collect(Collectors.toSet())),
            isInDoubt,
            false);
    if ((all.isEmpty() && isInDoubt)
        || !all.stream().map(Departure::removal).allMatch(gate::allows)) {
      throw inventory.refusal();
    }
    return all;
  }

  private void refuseUnsafe(ClusterSpec file, Inventory inventory) {
    Failure.throwIfPresent(inventory.unproven(file));
    if (inventory.state() == Inventory.State.RUNNING
        && NodeGroups.listedNodes(file).stream().anyMatch(NodeSpec::isMaster)) {
      throw new Failure.Refused(
          ServerError.SERVER_IN_USE,
          "the cluster would keep running on its listed masters",
          Message.of(
              "Nothing was deleted. To delete the whole cluster, run %s first. To delete only the"
                  + " servers, set each count to 0.",
              mainstay("reset")));
    }
  }
}
