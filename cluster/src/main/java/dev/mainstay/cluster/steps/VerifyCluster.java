package dev.mainstay.cluster.steps;

import static dev.mainstay.model.SuggestedCommand.mainstay;
import static java.util.stream.Collectors.toSet;

import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.PodRoutes;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Waits until the cluster is healthy. Every node must be Ready, reach the API through its local
 * proxy, and have routes to the pods of the other nodes. Every etcd member must be a healthy voter
 * that is registered by name, and the add-ons must be ready.
 *
 * @param facts the hosts that could not be inspected before are not waited for now
 */
public record VerifyCluster(
    ClusterSpec spec,
    ClusterFacts facts,
    RemoteScripts remote,
    ControlPlane controlPlane,
    Observe observe) {
  private static final Duration PAUSE = Duration.ofMillis(500);
  public static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration SHORT = Duration.ofSeconds(30);
  private static final String ROUTE = "route ";

  public static final String ID = "cluster/verify";
  public static final String TITLE = "verify the cluster";

  /** The last step of a plan, after {@code before}. */
  public static Step<Action> step(StepReason reason, Set<String> before) {
    return Steps.onCluster(
        ID,
        reason,
        "wait until every node, etcd member, local proxy and add-on is healthy",
        before,
        new Action.Verify());
  }

  /** Waits as {@link #await} for those that answer now. */
  public static boolean awaitNow(
      ClusterSpec spec, RemoteScripts remote, Observe observe, Progress progress)
      throws InterruptedException {
    ClusterFacts facts = observe.all(spec);
    return new VerifyCluster(spec, facts, remote, new ControlPlane(spec, facts, remote), observe)
        .await(progress);
  }

  /**
   * Returns false: looking changes nothing.
   *
   * @throws Failure.Failed with all that is not well after 5 minutes; if a stop was asked for
   *     before
   */
  public boolean await(Progress progress) throws InterruptedException {
    return await(progress, () -> {});
  }

  /** Throws a {@link Failure} if it is in vain to wait for the cluster. */
  @FunctionalInterface
  public interface Diagnosis {
    void refuseToWait() throws InterruptedException;
  }

  /** The same, with a {@code diagnosis} that runs whenever the cluster is found unhealthy. */
  public boolean await(Progress progress, Diagnosis diagnosis) throws InterruptedException {
    if (!awaitUnless(remote::endsWaits, progress, diagnosis)) {
      throw new Failure.Failed(
          GeneralError.INTERRUPTED,
          "the run was stopped before the cluster became healthy",
          Message.of("Run %s to check the cluster.", mainstay("status")));
    }
    return false;
  }

  /**
   * The same until it is stopped; a look that was begun ends first.
   *
   * @return whether all is well; false only where it was stopped before it was
   * @throws Failure.Failed with all that is not well after 5 minutes
   */
  public boolean awaitUnless(BooleanSupplier stopped, Progress progress)
      throws InterruptedException {
    return awaitUnless(stopped, progress, () -> {});
  }

  private boolean awaitUnless(BooleanSupplier stopped, Progress progress, Diagnosis diagnosis)
      throws InterruptedException {
    if (stopped.getAsBoolean()) {
      return false;
    }
    Wait.Result<Boolean> result =
        Wait.upTo(LIMIT)
            .every(PAUSE)
            .stoppedBy(stopped)
            .until(() -> {
              List<String> lacks = lacks();
              if (lacks.isEmpty()) {
                return Wait.done();
              }
              progress.at(
                  lacks.getFirst()
                      + (lacks.size() > 1 ? " and " + (lacks.size() - 1) + " more" : ""));
              diagnosis.refuseToWait();
              return Wait.pending(String.join("\n", lacks));
            });
    return result.state() != Wait.State.STOPPED
        && result.orThrow(why ->
            new Failure.Failed(
                PlanError.CLUSTER_VERIFICATION_FAILED,
                "the cluster is still unhealthy after " + LIMIT.toMinutes() + " minutes:\n" + why,
                Message.of(
                    "Run %s for details. Fix the listed problems, then run %s.",
                    mainstay("status"), mainstay("apply"))));
  }

  /** The proxies are checked last, because that slows down the pods that are still starting. */
  private List<String> lacks() throws InterruptedException {
    Optional<ClusterApi> api = observe.ask(controlPlane.readyMaster());
    if (api.isEmpty()) {
      return List.of("the API server does not respond");
    }
    Set<NodeName> masters =
        facts.reachable(spec.masters()).stream().map(NodeSpec::name).collect(toSet());
    List<String> unhealthy =
        Stream.concat(
                ClusterHealth.problems(spec, facts, api.get(), masters).stream()
                    .map(ClusterHealth::line),
                verdicts(api.get()))
            .toList();
    if (!unhealthy.isEmpty()) {
      return unhealthy;
    }
    Map<NodeName, List<String>> routes = new ConcurrentHashMap<>();
    List<String> silent =
        FanOut.present(facts.reachable(spec.nodes()), node -> silence(node, routes));
    return silent.isEmpty()
        ? PodRoutes.missing(spec, api.get(), routes).stream().map(ClusterHealth::line).toList()
        : silent;
  }

  /** A Node stays Ready during a short outage, but the masters must still revert their verdict. */
  private Stream<String> verdicts(ClusterApi api) {
    return api.nodes().stream()
        .filter(node -> node.isDeclaredDead() && spec.get(FailoverKeys.FAILOVER).isFast())
        .flatMap(node -> spec.nodeNameOf(node.name()).stream())
        .filter(name -> facts.host(name).isPresent())
        .map(name -> name + ": is still declared dead");
  }

  private Optional<String> silence(NodeSpec node, Map<NodeName, List<String>> routes)
      throws InterruptedException {
    try {
      Output output = remote.tryRun(node, "steps/answers", List.of(), SHORT);
      routes.put(
          node.name(),
          output
              .stdout()
              .lines()
              .filter(line -> line.startsWith(ROUTE))
              .map(line -> line.substring(ROUTE.length()))
              .toList());
      return output.isSuccess()
          ? Optional.empty()
          : Optional.of(node.name() + ": " + output.tail(1));
    } catch (Failure.Locked lost) {
      throw lost;
    } catch (Failure unreachable) {
      return Optional.of(String.valueOf(unreachable.getMessage()));
    }
  }
}
