package dev.mainstay.cluster.objects;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Restores the permissions of {@code admin.conf}. Without them, Mainstay can read nothing from the
 * API, so this is the only repair of its plan.
 */
public final class AdminAccess implements ObjectGroup {
  private static final String PHASE = "cluster/objects";
  private static final String HARM = "the API server denies every request of an administrator";

  private AdminAccess() {}

  /**
   * Whether every ready API server forbids what administrators may do. It is only asked if no query
   * has succeeded.
   */
  public static boolean isLost(Hosts hosts, ClusterSpec spec, ClusterFacts facts)
      throws InterruptedException {
    List<NodeSpec> masters = facts.readyMasters(spec);
    if (facts.api().isPresent() || masters.isEmpty()) {
      return false;
    }
    ApiRequest request = ApiRequest.get("/api/v1/nodes").with("limit", "1");
    return FanOut.map(
            masters,
            master ->
                KubeClient.checking(
                        "the administrators' access", new RemoteScripts(hosts), List.of(master))
                    .within(Duration.ofSeconds(3))
                    .tryRead(List.of(request))
                    .to(request))
        .stream()
        .allMatch(ApiResponse::isForbidden);
  }

  public static Problem problem(ClusterSpec spec) {
    return Problem.error(
        ObjectError.ADMIN_ACCESS_LOST,
        spec.name().value(),
        "the ClusterRoleBinding kubeadm:cluster-admins or its role is missing or was edited, so "
            + HARM,
        Message.of(
            "Run %s to restore it. That also makes every copy of an administrator's kubeconfig work"
                + " again. If one was stolen, run %s afterwards.",
            mainstay("apply --accept-loss kubeadm:cluster-admins"), mainstay("certs rotate-ca")));
  }

  public static Phase<Action> repair() {
    return new Phase<>(
        PHASE,
        "restore the cluster's own API objects",
        List.of(
            Steps.onCluster(
                PlanObjects.stepId("administrators"),
                StepReason.OBJECT_DAMAGED,
                "restore the ClusterRoleBinding kubeadm:cluster-admins with a certificate for"
                    + " system:masters, which is valid for ten minutes and stays on the master",
                Set.of(),
                new Restore())));
  }

  /** Somebody may have removed the permissions on purpose, to lock out a stolen kubeconfig. */
  public static List<Loss> losses(Plan<Action> plan) {
    return plan.steps().stream()
        .filter(step -> step.action() instanceof Restore)
        .map(_ ->
            Loss.ofProtection(
                "kubeadm:cluster-admins",
                "the lockout of every copy of an administrator's kubeconfig, including a stolen"
                    + " one"))
        .toList();
  }

  private record Restore() implements RunnableAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      AdminAccess group = new AdminAccess();
      NodeSpec master = context.facts().readyMasters(context.spec()).getFirst();
      KubeClient api =
          KubeClient.doing("restoring the administrators' access", context.remote(), master);
      new RestoreObjects(group, group.declared(), Optional.empty())
          .restore(context, api.bypassingRbac(), progress);
      ApiRequest proof = LiveObject.read(group.declared().getLast());
      return context
          .remote()
          .waitUpTo(Duration.ofSeconds(10))
          .untilTrue(() -> api.read(proof).isSuccess())
          .orThrow(_ ->
              new Failure.Failed(
                  ObjectError.OBJECT_NOT_RESTORED,
                  master.name().value(),
                  "the binding kubeadm:cluster-admins is intact, but the API server still denies"
                      + " the requests of admin.conf",
                  "Check that the certificate in /etc/kubernetes/admin.conf has the group"
                      + " kubeadm:cluster-admins, and that no other authorizer denies it."));
    }
  }

  @Override
  public String name() {
    return "administrators";
  }

  @Override
  public String harm(KubeObject object) {
    return HARM;
  }

  @Override
  public List<KubeObject> declared() {
    return LiveObject.declaredIn(Scripts.resource("objects/administrators.yaml"));
  }

  @Override
  public List<KubeObject> required(ClusterSpec spec, ClusterFacts facts, ApiResponses live) {
    return declared();
  }
}
