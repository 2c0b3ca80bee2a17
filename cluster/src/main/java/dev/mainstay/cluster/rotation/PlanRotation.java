package dev.mainstay.cluster.rotation;

import static dev.mainstay.cluster.rotation.NodeRotation.BOTH;
import static dev.mainstay.cluster.rotation.NodeRotation.NEW;
import static dev.mainstay.cluster.rotation.NodeRotation.OLD;

import dev.mainstay.cluster.certificates.CertificateAction;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.rotation.NodeRotation.Aspect;
import dev.mainstay.cluster.rotation.RotationRequest.Goal;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Mutable: plans the rest of a CA rotation, or its rollback. A pure function of the nodes' states.
 *
 * <pre>
 * 1. Generate the new CAs on one master, and copy them to the other nodes.
 * 2. Make every node trust both generations.
 * 3. Reissue the control plane certificates of each master.
 * 4. Reissue the certificates of each kubelet.
 * 5. Make every node trust only one generation.
 * 6. Delete the files of the rotation, on the masters last.
 * </pre>
 *
 * <p>A stage starts when the previous one has finished on all nodes, so every certificate is always
 * trusted everywhere. A rollback runs the same stages towards the old generation.
 */
final class PlanRotation {
  private final ClusterSpec spec;
  private final Map<NodeName, NodeRotation> seen;
  private final RotationRequest request;
  private final String goal;
  private final List<Phase<Action>> phases = new ArrayList<>();
  private Set<String> lastPhase = Set.of();

  private PlanRotation(
      ClusterSpec spec, Map<NodeName, NodeRotation> seen, RotationRequest request) {
    this.spec = spec;
    this.seen = seen;
    this.request = request;
    this.goal = request.goal() == Goal.ROLL_BACK ? OLD : NEW;
  }

  /**
   * The plan, which is empty if there is nothing to roll back or to reissue.
   *
   * @param seen the state of every node in the cluster file, which {@link RotationGuard} has
   *     accepted
   */
  static Plan<Action> of(
      ClusterSpec spec, Map<NodeName, NodeRotation> seen, RotationRequest request) {
    return new PlanRotation(spec, seen, request).plan();
  }

  private NodeRotation state(NodeSpec node) {
    return Objects.requireNonNull(seen.get(node.name()));
  }

  private Plan<Action> plan() {
    Optional<NodeSpec> source =
        spec.masters().stream().filter(master -> state(master).isPrepared()).findFirst();
    boolean serviceAccountKey =
        source
            .map(master -> state(master).first("service-account-key").isPresent())
            .orElse(request.serviceAccountKey());
    Optional<String> newCa = source.flatMap(master -> state(master).first(NEW));
    // a node without the files has either not started or already finished
    List<NodeSpec> nodes =
        spec.nodes().stream()
            .filter(node ->
                state(node).isPrepared()
                    || (goal.equals(NEW) && !state(node).first("ca").equals(newCa)))
            .toList();
    prepare(nodes, source, serviceAccountKey);
    List<NodeSpec> signers =
        pending(nodes.stream().filter(NodeSpec::isMaster).toList(), Aspect.SIGNER, goal);
    List<NodeSpec> kubelets = pending(nodes, Aspect.KUBELET, goal);
    boolean reissues = !signers.isEmpty() || !kubelets.isEmpty();
    if (reissues) {
      trust("ca/trust", "trust the old and the new CAs", pending(nodes, Aspect.TRUST, BOTH), BOTH);
    }
    onNodes(
        "ca/masters",
        "reissue the control plane certificates",
        signers,
        master -> reissue(master, serviceAccountKey));
    onNodes("ca/kubelets", "reissue the kubelet certificates", kubelets, this::reissueKubelet);
    if (request.goal() != Goal.KEEP_OLD_CA && !nodes.isEmpty()) {
      List<NodeSpec> dropping = reissues ? nodes : pending(nodes, Aspect.TRUST, goal);
      boolean trustsBoth = reissues || pending(nodes, Aspect.TRUST, BOTH).isEmpty();
      if (serviceAccountKey && trustsBoth) {
        refreshTokens();
      }
      trust("ca/drop", "trust only the " + goal + " CAs", dropping, goal);
      single(
          "ca/publish", "update the ConfigMaps that publish the CAs", new RotationAction.Publish());
      if (spec.etcdBackup().uploadsTo().isPresent()) {
        single(
            "ca/backup",
            "upload a backup with the " + goal + " CAs",
            new RotationAction.UploadBackup());
      }
      finish(nodes);
    }
    if (!phases.isEmpty()) {
      add(
          VerifyCluster.ID,
          VerifyCluster.TITLE,
          List.of(VerifyCluster.step(StepReason.CLUSTER_CHANGED, Set.of())));
    }
    return new Plan<>(phases);
  }

  /**
   * The nodes that do not have {@code state}. An interrupted one comes first, as it may be down.
   */
  private List<NodeSpec> pending(List<NodeSpec> nodes, Aspect aspect, String state) {
    return nodes.stream()
        .filter(node -> !state(node).state(aspect).equals(state))
        .sorted(
            Comparator.comparing(NodeSpec::isMaster)
                .reversed()
                .thenComparing(node -> !state(node).state(aspect).startsWith("to-")))
        .toList();
  }

  private void prepare(
      List<NodeSpec> nodes, Optional<NodeSpec> existing, boolean serviceAccountKey) {
    NodeSpec source = existing.orElse(spec.masters().getFirst());
    if (existing.isEmpty() && goal.equals(NEW)) {
      String what =
          "generate new Kubernetes, etcd and front-proxy CAs"
              + (serviceAccountKey ? " and a new service account key" : "");
      onNodes(
          "ca/generate",
          "generate the new CAs",
          List.of(source),
          master ->
              new Work(
                  what, Disruption.NONE, new RotationAction.Generate(master, serviceAccountKey)));
    }
    onNodes(
        "ca/prepare",
        "copy the new CAs to the nodes",
        nodes.stream().filter(node -> !node.equals(source) && !state(node).isPrepared()).toList(),
        node ->
            new Work(
                node.isMaster() ? "copy the CA certificates and keys" : "copy the CA certificate",
                Disruption.NONE,
                new RotationAction.Prepare(node, source)));
  }

  private void trust(String path, String title, List<NodeSpec> nodes, String state) {
    onNodes(
        path,
        title,
        nodes,
        node -> {
          if (node.isMaster()) {
            return new Work(
                title + ", and restart the control plane",
                Disruption.CONTROL_PLANE,
                new RotationAction.ChangeMaster(node, Aspect.TRUST, state));
          }
          RotationAction action = new RotationAction.ChangeWorker(node, state);
          return state.equals(BOTH)
              ? new Work(title, Disruption.NONE, action)
              : new Work(title + ", and restart the kubelet", Disruption.NODE, action);
        });
  }

  private Work reissue(NodeSpec master, boolean serviceAccountKey) {
    return new Work(
        "reissue all certificates with the %s CAs%s"
            .formatted(goal, serviceAccountKey ? ", and restart the control plane" : ""),
        Disruption.CONTROL_PLANE,
        new RotationAction.ChangeMaster(master, Aspect.SIGNER, goal));
  }

  private Work reissueKubelet(NodeSpec node) {
    return new Work(
        "reissue the kubelet's certificates with the " + goal + " CA, and restart the kubelet",
        Disruption.NODE,
        new RotationAction.ReissueKubelet(node, goal, state(node).first("kubelet-server")));
  }

  /** The recovery tokens of workers are derived from the service account key. */
  private void refreshTokens() {
    if (!spec.workers().isEmpty()) {
      Map<NodeSpec, String> machineIds =
          spec.workers().stream()
              .collect(
                  Collectors.toMap(
                      worker -> worker, worker -> state(worker).first("machine-id").orElse("")));
      single(
          "ca/recovery",
          "replace the workers' recovery tokens",
          new CertificateAction.IssueRecoveryTokens(machineIds));
    }
    single(
        "ca/tokens",
        "reissue the service account tokens in Secrets, and wait 90 s for pods to load their new"
            + " tokens",
        new RotationAction.RefreshTokens());
  }

  /** A resumed run finds the rotation on a master, so the masters keep its files longest. */
  private void finish(List<NodeSpec> nodes) {
    Function<NodeSpec, Work> work =
        node ->
            new Work(
                "delete the CAs that are no longer trusted",
                Disruption.NONE,
                new RotationAction.Finish(node));
    onNodes(
        "ca/finish-workers",
        "clean up the workers",
        nodes.stream().filter(node -> !node.isMaster()).toList(),
        work);
    onNodes(
        "ca/finish-masters",
        "clean up the masters",
        nodes.stream().filter(NodeSpec::isMaster).toList(),
        work);
  }

  private record Work(String what, Disruption disrupts, Action action) {
    Step<Action> step(String id, String node, Set<String> after) {
      return new Step<>(id, node, StepReason.CA_ROTATION_ASKED, what, disrupts, after, action);
    }
  }

  private void single(String path, String what, Action action) {
    add(path, what, List.of(new Work(what, Disruption.NONE, action).step(path, "", Set.of())));
  }

  /**
   * Masters change one at a time. Workers change as {@code upgrade.maxUnavailable} allows. Work
   * that disrupts nothing runs on all nodes at once.
   */
  private void onNodes(
      String path, String title, List<NodeSpec> nodes, Function<NodeSpec, Work> work) {
    Map<Role, List<String>> earlier = new EnumMap<>(Role.class);
    List<Step<Action>> steps = new ArrayList<>();
    for (NodeSpec node : nodes) {
      Work its = work.apply(node);
      List<String> ids = earlier.computeIfAbsent(node.role(), _ -> new ArrayList<>());
      int previous =
          ids.size()
              - (node.isMaster() ? 1 : spec.upgrade().maxUnavailableOf(spec.workers().size()));
      boolean waits = previous >= 0 && its.disrupts() != Disruption.NONE;
      steps.add(
          its.step(
              PlanDraft.id(path, node),
              node.name().value(),
              waits ? Set.of(ids.get(previous)) : Set.of()));
      ids.add(PlanDraft.id(path, node));
    }
    add(path, title, steps);
  }

  private void add(String path, String title, List<Step<Action>> steps) {
    if (!steps.isEmpty()) {
      Set<String> after = lastPhase;
      phases.add(
          new Phase<>(path, title, steps.stream().map(step -> step.alsoAfter(after)).toList()));
      lastPhase = steps.stream().map(Step::id).collect(Collectors.toSet());
    }
  }
}
