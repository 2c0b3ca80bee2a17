package dev.mainstay.features.servers;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.servers.ServerPlan.Creation;
import dev.mainstay.features.servers.providers.Resource;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The steps that change something at a provider. */
public record ServerSteps(OwnServers servers, Prices prices) {
  public static final String CREATE = "servers/create";
  public static final String DELETE = "servers/delete";
  public static final String REPLACE = "servers/replace";

  /** A step that needs no cluster. */
  public interface ServerAction extends Action {
    boolean run(Progress progress, StopSignal stop) throws InterruptedException;
  }

  /** Runs {@link ServerAction}s. */
  public static StepRunner<Action> runner(StopSignal stop) {
    return (step, progress) -> ((ServerAction) step.action()).run(progress, stop);
  }

  /**
   * The plan for new servers.
   *
   * @param isFirst whether no server exists yet. The first order then decides between concurrent
   *     runs, and the others wait for its acceptance.
   */
  public Plan<Action> creation(
      List<String> shared, List<Creation> creations, boolean isFirst, Supplier<Hosts> connect) {
    List<Step<Action>> steps = new ArrayList<>();
    Set<String> after = Set.of();
    if (!shared.isEmpty()) {
      steps.add(
          step(
              CREATE,
              "",
              ServerReason.PROVIDER_DIFFERS,
              String.join("; ", shared),
              after,
              (_, _) -> !prepare(false).isEmpty()));
      after = Set.of(CREATE);
    }
    for (Creation creation : creations) {
      String node = creation.name().value();
      String id = CREATE + "/" + node;
      AtomicReference<Server> ordered = new AtomicReference<>();
      steps.add(
          step(
              id,
              node,
              ServerReason.SERVER_MISSING,
              (creation.begun().isPresent() ? "continue with " : "create ") + describe(creation),
              after,
              (progress, _) -> {
                ordered.set(order(creation, connect, progress));
                return creation.begun().isEmpty();
              }));
      steps.add(
          step(
              id + "/boot",
              node,
              ServerReason.SERVER_MISSING,
              "wait for cloud-init, and replace the first SSH host key",
              Set.of(id),
              (progress, stop) -> {
                new FirstBoot(
                        servers,
                        connect,
                        creation.isForLoad() ? FirstBoot.underLock(creation) : FirstBoot.TIMEOUT,
                        stop)
                    .finish(Objects.requireNonNull(ordered.get()), progress);
                return true;
              }));
      after = isFirst && creation.equals(creations.getFirst()) ? Set.of(id) : after;
    }
    return new Plan<>(List.of(new Phase<>(CREATE, "create the servers", steps)));
  }

  /** The plan whose only step is the {@code action} that makes one {@code creation}. */
  public static Plan<Action> single(Creation creation, String what, ServerAction action) {
    String node = creation.name().value();
    return new Plan<>(
        List.of(
            new Phase<>(
                CREATE,
                "create the servers",
                List.of(
                    step(
                        CREATE + "/" + node,
                        node,
                        ServerReason.SERVER_MISSING,
                        what,
                        Set.of(),
                        action)))));
  }

  /** Creates or corrects the shared resources, and returns a phrase for each change. */
  public List<String> prepare(boolean isDryRun) throws InterruptedException {
    List<String> changes = new ArrayList<>(servers.prepare(isDryRun));
    new OwnLoadBalancer(servers).prepare(prices.newBalancer(), isDryRun).ifPresent(changes::add);
    return changes;
  }

  public String describe(Creation creation) {
    return creation
        .begun()
        .map(prices::describe)
        .orElseGet(() ->
            "a server with %s (%s)"
                .formatted(
                    NodeGroups.machineOf(servers.file(), creation.group()).image(),
                    prices.describe(creation.offers().getFirst())));
  }

  /** Creates one server as part of a larger step. */
  public Member create(
      Creation creation,
      Supplier<Hosts> connect,
      Duration timeout,
      Progress progress,
      StopSignal stop)
      throws InterruptedException {
    return Member.of(
        new FirstBoot(servers, connect, timeout, stop)
            .finish(order(creation, connect, progress), progress));
  }

  private Server order(Creation creation, Supplier<Hosts> connect, Progress progress)
      throws InterruptedException {
    try (Hosts hosts = connect.get()) {
      Server server =
          servers.order(creation, FirstBoot.loginKey(hosts, creation.group()), hosts.peerKeys());
      if (creation.begun().isEmpty()
          && !prices
              .find(server.type(), server.location())
              .equals(Optional.of(creation.offers().getFirst()))) {
        progress.warn(
            "the first choice was not available, so "
                + creation.name()
                + " has "
                + prices.describe(server));
      }
      return server;
    }
  }

  /** The step that deletes a server with the {@code data} that is lost with it. */
  public Step<Action> deletion(Server server, List<Loss> data, Action action) {
    String node = server.label(Labels.NODE);
    // Two servers can have the label of one node.
    return new Step<>(
        DELETE + "/" + node + "/" + server.id(),
        node,
        ServerReason.SERVER_UNWANTED,
        "delete " + describe(server, data),
        Disruption.NODE,
        Set.of(),
        action);
  }

  /** What is lost with the server. */
  public String describe(Server server, List<Loss> data) {
    return prices.describe(server)
        + " with its disk"
        + (data.isEmpty() ? "" : ", including " + Loss.join(data));
  }

  /** The plan that deletes everything. */
  public Plan<Action> destruction(List<Departure> all, List<Resource> resources) {
    List<Step<Action>> steps = new ArrayList<>();
    for (Departure one : all) {
      Server server = one.server().orElseThrow();
      steps.add(
          deletion(server, one.removal().data(), (ServerAction) (_, _) -> servers.delete(server)));
    }
    // A resource may be attached to a later one.
    resources.forEach(resource ->
        steps.add(
            step(
                DELETE + "/resource-" + (steps.size() - all.size() + 1),
                "",
                ServerReason.SERVER_UNWANTED,
                "delete the " + resource.name(),
                ids(steps),
                (_, _) -> servers.delete(resource))));
    steps.add(
        step(
            DELETE,
            "",
            ServerReason.SERVER_UNWANTED,
            "check that the provider lists nothing of this cluster, and forget its nodes",
            ids(steps),
            (_, _) -> {
              servers.verifyNothingIsLeft();
              return false;
            }));
    return new Plan<>(List.of(new Phase<>(DELETE, "delete the servers", steps)));
  }

  private static Set<String> ids(List<Step<Action>> steps) {
    return steps.stream().map(Step::id).collect(Collectors.toSet());
  }

  public static Step<Action> step(
      String id,
      String node,
      ServerReason reason,
      String what,
      Set<String> after,
      ServerAction action) {
    return new Step<>(id, node, reason, what, Disruption.NONE, after, action);
  }
}
