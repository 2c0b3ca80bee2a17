package dev.mainstay.cluster.rotation;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.Certificate;
import dev.mainstay.cluster.certificates.RenewCertificates;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Rotates the Kubernetes, etcd and front-proxy CAs. {@link PlanRotation} has the stages. */
public record RotateCas(Hosts hosts, Clock clock) {
  private static final Duration DEADLINE = Duration.ofMinutes(12);

  /**
   * A planned rotation.
   *
   * @param users the subjects of the unexpired user certificates that the dropped CA issued through
   *     Mainstay, sorted
   * @param tokenSecrets the namespace and name of each Secret whose token is reissued, sorted
   */
  public record Rotation(
      ClusterSpec spec, Plan<Action> plan, List<String> users, List<String> tokenSecrets) {
    public Rotation {
      users = List.copyOf(users);
      tokenSecrets = List.copyOf(tokenSecrets);
    }
  }

  /**
   * Plans the rotation. Changes nothing.
   *
   * @throws Failure.Refused if a node is unreachable, or the rotation is impossible or unsafe
   */
  public Rotation plan(ClusterSpec spec, RotationRequest request) throws InterruptedException {
    Map<NodeName, NodeRotation> seen = new LinkedHashMap<>();
    FanOut.byItem(spec.nodes(), FanOut.WINDOW, node -> look(node, request))
        .forEach((node, state) -> seen.put(node.name(), state));
    List<NodeRotation> states = List.copyOf(seen.values());
    new Observe(hosts, clock).requireManaged(spec, spec.masters());
    RotationGuard.check(spec, seen, request, clock.instant());
    Plan<Action> plan = PlanRotation.of(spec, seen, request);
    String generation =
        request.goal() == RotationRequest.Goal.ROLL_BACK ? NodeRotation.NEW : NodeRotation.OLD;
    Optional<String> dropped =
        Stream.of(generation, "ca")
            .flatMap(key -> states.stream().flatMap(node -> node.certificate(key).stream()))
            .findFirst()
            .map(Certificate::subject);
    List<String> users =
        all(states, "user")
            .flatMap(pem -> Certificate.decode(pem).stream())
            .filter(user ->
                dropped.equals(Optional.of(user.issuer())) && !user.hasEnded(clock.instant()))
            .map(Certificate::subject)
            .distinct()
            .sorted()
            .toList();
    return new Rotation(spec, plan, users, all(states, "token").distinct().sorted().toList());
  }

  private static Stream<String> all(List<NodeRotation> states, String key) {
    return states.stream().flatMap(node -> node.all(key).stream());
  }

  private NodeRotation look(NodeSpec node, RotationRequest request) throws InterruptedException {
    try {
      List<String> arguments = List.of(request.serviceAccountKey() ? "tokens" : "-");
      return NodeRotation.parse(
          new RemoteScripts(hosts)
              .read(node, "inspecting the CAs", "rotation/look", arguments, DEADLINE));
    } catch (Failure.Unreachable unreachable) {
      throw RotationGuard.refusal(
          String.valueOf(unreachable.getMessage()),
          Message.of(
              "Every node must be reachable, because a node that misses the rotation can no longer"
                  + " connect to the cluster. If a node is permanently lost, delete it from the"
                  + " cluster file and run %s.",
              mainstay("apply --remove " + node.name())));
    }
  }

  public StepRunner<Action> runner(Rotation rotation, StopSignal stop) {
    RotationSteps steps = new RotationSteps(rotation.spec(), new RemoteScripts(hosts, stop));
    StepRunner<Action> renewals = new RenewCertificates(hosts, clock).runner(rotation.spec(), stop);
    return (step, progress) ->
        step.action() instanceof RotationAction action
            ? steps.run(action, progress)
            : renewals.run(step, progress);
  }
}
