package dev.mainstay.features.servers.removal;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.remove.PlanRemovals;
import dev.mainstay.cluster.nodes.repair.NodeRepairFeature;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.servers.Departure;
import dev.mainstay.features.servers.ServerReason;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Adds the steps for the departures that the removal gate has allowed to an ordinary plan. */
public final class ServerRemovalFeature implements Feature {
  private static final String RELEASE = "servers/release";

  /**
   * What the gate has allowed for one plan.
   *
   * @param named the nodes that the command names
   * @param refusal the failure if the plan would remove another running node of a group
   * @param missingServers why a group stays below its count. No running listed node leaves then
   */
  public record Permit(
      ServerSteps steps,
      List<Departure> departures,
      Set<NodeName> named,
      Function<NodeName, Failure> refusal,
      Optional<Failure> missingServers) {}

  private final Optional<Permit> permit;

  /** Deletes no server. */
  public ServerRemovalFeature() {
    this.permit = Optional.empty();
  }

  public ServerRemovalFeature(Permit permit) {
    this.permit = Optional.of(permit);
  }

  @Override
  public Optional<Class<? extends Feature>> precedes() {
    return Optional.of(NodeRepairFeature.class);
  }

  /**
   * Creations and replacements are plans of their own. Their phases are declared for {@code
   * --only}.
   */
  @Override
  public List<PlanTask> tasks() {
    return List.of(
        task(Section.START, ServerRemovalFeature::release)
            .phase(RELEASE, "release the servers of the drained nodes", Milestone.SERVERS_RELEASED),
        task(Section.SPARES, ServerRemovalFeature::delete)
            .phase(ServerSteps.CREATE, "")
            .phase(ServerSteps.REPLACE, "")
            .phase(ServerSteps.DELETE, "delete the servers that are no longer needed"));
  }

  /** A node loses its pods long before its server is deleted, so any of its steps counts. */
  @Override
  public List<Loss> losses(Hosts hosts, ClusterState cluster, Plan<Action> plan)
      throws InterruptedException {
    List<Loss> losses = new ArrayList<>();
    for (Departure one : permit.map(Permit::departures).orElse(List.of())) {
      // An earlier plan of the same run may have deleted the server.
      if (!one.removal().data().isEmpty()
          && plan.steps().stream().anyMatch(step -> step.node().equals(one.node().value()))
          && permit
              .orElseThrow()
              .steps()
              .servers()
              .provider()
              .get(one.server().orElseThrow().id())
              .isPresent()) {
        losses.addAll(one.removal().data());
      }
    }
    return losses;
  }

  private PlanTask task(Section section, BiConsumer<Planning, Permit> addSteps) {
    return new PlanTask(
        section, plan -> permit.ifPresent(allowed -> addSteps.accept(plan, allowed)));
  }

  private static void release(Planning plan, Permit permit) {
    for (NodeRemoval removal : plan.facts().removals()) {
      NodeName name = removal.node().name();
      Optional<Departure> departure =
          permit.departures().stream().filter(one -> one.node().equals(name)).findFirst();
      // Autopilot's policy leaves out or refuses the steps of any other node.
      if (!removal.serves()
          || removal.cause() != NodeRemoval.Cause.REMOVED
          || (departure.isEmpty() && plan.input().scope().logged().isPresent())) {
        continue;
      }
      if (!removal.hasServer(plan.spec(), plan.facts())) {
        Failure.throwIfPresent(permit.missingServers());
        continue;
      }
      // The inventory was taken before the cluster lock, and may be missing this node.
      ReleaseServer action =
          new ReleaseServer(
              permit.steps().servers(),
              departure
                  .filter(one -> one.server().isPresent())
                  .orElseThrow(() -> permit.refusal().apply(name)),
              removal,
              PlanRemovals.heir(plan.spec(), plan.facts()).filter(_ -> removal.node().isMaster()));
      plan.draft()
          .add(
              RELEASE,
              removal.node(),
              ServerReason.SERVER_UNWANTED,
              action.describe(),
              Disruption.NONE,
              plan.draft().ids(name),
              action);
    }
  }

  private static void delete(Planning plan, Permit permit) {
    if (!plan.knowsApi()) {
      return;
    }
    Set<String> all = plan.draft().ids();
    for (Departure departure : permit.departures()) {
      departure
          .server()
          .map(server ->
              permit
                  .steps()
                  .deletion(
                      server,
                      departure.removal().data(),
                      new DeleteServer(permit.steps().servers(), departure, permit.named())))
          .ifPresent(step -> plan.draft().add(ServerSteps.DELETE, step.alsoAfter(all)));
    }
  }
}
