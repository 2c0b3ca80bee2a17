package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.ChangeError;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.providers.ProviderError;
import dev.mainstay.cluster.servers.Inventory;
import dev.mainstay.cluster.servers.Inventory.State;
import dev.mainstay.cluster.servers.Member;
import dev.mainstay.cluster.servers.PlanServers;
import dev.mainstay.cluster.servers.Prices;
import dev.mainstay.cluster.servers.ServerError;
import dev.mainstay.cluster.servers.ServerHealth;
import dev.mainstay.cluster.servers.ServerPlan;
import dev.mainstay.cluster.servers.ServerSteps;
import dev.mainstay.cluster.servers.ServersFeature;
import dev.mainstay.cluster.servers.ServersFeature.Findings;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.servers.ProvidedCluster;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One inventory, and the plans of an apply that follow from it.
 *
 * @param shared the changes of the provider's network and firewall
 */
record ServerChanges(
    ProvidedCluster provided,
    ApplyRequest request,
    Inventory inventory,
    ServerSteps steps,
    ServerPlan plan,
    List<String> shared,
    List<Problem> warnings) {
  /** Without a review, only the servers that {@code request} names are deleted. */
  static ServerChanges observe(ProvidedCluster provided, ApplyRequest request, boolean isReviewed)
      throws InterruptedException {
    Inventory inventory = provided.inventory(replacedServers(provided.file(), request));
    refuseSecondCluster(provided, inventory, request);
    provided.rememberLogins(inventory);
    if (!inventory.doubt().isEmpty()) {
      return blocked(provided, request, inventory);
    }
    try {
      return planned(provided, request, inventory, isReviewed);
    } catch (Failure failure) {
      if (inventory.state() == State.RUNNING
          && (failure.code() == ProviderError.PROVIDER_UNAVAILABLE
              || !selects(request, ServerSteps.CREATE))) {
        return blocked(provided, request, inventory.doubting(failure.what()));
      }
      throw failure;
    }
  }

  ServerChanges again(boolean isReviewed) throws InterruptedException {
    return observe(provided, request, isReviewed);
  }

  private static ServerChanges planned(
      ProvidedCluster provided, ApplyRequest request, Inventory inventory, boolean isReviewed)
      throws InterruptedException {
    ClusterSpec file = provided.file();
    Prices prices = Prices.query(provided.provider(), file);
    ServerSteps steps =
        provided.steps(
            inventory.id().isEmpty() ? UUID.randomUUID().toString() : inventory.id(), prices);
    ServerPlan all =
        new PlanServers(file, inventory, prices)
            .plan(request.removable(), replacedServers(file, request));
    List<Problem> warnings =
        new ArrayList<>(
            new ServerHealth(file, inventory)
                .strays().stream()
                    .filter(all.deletions()::contains)
                    .map(server -> ServerHealth.stray(server, prices))
                    .toList());
    for (Member member : inventory.members()) {
      if (inventory.state() == State.RUNNING
          && inventory.serverOf(member).filter(all.deletions()::contains).isPresent()) {
        provided
            .localData(inventory, member.name())
            .ifPresent(data ->
                warnings.add(
                    Problem.warning(
                        ServerError.SERVER_IN_USE,
                        member.name().value(),
                        "deleting its server also deletes " + data,
                        "Move the data first, or choose another node with `--remove`.")));
      }
    }
    return new ServerChanges(
        provided,
        request,
        inventory,
        steps,
        (isReviewed ? all : all.deletingOnly(named(file, request, inventory)))
            .within(file.get(NodeGroups.KEY).maxMonthly(), inventory, prices),
        steps.servers().prepare(true),
        warnings);
  }

  /** The provider's firewall can still be changed, because it may be what keeps Mainstay out. */
  private static ServerChanges blocked(
      ProvidedCluster provided, ApplyRequest request, Inventory inventory)
      throws InterruptedException {
    if (!hasMasters(provided, inventory)) {
      throw inventory.refusal();
    }
    ServerSteps steps = provided.steps(inventory.id(), new Prices(List.of()));
    boolean mayBeLockedOut =
        inventory.state() == State.UNKNOWN
            && inventory.isProven()
            && !inventory.servers().isEmpty();
    return new ServerChanges(
        provided,
        request,
        inventory,
        steps,
        new ServerPlan(inventory.members(), List.of(), List.of(), List.of()),
        mayBeLockedOut ? steps.servers().prepare(true) : List.of(),
        new ServerHealth(provided.file(), inventory).problems(steps.prices()));
  }

  private static boolean hasMasters(ProvidedCluster provided, Inventory inventory) {
    return inventory.current(provided.file()).masters().getFirst().hasMachine();
  }

  private static void refuseSecondCluster(
      ProvidedCluster provided, Inventory inventory, ApplyRequest request) {
    ClusterName name = provided.file().name();
    if (inventory.state() == State.LOST
        && !onlyCreates(request)
        && replacedServers(provided.file(), request).isEmpty()) {
      throw mastersLost(provided, inventory);
    }
    if (!hasMasters(provided, inventory)
        && (inventory.state() == State.RUNNING
            || (inventory.state() == State.NEW
                && inventory.servers().isEmpty()
                && !provided.unlistedLogins().isEmpty()))) {
      throw new Failure.Refused(
          ServerError.MASTER_SERVERS_LOST,
          "cluster %s was created earlier, but the cluster file includes none of its masters"
              .formatted(name),
          Message.of(
              "Nothing was changed. Keep the current masters in the file until a new group has"
                  + " joined. To start over, run %s.",
              mainstay("destroy")));
    }
  }

  private static Failure mastersLost(ProvidedCluster provided, Inventory inventory) {
    return new Failure.Refused(
        ServerError.MASTER_SERVERS_LOST,
        "cluster %s was created earlier, but none of its masters is left"
            .formatted(provided.file().name()),
        hasMasters(provided, inventory)
            ? Message.of(
                "New servers are ready. To rebuild the cluster on them, run %s. To start over, run"
                    + " %s.",
                mainstay("etcd restore FILE"), mainstay("destroy"))
            : Message.of(
                "Nothing was changed. Check that the credentials belong to the right project. If"
                    + " the masters are permanently lost, run %s and then %s. To start over, run"
                    + " %s.",
                mainstay("apply --only servers/create"),
                mainstay("etcd restore FILE"),
                mainstay("destroy")));
  }

  static Set<NodeName> replacedServers(ClusterSpec file, ApplyRequest request) {
    return request.options().replaced().stream()
        .filter(name -> NodeGroups.isInGroup(file, name))
        .collect(Collectors.toSet());
  }

  /** The nodes that may leave without a review. One whose server is gone has nothing to lose. */
  private static Set<NodeName> named(ClusterSpec file, ApplyRequest request, Inventory inventory) {
    return Stream.of(request.removable(), replacedServers(file, request), inventory.unreachable())
        .flatMap(Set::stream)
        .collect(Collectors.toSet());
  }

  static boolean onlyCreates(ApplyRequest request) {
    return request.only().equals(List.of(ServerSteps.CREATE));
  }

  private static boolean selects(ApplyRequest request, String phase) {
    return request.only().isEmpty()
        || request.only().stream().anyMatch(part -> Phase.isIn(phase, part));
  }

  /** An apply must not succeed while servers are known to be missing. */
  void refuseIfBlocked() {
    if (!inventory.doubt().isEmpty()
        && (!request.options().replaced().isEmpty()
            || provided.file().get(NodeGroups.KEY).groups().stream()
                .anyMatch(group ->
                    inventory.members().stream().map(Member::name).filter(group::has).count()
                        != group.count()))) {
      throw inventory.refusal();
    }
  }

  /** A change of the provider's firewall may remove the cause. */
  void refuseIfCreationIsBlocked() {
    if (shared.isEmpty()) {
      refuseIfBlocked();
    }
  }

  boolean createsServers() {
    return onlyCreates(request)
        || (selects(request, ServerSteps.CREATE)
            && (!plan.creations().isEmpty() || !shared.isEmpty()));
  }

  boolean replacesNodes() {
    return selects(request, ServerSteps.REPLACE) && !plan.replacements().isEmpty();
  }

  /** Whether nothing else has to be done first, in any phase. Stray servers can wait. */
  boolean onlyReplacesNodes() throws InterruptedException {
    try {
      return replacesNodes() && ReplaceServers.otherWork(ordinary("apply", List.of())).isEmpty();
    } catch (Failure.Failed | Failure.Refused unhealthy) {
      if (replacedServers(provided.file(), request).isEmpty()) {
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

  Findings findings() {
    return new Findings(
        warnings,
        plan.deletions().stream().map(steps::deletion).toList(),
        Optional.of(plan.summary(inventory, steps.prices())).filter(_ -> !plan.isEmpty()));
  }

  ManagedCluster target() {
    ClusterSpec file = provided.file();
    return provided
        .cluster()
        .with(
            (inventory.doubt().isEmpty()
                    ? inventory.owning(steps.servers().clusterId()).with(file, plan.members())
                    : inventory.current(file))
                .with(ServersFeature.FINDINGS, findings()));
  }

  ApplyOperation ordinary(String command) {
    return ordinary(command, request.only());
  }

  private ApplyOperation ordinary(String command, List<String> only) {
    if (inventory.state() == State.LOST) {
      throw mastersLost(provided, inventory);
    }
    ManagedCluster target = target();
    ClusterSpec spec = target.spec();
    Set<NodeName> listed = new HashSet<>(request.options().replaced());
    listed.removeAll(replacedServers(spec, request));
    for (NodeName name : request.removable()) {
      if (spec.node(name).isPresent() && NodeGroups.isInGroup(spec, name)) {
        throw inventory.doubt().isEmpty()
            ? new Failure.Usage(
                ChangeError.REMOVED_NODE_IN_FILE,
                "--remove " + name + ": its group still needs the node",
                Message.of(
                    "Lower the count of the group first, or run %s.",
                    mainstay("apply --replace " + name)))
            : inventory.refusal();
      }
    }
    Set<NodeName> removable =
        named(spec, request, inventory).stream()
            .filter(name -> request.removable().contains(name) || spec.node(name).isEmpty())
            .collect(Collectors.toSet());
    return new ApplyOperation(
        target,
        new ApplyRequest(
            request.options().remaining(listed, request.options().rebooted()), removable, only),
        command);
  }

  Proposal creation() {
    return proposal(
        steps.creation(
            shared, plan.creations(), inventory.servers().isEmpty(), provided.cluster()::connect),
        Stream.of(
                Message.from(
                    "Another plan then installs Kubernetes on the new servers, and makes all other"
                        + " changes."))
            .filter(_ ->
                request.only().isEmpty()
                    && inventory.state() != State.LOST
                    && !plan.creations().isEmpty()),
        Optional.empty(),
        "The servers are ready.");
  }

  Proposal replacement() {
    if (!inventory.doubt().isEmpty()) {
      throw inventory.refusal();
    }
    return new ServerChanges(
            provided, request, inventory, steps, plan.deletingOnly(Set.of()), shared, warnings)
        .proposal(
            new ReplaceServers(provided, steps, request).plan(inventory, plan.replacements()),
            Stream.of(),
            Optional.of(
                "This replaces %s. Each old server is deleted after its successor has joined."
                    .formatted(
                        plan.replacements().stream()
                            .map(one -> one.node().value())
                            .collect(Collectors.joining(", ")))),
            "The nodes are replaced."
                + (plan.replacements().stream()
                        .anyMatch(one -> one.successor().group().template().isMaster())
                    ? " Update your kubeconfig, because the masters have changed."
                    : ""));
  }

  private Proposal proposal(
      Plan<Action> changes, Stream<Message> notes, Optional<String> danger, String success) {
    return new Proposal(
        provided.file().with(ServersFeature.FINDINGS, findings()),
        changes,
        warnings,
        List.of(),
        Stream.concat(findings().summary().map(ServerPlan.Summary::text).stream(), notes).toList(),
        danger,
        new Proposal.Wording(Message.from(success), request.command()));
  }
}
