package dev.mainstay.operations.autopilot;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.features.servers.FirstBoot;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.OwnServers;
import dev.mainstay.features.servers.PlanServers;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.features.servers.logins.ReadKeys;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.servers.ProvidedCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Creates a server for a dead node of a group, and records it as a spare in the logbook. A later
 * round checks all conditions again, and replaces the node with that spare.
 */
record CreateSuccessor(ProvidedCluster provided, TaskPlans plans, NodeName dead) {

  PreparedPlan prepare() throws InterruptedException {
    Inventory inventory = provided.confirmedInventory();
    ClusterSpec applied =
        NodeGroups.withLogin(
            plans.target().spec(), plans.target().spec().node(dead).orElseThrow().ssh());
    Prices prices = Prices.query(provided.provider(), applied);
    ServerPlan servers =
        new PlanServers(applied, inventory, prices, Map.of())
            .successorOf(
                dead, applied.machines().stream().map(NodeSpec::name).collect(Collectors.toSet()))
            .within(applied.get(NodeGroups.KEY).maxMonthly(), inventory, prices);
    Failure.throwIfPresent(servers.shortage());
    ServerPlan.Creation creation = servers.creations().getFirst();
    ClusterSpec ordering = new ReadKeys(plans.hosts()).forNewServers(applied, applied);
    ServerSteps steps =
        new ServerSteps(new OwnServers(provided.provider(), ordering, inventory.id()), prices);
    Plan<Action> plan =
        ServerSteps.single(
            creation,
            "prepare " + steps.describe(creation) + " to replace " + dead,
            (progress, stop) -> {
              NodeSpec spare =
                  steps
                      .create(
                          creation,
                          provided.cluster()::connect,
                          FirstBoot.underLock(creation),
                          progress,
                          stop)
                      .in(applied);
              new LogbookStore(new RemoteScripts(plans.hosts(), stop))
                  .update(
                      applied,
                      logbook -> AppliedSpec.withSpare(logbook, spare),
                      provided.cluster().clock().instant());
              return true;
            });
    return PreparedPlan.running(
        new Proposal(
            applied,
            plan,
            List.of(servers.summary(inventory, prices).text()),
            Optional.empty(),
            new Proposal.Wording(
                Message.from("The server is ready."), mainstay("autopilot resume"))),
        ServerSteps::runner);
  }
}
