package dev.mainstay.operations.servers;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.ApplyContext;
import dev.mainstay.cluster.changes.ChangeError;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.RemovalGate;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.ingress.PublicAddresses;
import dev.mainstay.features.servers.Departure;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Inventory.State;
import dev.mainstay.features.servers.Member;
import dev.mainstay.features.servers.PlannedZones;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.features.servers.ServerFindings;
import dev.mainstay.features.servers.ServerHealth;
import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.features.servers.removal.ServerRemovalFeature;
import dev.mainstay.features.servers.removal.ServerRemovalFeature.Permit;
import dev.mainstay.features.volumes.Sizes;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.apply.NodeRound;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Proposal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One inventory, and the plans of an apply that follow from it.
 *
 * @param wanted what the cluster file asks for, before the {@code gate} has decided
 * @param shared the changes of the provider's network and firewall
 * @param ofShared the warnings about those resources, such as a firewall that excludes this machine
 */
record ServerChanges(
    FindServerChanges finder,
    Inventory inventory,
    ServerSteps steps,
    ServerPlan wanted,
    RemovalGate gate,
    List<String> shared,
    List<Problem> ofShared) {
  RunOptions request() {
    return finder.request();
  }

  private ClusterSpec file() {
    return finder.file();
  }

  /** What the whole apply does. */
  ServerPlan confirmed() {
    RemovalGate later = new RemovalGate(gate.consent(), gate.isInDoubt(), false);
    return wanted
        .removingOnly(one -> later.allows(one.removal()), inventory)
        .within(file().get(NodeGroups.KEY).maxMonthly(), inventory, steps.prices());
  }

  /** What the next plans do. */
  ServerPlan plan() {
    return confirmed().removingOnly(one -> gate.allows(one.removal()), inventory);
  }

  HeldRemovals held() {
    return held(
        wanted
            .removals()
            .filter(one ->
                inventory.state() == State.RUNNING
                    && (isMember(one) || gate.consent().named().contains(one.node())))
            .toList());
  }

  private HeldRemovals held(List<Departure> departures) {
    return new HeldRemovals(gate, departures, steps, request().arguments());
  }

  private boolean isMember(Departure departure) {
    return inventory.members().stream()
        .anyMatch(member ->
            member.name().equals(departure.node())
                && inventory.serverOf(member).equals(departure.server()));
  }

  /** Why the servers will not match the cluster file at the end of this apply. */
  Optional<Failure> obstacle() {
    return held().last().or(this::creationObstacle);
  }

  /** The same, except for the removals that are held. */
  Optional<Failure> creationObstacle() {
    if (inventory.doubt().isEmpty()) {
      return plan().shortage();
    }
    List<NodeName> members = inventory.members().stream().map(Member::name).toList();
    boolean differs =
        !request().replaced().isEmpty()
            || !wanted.departures().isEmpty()
            || file().get(NodeGroups.KEY).groups().stream()
                .anyMatch(group -> !group.allows(members.stream().filter(group::has).count()));
    return Optional.of(inventory.refusal()).filter(_ -> differs);
  }

  boolean createsServers() {
    return finder.onlyCreates()
        || (request().selects(ServerSteps.CREATE)
            && (!plan().creations().isEmpty() || !shared.isEmpty()));
  }

  /** A stray server that the user has named may hold the room that an order needs. */
  boolean deletesStraysFirst() {
    return inventory.state() == State.RUNNING
        && request().only().isEmpty()
        && !plan().creations().isEmpty()
        && request().removable().stream().allMatch(inventory::knows)
        && plan().departures().stream()
            .anyMatch(one -> !isMember(one) && request().removable().contains(one.node()));
  }

  /** Whether another plan follows the ordinary one. */
  boolean hasLaterPlan() {
    ServerPlan all = confirmed();
    return !all.creations().isEmpty()
        || !all.replacements().isEmpty()
        || !all.departures().equals(plan().departures());
  }

  /** Whether any plan has something to do for the servers. */
  boolean hasWork() {
    ServerPlan plan = plan();
    return !plan.isEmpty()
        || !shared.isEmpty()
        || !plan.members().equals(inventory.members())
        || (hasLaterPlan() && !plan.isShort());
  }

  /** Whether nothing else has to be done first, in any phase. Stray servers can wait. */
  boolean onlyReplacesNodes() throws InterruptedException {
    if (!request().selects(ServerSteps.REPLACE)
        || plan().replacements().isEmpty()
        || !plan().members().equals(inventory.members())) {
      return false;
    }
    try {
      return ReplaceServer.otherWork(pendingWork()).isEmpty();
    } catch (Failure.Failed | Failure.Refused unhealthy) {
      if (finder.replaced().isEmpty()) {
        throw unhealthy;
      }
      throw new Failure.Refused(
          unhealthy.code(),
          unhealthy.host(),
          unhealthy.what(),
          Message.of(
              "%s\n"
                  + "If the cause is a node that you are replacing, power its server off and run"
                  + " the same command again.",
              unhealthy.remedy()));
    }
  }

  private List<Problem> warnings() {
    ServerHealth health = new ServerHealth(file(), inventory);
    if (!inventory.doubt().isEmpty()) {
      return Stream.concat(ofShared.stream(), health.problems(steps.prices()).stream()).toList();
    }
    List<Problem> warnings = new ArrayList<>(ofShared);
    warnings.addAll(PlannedZones.warnings(file(), inventory, confirmed()));
    health.unusedBalancer().ifPresent(warnings::add);
    addressChange().ifPresent(warnings::add);
    for (Departure one : wanted.departures()) {
      one.server()
          .filter(health.strays()::contains)
          .map(server -> ServerHealth.stray(server, steps.prices(), one.removal().data()))
          .ifPresent(warnings::add);
    }
    confirmed()
        .removals()
        .flatMap(one -> one.removal().data().stream())
        .map(Loss::warning)
        .forEach(warnings::add);
    // An ordinary plan has its own steps for the moves.
    for (ServerPlan.Replacement one : confirmed().replacements()) {
      one.departure()
          .removal()
          .moves()
          .forEach((claim, bytes) ->
              warnings.add(
                  Problem.warning(
                      VolumeError.VOLUME_WILL_MOVE,
                      one.node().value(),
                      "%s has %s. Its pods pause while the last changes are copied."
                          .formatted(claim, Sizes.text(bytes)),
                      "No action is needed.")));
    }
    for (Departure one : confirmed().departures()) {
      if (isMember(one)
          && one.server().isPresent()
          && inventory.isDown(one.node())
          && NodeGroups.groupOf(file(), one.node())
              .filter(group -> group.template().isMaster())
              .isPresent()) {
        warnings.add(
            Problem.warning(
                ServerError.SERVER_IN_USE,
                one.node().value(),
                "this master is down, so its etcd backups are deleted with its server",
                "To keep them, start the server first."));
      }
    }
    if (plan().shortage().isEmpty()) {
      health
          .aboveLimit(confirmed().summary(inventory, steps.prices()).after(), steps.prices())
          .ifPresent(warnings::add);
    }
    Stream.of(inventory.unproven(file()), held().last(), plan().shortage())
        .flatMap(Optional::stream)
        .forEach(failure -> warnings.add(failure.asProblem().asWarning()));
    return warnings;
  }

  /** An ordinary plan has its own warning, because it knows the addresses. */
  private Optional<Problem> addressChange() {
    if (steps.prices().newBalancer().isPresent()) {
      return inventory
          .stored()
          .flatMap(before -> PublicAddresses.change(before, inventory.current(file())));
    }
    ServerPlan plan = confirmed();
    return inventory.state() == State.RUNNING && !plan.orders().isEmpty()
        ? PublicAddresses.changeOfServers(
            inventory.current(file()),
            plan.orders().stream().map(order -> order.group().node(order.name())).toList(),
            plan.removals().map(Departure::node).toList())
        : Optional.empty();
  }

  private ServerFindings findings(ServerPlan shown) {
    return new ServerFindings(
        warnings(),
        Optional.of(shown.summary(inventory, steps.prices()))
            .filter(_ -> !shown.isEmpty() || steps.prices().newBalancer().isPresent()),
        hasLaterPlan() || obstacle().isPresent());
  }

  /** The cluster after the ordinary plan. */
  private ManagedCluster target() {
    if (inventory.state() == State.LOST) {
      throw new RefuseSecondCluster(finder.provided(), inventory).mastersLost();
    }
    ClusterSpec spec =
        inventory.state() == State.UNKNOWN || (inventory.state() == State.NEW && gate.isInDoubt())
            ? inventory.current(file())
            : inventory.owning(steps.servers().clusterId()).keeping(file(), plan().members());
    return finder.provided().cluster().with(spec).with(findings(confirmed()));
  }

  /** The ordinary plan, which ends by deleting the servers that are no longer needed. */
  NodeRound nodes(RunOptions options, NodeRound.Next next) {
    ManagedCluster target = target();
    Permit permit =
        new Permit(
            steps,
            plan().departures(),
            gate.consent().named(),
            this::refusal,
            creationObstacle().filter(_ -> gate.isInDoubt() || plan().isShort()));
    RunOptions share = ordinary().onlyPhases(options.only());
    return new NodeRound(
        target,
        options,
        (_, level) -> context(share, level, request(), permit, !target.servers().isPending()),
        next);
  }

  /** The context of a plan that fulfils a {@code share} of the {@code request}. */
  static ApplyContext context(
      RunOptions share, Consent.Level level, RunOptions request, Permit permit, boolean isLast) {
    return new ApplyContext(
        share,
        level,
        request.arguments(),
        permit.departures().stream().map(Departure::allowed).toList(),
        List.of(new ServerRemovalFeature(permit)),
        isLast);
  }

  /** The ordinary plan in all of its phases, without a lock. */
  Proposal pendingWork() throws InterruptedException {
    return nodes(request().onlyPhases(List.of()), NodeRound::sequel)
        .preview(gate.consent().level(), false)
        .proposal();
  }

  /** Why a running node that is missing from the {@link #target} cannot be removed. */
  private Failure refusal(NodeName node) {
    if (!inventory.doubt().isEmpty()) {
      return inventory.refusal();
    }
    return held(wanted.departures().stream().filter(one -> one.node().equals(node)).toList())
        .last()
        .orElseGet(() -> ReplaceServer.changed(node + " has joined"));
  }

  /** The request for the ordinary plan, in which only listed nodes are replaced. */
  private RunOptions ordinary() {
    List<NodeName> staying = plan().members().stream().map(Member::name).toList();
    for (NodeName name : request().removable()) {
      if (inventory.doubt().isEmpty()
          && wanted.members().stream().map(Member::name).anyMatch(name::equals)) {
        throw new Failure.Usage(
            ChangeError.REMOVED_NODE_IN_FILE,
            "--remove " + name + ": its group still needs the node",
            Message.of(
                "Lower the count of the group first, or run %s.",
                mainstay("apply --replace " + name)));
      }
    }
    Set<NodeName> listed = new HashSet<>(request().replaced());
    listed.removeAll(finder.replaced());
    return request()
        .replacing(listed)
        .removing(
            gate.consent().named().stream()
                .filter(name -> !staying.contains(name))
                .filter(name -> request().removable().contains(name) || inventory.knows(name))
                .collect(Collectors.toSet()));
  }

  /** Those of the names in {@code --remove} whose servers the ordinary plan does not delete yet. */
  Set<NodeName> removableLater() {
    List<NodeName> leaving = plan().departures().stream().map(Departure::node).toList();
    return request().removable().stream()
        .filter(name -> inventory.knows(name) && !leaving.contains(name))
        .collect(Collectors.toSet());
  }

  Proposal creation() {
    ServerPlan plan = plan();
    return proposal(
        confirmed(),
        steps.creation(
            shared,
            plan.creations(),
            inventory.servers().isEmpty(),
            finder.provided().cluster()::connect),
        Stream.of(
                Message.from(
                    "Another plan then installs Kubernetes on the new servers, and makes all other"
                        + " changes."))
            .filter(_ ->
                request().only().isEmpty()
                    && inventory.state() != State.LOST
                    && !plan.creations().isEmpty()),
        Optional.empty(),
        "The servers are ready.");
  }

  Proposal replacement() {
    if (!inventory.doubt().isEmpty()) {
      throw inventory.refusal();
    }
    List<ServerPlan.Replacement> replacements = plan().replacements();
    String names =
        replacements.stream().map(one -> one.node().value()).collect(Collectors.joining(", "));
    return proposal(
        plan().removingOnly(this::isMember, inventory),
        ReplaceServer.outline(finder, steps, replacements),
        Stream.of(),
        Optional.of(
            "This replaces %s. Each old server is deleted after its pods run on other nodes."
                    .formatted(names)
                + Loss.danger(
                        replacements.stream()
                            .flatMap(one -> one.departure().removal().data().stream())
                            .toList())
                    .map(" "::concat)
                    .orElse("")),
        (obstacle().isPresent()
                ? "These nodes are replaced: " + names + "."
                : "The nodes are replaced.")
            + (replacements.stream().anyMatch(one -> one.successor().group().template().isMaster())
                ? " Update your kubeconfig, because the masters have changed."
                : ""));
  }

  private Proposal proposal(
      ServerPlan shown,
      Plan<Action> changes,
      Stream<Message> notes,
      Optional<String> danger,
      String success) {
    ServerFindings findings = findings(shown);
    return new Proposal(
            file(),
            changes,
            findings.warnings(),
            List.of(),
            notes.toList(),
            danger,
            new Proposal.Wording(Message.from(success), mainstay(request().arguments())))
        .summarizing(findings.summary());
  }
}
