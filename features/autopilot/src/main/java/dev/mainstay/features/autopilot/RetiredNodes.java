package dev.mainstay.features.autopilot;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.ssh.Hosts;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The nodes that autopilot has replaced. Their machines keep their data and their credentials, so
 * an admission policy rejects the writes of their kubelets. All names are those of Node objects.
 *
 * @param blocked the names in the current policy
 * @param kept the Nodes that remain, because deleting them would start their stateful pods a second
 *     time
 */
record RetiredNodes(List<String> retired, List<String> blocked, List<String> kept) {
  static final String PHASE = "nodes/retire";

  static final String LABEL = "node-restriction.kubernetes.io/mainstay-retired";

  /** Empty if no node can have been retired, or the API is down. */
  static Optional<RetiredNodes> query(Hosts hosts, ClusterState cluster, Logbook logbook) {
    if ((logbook.retired().isEmpty()
            && cluster.spec().get(AutopilotKeys.AUTOPILOT).replace().isEmpty())
        || cluster.facts().api().isEmpty()) {
      return Optional.empty();
    }
    ClusterSpec spec = cluster.spec();
    ApiLists api =
        new ApiLists(
            "the replaced nodes",
            new RemoteScripts(hosts),
            Observe.ready(spec, cluster.facts().hosts()));
    return Optional.of(query(api, spec, logbook.retired()));
  }

  /** {@code logged} are the retired nodes that the logbook has. */
  static RetiredNodes query(ApiLists api, ClusterSpec spec, Collection<String> logged) {
    List<List<JsonNode>> lists =
        api.itemsOfEach(
            Stream.of(BlockKubelets.POLICIES, BlockKubelets.BINDINGS, ApiKind.NODE.path(""))
                .map(path -> ApiRequest.listMetadata(path).with("labelSelector", LABEL))
                .toList());
    // The policy has no effect without its binding.
    List<JsonNode> policies = lists.get(1).isEmpty() ? List.of() : lists.get(0);
    List<String> blocked =
        policies.stream()
            .map(policy ->
                policy.at("/metadata/annotations").path("mainstay.dev/nodes").asString(""))
            .flatMap(names -> Stream.of(names.split(" ", -1)))
            .filter(name -> !name.isEmpty())
            .toList();
    List<String> kept = lists.get(2).stream().map(Fields::name).toList();
    return new RetiredNodes(
        // After a rebuild from a backup, only the API knows the names.
        Stream.concat(
                logged.stream().map(NodeName::new),
                Stream.concat(blocked.stream(), kept.stream())
                    .flatMap(node -> spec.nodeNameOf(node).stream()))
            .distinct()
            .filter(name -> spec.node(name).isEmpty())
            .map(name -> name + spec.nodeNames().suffix(spec.domain()))
            .sorted()
            .toList(),
        blocked,
        kept);
  }

  List<Problem> problems() {
    return kept.stream().map(RetiredNodes::problem).toList();
  }

  private static Problem problem(String node) {
    return Problem.warning(
        AutopilotError.REPLACED_NODE_KEPT,
        node,
        "was replaced without fencing, so its stateful pods cannot move",
        "Make sure that its machine is off, then run `kubectl delete node %s`.".formatted(node));
  }

  void plan(Planning plan) {
    for (String node : kept) {
      if (!retired.contains(node)) {
        Problem reused = problem(node);
        throw new Failure.Refused(reused.code(), reused.where(), reused.what(), reused.remedy());
      }
    }
    if (!blocked.equals(retired)) {
      plan.draft()
          .add(
              PHASE,
              Steps.onCluster(
                  PHASE,
                  AutopilotReason.NODE_RETIRED,
                  retired.isEmpty()
                      ? "remove the admission policy for replaced nodes"
                      : "reject writes from the kubelets of " + String.join(", ", retired),
                  Set.of(),
                  new BlockKubelets(retired)));
    }
    Set<String> policy = plan.draft().ids(PHASE);
    policy.addAll(plan.after(Milestone.VOLUMES_SAVED));
    for (String node : retired) {
      if (plan.facts().api().flatMap(api -> api.node(new KubernetesName(node))).isPresent()) {
        String name = plan.spec().nodeNameOf(node).orElseThrow().value();
        plan.draft()
            .add(
                PHASE,
                new Step<>(
                    PHASE + "/" + name,
                    name,
                    AutopilotReason.NODE_RETIRED,
                    "delete the Node object, unless it has stateful pods and is not fenced; the"
                        + " host is not reset",
                    Disruption.NODE,
                    policy,
                    new RetireNodeObject(node)));
      }
    }
  }
}
