package dev.mainstay.operations.servers;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.RemovalGate;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.engine.Reason;
import dev.mainstay.features.servers.Departure;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Inventory.State;
import dev.mainstay.features.servers.Labels;
import dev.mainstay.features.servers.OwnLoadBalancer;
import dev.mainstay.features.servers.PlanServers;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds what the next plan of an apply may do with the servers. It changes nothing.
 *
 * <pre>
 * 1. Take an inventory.
 * 2. Plan the servers. If any would be deleted, find their data and plan again.
 * 3. Drop the orders that cannot succeed.
 * 4. Pass each removal through the {@link RemovalGate}.
 * </pre>
 *
 * @param failedOrder why this run orders no more servers
 */
record FindServerChanges(
    ProvidedCluster provided, RunOptions request, Optional<Failure> failedOrder) {
  ClusterSpec file() {
    return provided.file();
  }

  /** The nodes of groups in {@code --replace}. */
  Set<NodeName> replaced() {
    return request.replacedServers(file());
  }

  /** Whether the run is limited to the creation of servers. */
  boolean onlyCreates() {
    return request.only().equals(List.of(ServerSteps.CREATE));
  }

  ServerChanges find(Consent.Level level) throws InterruptedException {
    return find(inventory(), level);
  }

  /** The same for an inventory that the caller has taken and accepted. */
  ServerChanges find(Inventory inventory, Consent.Level level) throws InterruptedException {
    Consent consent = request.replacing(replaced()).consent(level);
    if (!inventory.doubt().isEmpty()) {
      return inDoubt(inventory, consent);
    }
    ServerSteps steps;
    ServerPlan wanted;
    List<String> shared;
    List<Problem> warnings = new ArrayList<>();
    try {
      steps = steps(inventory);
      if (OwnLoadBalancer.isWanted(file()) && inventory.balancer().isPresent()) {
        new OwnLoadBalancer(steps.servers()).warning().ifPresent(warnings::add);
      }
      wanted = orderable(withData(inventory, steps.prices()));
      shared =
          failedOrder.isEmpty() && canAffordBalancer(wanted, inventory, steps.prices())
              ? steps.prepare(true)
              : List.of();
    } catch (Failure failure) {
      if (inventory.state() == State.RUNNING
          && (failure.code() == ProviderError.PROVIDER_UNAVAILABLE
              || failure.code() == QueryError.OBSERVATION_FAILED
              || !request.selects(ServerSteps.CREATE))) {
        return inDoubt(inventory.doubting(failure.what()), consent);
      }
      throw failure;
    }
    RemovalGate gate = new RemovalGate(consent, false, false);
    if (!wanted.orders().isEmpty()) {
      steps = provided.withEarlierAdministrators(steps, inventory.current(file()));
    }
    warnings.addAll(provided.lockouts(inventory));
    ServerChanges changes =
        new ServerChanges(this, inventory, steps, wanted, gate, shared, warnings);
    if (inventory.state() != State.RUNNING) {
      Failure.throwIfPresent(changes.plan().shortage());
      return changes;
    }
    ServerChanges waiting =
        new ServerChanges(
            this,
            inventory,
            steps,
            wanted,
            new RemovalGate(consent, false, true),
            shared,
            warnings);
    return lacksSuccessors(changes.plan(), waiting) ? waiting : changes;
  }

  /** Fails if a server cannot be ordered, and returns a warning if that is unknown. */
  Optional<Problem> check() throws InterruptedException {
    Inventory inventory = inventory();
    if (!inventory.doubt().isEmpty()) {
      return Optional.of(inventory.refusal().asProblem().asWarning());
    }
    var _ = check(inventory);
    return Optional.empty();
  }

  /** Fails unless the servers that {@code inventory} is missing can be ordered. */
  ServerPlan.Summary check(Inventory inventory) throws InterruptedException {
    ServerSteps steps = steps(inventory);
    ServerPlan plan =
        orderable(plan(inventory, steps.prices(), Map.of(), Map.of()))
            .within(file().get(NodeGroups.KEY).maxMonthly(), inventory, steps.prices());
    Failure.throwIfPresent(plan.shortage());
    steps.prepare(true);
    return plan.summary(inventory, steps.prices());
  }

  private Inventory inventory() throws InterruptedException {
    Inventory inventory = provided.inventory(replaced());
    RefuseSecondCluster guard = new RefuseSecondCluster(provided, inventory);
    guard.check(onlyCreates() || !replaced().isEmpty());
    provided.rememberLogins(inventory);
    if (!inventory.doubt().isEmpty() && !guard.hasMasters()) {
      throw provided.withoutMasters(inventory);
    }
    return inventory;
  }

  private ServerSteps steps(Inventory inventory) throws InterruptedException {
    Inventory owner =
        inventory.id().isEmpty() ? inventory.owning(UUID.randomUUID().toString()) : inventory;
    ServerSteps steps = provided.steps(owner, Prices.query(provided.provider(), file()));
    return OwnLoadBalancer.isWanted(file()) && inventory.balancer().isEmpty()
        ? provided.steps(
            owner,
            new Prices(
                steps.prices().offers(), Optional.of(new OwnLoadBalancer(steps.servers()).offer())))
        : steps;
  }

  private boolean canAffordBalancer(ServerPlan plan, Inventory inventory, Prices prices) {
    return prices.newBalancer().isEmpty()
        || plan.within(file().get(NodeGroups.KEY).maxMonthly(), inventory, prices)
            .shortage()
            .filter(why -> why.code() == ServerError.MONTHLY_LIMIT_EXCEEDED)
            .isEmpty();
  }

  private ServerPlan plan(
      Inventory inventory,
      Prices prices,
      Map<String, List<Loss>> data,
      Map<String, Map<String, Long>> moves) {
    return new RefuseSecondCluster(provided, inventory)
        .requireMaster(
            new PlanServers(file(), inventory, prices, data, moves)
                .plan(request.removable(), replaced()));
  }

  /** Any server of a group that loses one may be the better choice. */
  private ServerPlan withData(Inventory inventory, Prices prices) throws InterruptedException {
    ServerPlan blind = plan(inventory, prices, Map.of(), Map.of());
    Function<NodeName, Optional<NodeGroup>> groupOf = name -> NodeGroups.groupOf(file(), name);
    Set<Optional<NodeGroup>> groups =
        blind
            .removals()
            .filter(one -> one.server().isPresent())
            .map(Departure::node)
            .map(groupOf)
            .collect(Collectors.toSet());
    List<Server> candidates =
        inventory.servers().stream()
            .filter(server -> groups.contains(groupOf.apply(Labels.node(server))))
            .toList();
    return candidates.isEmpty()
        ? blind
        : provided.data(
            inventory,
            data -> {
              Map<String, Map<String, Long>> moves =
                  data.moves(
                      candidates.stream()
                          .filter(server -> request.movesVolumes() && isServing(inventory, server))
                          .toList());
              List<Server> dead =
                  candidates.stream()
                      .filter(server ->
                          request.movesVolumes()
                              && isMember(inventory, server)
                              && inventory.isDown(Labels.node(server)))
                      .toList();
              return plan(inventory, prices, data.on(candidates, data.saved(moves, dead)), moves);
            });
  }

  private static boolean isServing(Inventory inventory, Server server) {
    return !inventory.isDown(Labels.node(server))
        && !Labels.isLeaving(server)
        && isMember(inventory, server);
  }

  private static boolean isMember(Inventory inventory, Server server) {
    return inventory.members().stream()
        .anyMatch(member -> inventory.serverOf(member).equals(Optional.of(server)));
  }

  private ServerPlan orderable(ServerPlan plan) throws InterruptedException {
    if (failedOrder.isPresent()) {
      return plan.withoutCreations(failedOrder.get());
    }
    try {
      for (MachineSpec machine :
          plan.orders().stream()
              .map(order -> NodeGroups.machineOf(file(), order.group()))
              .distinct()
              .toList()) {
        provided.provider().verify(machine);
      }
      return plan;
    } catch (Failure missing) {
      return plan.withoutCreations(missing);
    }
  }

  /**
   * Only an ordinary plan shows whether a node has finished its join. Labels, taints and add-ons
   * also decide where the evicted pods can run.
   */
  private static boolean lacksSuccessors(ServerPlan plan, ServerChanges waiting)
      throws InterruptedException {
    if (plan.isShort()
        || !plan.creations().isEmpty()
        || !waiting.inventory().members().containsAll(plan.members())) {
      return true;
    }
    List<String> leaving =
        plan.departures().stream()
            .filter(one -> one.removal().isServing())
            .map(one -> one.node().value())
            .toList();
    Set<Reason> first =
        Set.of(
            StepReason.NODE_MISSING,
            StepReason.JOIN_UNFINISHED,
            StepReason.MASTER_NOT_FINISHED,
            StepReason.LABELS_DIFFER,
            StepReason.TARGET_MISSING,
            StepReason.ADDON_DIFFERS,
            StepReason.ADDON_UNWANTED);
    try {
      return !leaving.isEmpty()
          && waiting.pendingWork().plan().steps().stream()
              .anyMatch(step -> first.contains(step.reason()) && !leaving.contains(step.node()));
    } catch (Failure _) {
      // The cause may be a node that leaves. Otherwise, the next plan fails in the same way.
      return false;
    }
  }

  /** The provider's firewall can still be changed, because it may be what keeps Mainstay out. */
  private ServerChanges inDoubt(Inventory inventory, Consent consent) throws InterruptedException {
    ServerSteps steps = provided.steps(inventory, new Prices(List.of()));
    boolean mayBeLockedOut =
        inventory.state() == State.UNKNOWN
            && inventory.isProven()
            && !inventory.servers().isEmpty()
            && failedOrder.isEmpty();
    return new ServerChanges(
        this,
        inventory,
        steps,
        ServerPlan.ofMembers(file(), inventory, request.removable()),
        new RemovalGate(consent, true, false),
        mayBeLockedOut ? steps.prepare(true) : List.of(),
        provided.lockouts(inventory));
  }
}
