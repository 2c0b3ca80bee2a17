package dev.mainstay.operations.autopilot;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.Removal;
import dev.mainstay.cluster.gate.RemovalGate;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.features.autopilot.run.LocatedCluster;
import dev.mainstay.features.autopilot.scaling.Assessment;
import dev.mainstay.features.autopilot.scaling.LiveLoad;
import dev.mainstay.features.autopilot.scaling.Memory;
import dev.mainstay.features.autopilot.scaling.Supply;
import dev.mainstay.features.servers.Departure;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Labels;
import dev.mainstay.features.servers.Member;
import dev.mainstay.features.servers.OwnServers;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.servers.removal.ServerRemovalFeature;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.servers.ProvidedCluster;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Makes the plans of a task that scales groups. Each starts from a new inventory.
 *
 * @param cluster the cluster as its file specifies it
 * @param before the plans for the applied configuration as it is now
 */
record ScalePlans(ManagedCluster cluster, TaskPlans before) {
  private ProvidedCluster provided() {
    return ProvidedCluster.of(cluster)
        .orElseThrow(() -> AppliedSpec.pendingEdit("the key `provider`"));
  }

  private List<Change> changes() {
    return before.task().current();
  }

  Optional<NodeName> leaving() {
    return Change.find(changes(), Change.Kind.SHRINK).map(Change::nodeName);
  }

  /** Refuses unless the provider lists the servers of the cluster whose logbook was read. */
  Inventory inventory() throws InterruptedException {
    Inventory inventory = provided().confirmedInventory();
    if (!inventory.id().equals(before.target().spec().get(NodeGroups.KEY).id())) {
      throw inventory.doubting("the provider lists the servers of another cluster").refusal();
    }
    return inventory;
  }

  /** The first plan. */
  Proposal preview() throws InterruptedException {
    Inventory inventory = inventory();
    Optional<PreparedPlan> creation = creation(inventory);
    if (creation.isPresent()) {
      return creation.get().proposal();
    }
    TaskPlans plans = nodes(inventory);
    return plans.proposal(plans.next(_ -> {}, () -> false));
  }

  /** The applied configuration, with the login of the cluster file for new servers. */
  private ClusterSpec ordering() {
    return NodeGroups.withLogin(
        before.target().spec(),
        NodeGroups.scaled(provided().file()).stream()
            .findFirst()
            .map(NodeGroup::template)
            .orElse(before.target().spec().masters().getFirst())
            .ssh());
  }

  OwnServers servers(Inventory inventory) {
    return new OwnServers(provided().provider(), ordering(), inventory.id());
  }

  /** The server of {@code node}, if autopilot may put it into service or delete it. */
  private Optional<Server> serverOf(Inventory inventory, NodeName node) {
    return before
        .target()
        .spec()
        .node(node)
        .flatMap(inventory::serverOf)
        .or(() ->
            inventory.servers().stream()
                .filter(server ->
                    Labels.node(server).equals(node)
                        && (Labels.isJoining(server) || Labels.isLeaving(server)))
                .findFirst());
  }

  /** The servers of the nodes to add, as far as they can join. */
  List<Server> ready(Inventory inventory) {
    return changes().stream()
        .filter(change -> change.kind() == Change.Kind.GROW)
        .flatMap(change -> serverOf(inventory, change.nodeName()).stream())
        .filter(server -> Labels.isReady(server) && !Labels.isLeaving(server))
        .toList();
  }

  /** The plan that orders and boots the servers; empty if none needs that. */
  Optional<PreparedPlan> creation(Inventory inventory) throws InterruptedException {
    if (leaving().isPresent() || ready(inventory).size() == changes().size()) {
      return Optional.empty();
    }
    ClusterSpec spec = ordering();
    Prices prices = Prices.query(provided().provider(), spec);
    List<ServerPlan.Creation> creations =
        changes().stream()
            .flatMap(change -> creation(change, spec, inventory, prices).stream())
            .toList();
    ServerPlan servers =
        new ServerPlan(
                inventory.members(), creations, List.of(), List.of(), Optional.empty(), false)
            .within(
                spec.get(NodeGroups.KEY).maxMonthly(),
                inventory,
                prices,
                spec.get(AutopilotKeys.AUTOPILOT).replace().isPresent());
    Failure.throwIfPresent(servers.shortage());
    Plan<Action> plan =
        new ServerSteps(servers(inventory), prices)
            .creation(List.of(), servers.creations(), false, provided().cluster()::connect);
    Proposal proposal =
        new Proposal(
            spec,
            plan,
            List.of(servers.summary(inventory, prices).text()),
            Optional.empty(),
            new Proposal.Wording(
                Message.from("The servers are ready."), mainstay("autopilot resume")));
    return Optional.of(before.described(PreparedPlan.running(proposal, ServerSteps::runner)));
  }

  private Optional<ServerPlan.Creation> creation(
      Change change, ClusterSpec spec, Inventory inventory, Prices prices) {
    NodeName name = change.nodeName();
    NodeGroup group = NodeGroups.groupOf(spec, name).orElseThrow();
    Optional<Server> begun = serverOf(inventory, name);
    if (begun.isPresent()) {
      return begun
          .filter(server -> !Labels.isReady(server))
          .map(_ -> new ServerPlan.Creation(name, group, begun, List.of(), true));
    }
    // The decision has used an older inventory. Another run may have ordered servers since.
    if (change.to().isEmpty()
        || inventory.knows(name)
        || inventory.servers().stream()
            .anyMatch(server ->
                Labels.isJoining(server)
                    && group.has(Labels.node(server))
                    && !Change.adds(changes(), Labels.node(server).value())
                    && !before
                        .applied()
                        .logbook()
                        .retired()
                        .contains(Labels.node(server).value()))) {
      throw LocatedCluster.outdated();
    }
    List<Offer> offers =
        Supply.offersOf(change, prices.available(NodeGroups.machineOf(spec, group)));
    if (offers.isEmpty()) {
      throw ProviderFailures.soldOut(name + " needs one of these offers: " + change.to());
    }
    return Optional.of(new ServerPlan.Creation(name, group, Optional.empty(), offers, true));
  }

  /** {@code logbook} after the task has succeeded. */
  Logbook after(Logbook logbook, Inventory inventory) {
    return AppliedSpec.scaled(
        logbook, changes(), ready(inventory).stream().map(Member::of).toList());
  }

  /** The ordinary plans that join the ready servers, or remove the node. */
  TaskPlans nodes(Inventory inventory) throws InterruptedException {
    Logbook logbook = before.applied().logbook();
    provided().rememberLogins(inventory);
    ClusterSpec file =
        inventory.with(
            provided().file(),
            Stream.concat(
                    inventory.members().stream(),
                    ready(inventory).stream()
                        .map(Member::of)
                        .filter(member -> !inventory.hasMember(member.name())))
                .toList());
    TaskPlans plans =
        TaskPlans.of(
            cluster,
            before.hosts(),
            new AppliedSpec(after(logbook, inventory), file),
            logbook.pending(),
            before.task());
    return leaving().isEmpty() ? plans : plans.with(permit(inventory, leaving().get()));
  }

  /**
   * Decides again whether the node is unneeded, and returns what must be stored before it leaves.
   */
  Optional<Memory> confirmRemoval(Inventory inventory) throws InterruptedException {
    NodeName node = leaving().orElseThrow();
    if (serverOf(inventory, node).filter(Labels::isLeaving).isPresent()) {
      return Optional.empty();
    }
    ClusterSpec spec = before.target().spec();
    Logbook logbook = before.applied().logbook();
    Assessment now =
        Assessment.of(
            spec,
            logbook,
            new LiveLoad(
                before.hosts(), spec.masters(), new RecentServers().of(cluster, spec, logbook)),
            cluster.clock().instant());
    return Optional.of(
        now.unneeded().stream()
            .filter(one -> one.name().equals(node) && now.growth().isEmpty())
            .findFirst()
            .orElseThrow(LocatedCluster::outdated)
            .memory());
  }

  private ServerRemovalFeature.Permit permit(Inventory inventory, NodeName node)
      throws InterruptedException {
    Server server = serverOf(inventory, node).orElseThrow(LocatedCluster::outdated);
    boolean hasBegun = Labels.isLeaving(server);
    Removal removal =
        new Removal(
            node,
            hasBegun ? Removal.Cause.BEGUN : Removal.Cause.IDLE,
            !hasBegun,
            provided().dataOn(inventory, server));
    if (!RemovalGate.ofAutopilot(false).allows(removal)) {
      throw new Failure.Refused(
          ServerError.SERVER_IN_USE,
          node.value(),
          "the server was kept, because it has " + Loss.join(removal.data()),
          "Move or delete the data.");
    }
    return new ServerRemovalFeature.Permit(
        new ServerSteps(servers(inventory), new Prices(List.of())),
        List.of(new Departure(removal, Optional.of(server), Optional.empty())),
        Set.of(),
        other ->
            new Failure.Refused(
                ServerError.SERVER_IN_USE,
                other.value(),
                "it is a node, but autopilot's logbook does not have it",
                Message.of("Run %s.", mainstay("apply"))),
        Optional.empty());
  }
}
