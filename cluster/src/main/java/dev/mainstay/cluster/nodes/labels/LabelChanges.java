package dev.mainstay.cluster.nodes.labels;

import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.KubeNode;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.Placement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the labels, annotations and taints that are missing on nodes. They belong to the node name,
 * not to the machine. Those in the cluster file apply to whichever machine has the name. Those that
 * were added by other means are copied to a replacement machine.
 */
public final class LabelChanges {
  private static final String MASTER = "node-role.kubernetes.io/control-plane";
  private static final String MASTER_TAINT = MASTER + ":NoSchedule";
  private static final String OF_A_ROLE =
      "node-role[.]kubernetes[.]io/(control-plane|master|worker)([=:].*)?";

  /** What kubelet, kubeadm, controllers and a removal put on a node themselves. */
  private static final Set<String> NOT_CARRIED =
      Set.of(
          "kubernetes.io/hostname",
          "kubernetes.io/arch",
          "kubernetes.io/os",
          "node.kubernetes.io/instance-type",
          "node.kubernetes.io/exclude-from-external-load-balancers",
          IngressSpec.LEAVING,
          MASTER);

  private LabelChanges() {}

  /**
   * What the Node of {@code node} had that this plan or somebody else deletes: another machine
   * takes its name, or its own is made anew, or registers itself again.
   */
  public static Optional<NodeMarks> former(ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    KubernetesName name = spec.kubernetesName(node);
    return facts
        .api()
        .flatMap(api ->
            Optional.ofNullable(api.deleted().get(name.value()))
                .or(() -> api.node(name).filter(_ -> facts.isLeaving(node)).map(KubeNode::marks)))
        .map(marks ->
            facts
                .recordedInOtherRole(node)
                .map(before -> inOtherRole(before, marks))
                .orElse(marks));
  }

  /** Replaces what {@code marks} have from the role and the file entry of {@code before}. */
  private static NodeMarks inOtherRole(NodeSpec before, NodeMarks marks) {
    Map<String, String> labels = new HashMap<>(marks.labels());
    List<String> taints = new ArrayList<>(marks.taints().orElse(List.of()));
    labels.keySet().removeAll(before.marks().labels().keySet());
    taints.removeAll(before.marks().taints().orElse(List.of()));
    labels.keySet().removeIf(key -> key.matches(OF_A_ROLE));
    taints.removeIf(taint -> taint.matches(OF_A_ROLE));
    if (!before.isMaster()) {
      labels.put(MASTER, "");
      taints.add(MASTER_TAINT);
    }
    return new NodeMarks(labels, marks.annotations(), Optional.of(taints));
  }

  /**
   * What has to change of {@code node}, as {@link ChangeLabels} reads it.
   *
   * @param before the file as it was last carried out: what it no longer says goes
   */
  public static List<String> changes(
      ClusterSpec spec, ClusterFacts facts, NodeSpec node, Optional<ClusterSpec> before) {
    KubernetesName name = spec.kubernetesName(node);
    Optional<KubeNode> known = facts.api().flatMap(api -> api.node(name));
    if (known.isEmpty() && facts.host(node.name()).isEmpty()) {
      return List.of(); // it is off, and was never there
    }
    Optional<NodeMarks> former = former(spec, facts, node);
    NodeMarks has =
        former.isPresent() || facts.isLeaving(node)
            ? ofNewNode(node, facts.stage(node) == Stage.PROVISIONED)
            : known.map(KubeNode::marks).orElse(NodeMarks.NONE);
    NodeMarks old =
        before.flatMap(file -> file.node(node.name())).map(NodeSpec::marks).orElse(NodeMarks.NONE);
    NodeMarks wanted =
        former
            .map(marks -> withCarried(spec, node, marks))
            .orElse(node.marks())
            .overriddenBy(ServerLabels.of(spec, node, former.orElse(has), old));
    List<String> changes = new ArrayList<>();
    add(changes, "label", name, pairs(wanted.labels(), has.labels(), old.labels()));
    add(
        changes,
        "annotate",
        name,
        pairs(wanted.annotations(), has.annotations(), old.annotations()));
    add(changes, "taint", name, taints(node, wanted, has, old));
    Optional<KubeNode> staying = known.filter(_ -> !facts.isLeaving(node));
    staying.ifPresent(seen -> addCloudChanges(changes, spec, facts, node, seen));
    // The kubelet's configuration does not get this ID, because that would restart the kubelet.
    Placement.of(spec, node)
        .map(Placement::providerId)
        .filter(id -> !id.isEmpty() && staying.map(KubeNode::providerId).orElse("").isEmpty())
        .ifPresent(id -> add(changes, "provider-id", name, List.of(id)));
    return changes;
  }

  /** A kubelet sets the provider ID and the taint only when it registers its Node. */
  private static void addCloudChanges(
      List<String> changes, ClusterSpec spec, ClusterFacts facts, NodeSpec node, KubeNode seen) {
    KubernetesName name = spec.kubernetesName(node);
    if (seen.providerId().isEmpty()) {
      add(changes, "provider-id", name, node.providerId().stream().toList());
    }
    if (CloudNodes.isSwitched(spec, facts)
        && CloudNodes.areUsed(spec) != CloudNodes.isUninitialized(seen)) {
      // the controller ignores the effect, and this one keeps the node schedulable
      add(
          changes,
          "taint",
          name,
          List.of(CloudNodes.TAINT + (CloudNodes.areUsed(spec) ? "=true:PreferNoSchedule" : "-")));
    }
  }

  /**
   * A machine joins with the taints of the file, or with those of its role. A kubelet that only
   * registers again may not know the taints of the file.
   */
  private static NodeMarks ofNewNode(NodeSpec node, boolean registersAgain) {
    if (registersAgain && node.marks().taints().isPresent()) {
      return NodeMarks.NONE;
    }
    return new NodeMarks(
        Map.of(),
        Map.of(),
        node.marks()
            .taints()
            .or(() -> node.isMaster() ? Optional.of(List.of(MASTER_TAINT)) : Optional.empty()));
  }

  private static void add(
      List<String> changes, String what, KubernetesName node, List<String> its) {
    if (!its.isEmpty()) {
      changes.add(what);
      changes.add(node.value());
      changes.addAll(its);
      changes.add("--");
    }
  }

  private static List<String> pairs(
      Map<String, String> wanted, Map<String, String> has, Map<String, String> old) {
    List<String> changes = new ArrayList<>();
    new TreeMap<>(wanted)
        .forEach((key, value) -> {
          if (!value.equals(has.get(key))) {
            changes.add(key + "=" + value);
          }
        });
    old.keySet().stream()
        .filter(key -> !wanted.containsKey(key) && has.containsKey(key))
        .sorted()
        .forEach(key -> changes.add(key + "-"));
    return changes;
  }

  private static List<String> taints(
      NodeSpec node, NodeMarks wanted, NodeMarks has, NodeMarks old) {
    if (wanted.taints().isEmpty() && old.taints().isEmpty()) {
      return List.of();
    }
    List<String> usual = node.isMaster() ? List.of(MASTER_TAINT) : List.of();
    List<String> are = has.taints().orElse(List.of());
    List<String> should = wanted.taints().orElse(usual);
    List<String> changes =
        new ArrayList<>(should.stream().filter(taint -> !are.contains(taint)).toList());
    for (String taint : old.taints().orElse(usual)) {
      boolean stays = should.stream().anyMatch(one -> place(one).equals(place(taint)));
      if (!stays && are.contains(taint)) {
        changes.add(place(taint) + "-");
      }
    }
    return changes;
  }

  /** A taint without its value: a node has one of each key and effect. */
  private static String place(String taint) {
    return taint.replaceFirst("=[^:]*", "");
  }

  /** What the file says of {@code node}, with what others than Mainstay put on its machine. */
  static NodeMarks withCarried(ClusterSpec spec, NodeSpec node, NodeMarks replaced) {
    NodeMarks wanted = node.marks();
    Map<String, String> labels = new HashMap<>();
    replaced
        .labels()
        .forEach((key, value) -> {
          // the cloud controller sets the location of the new machine
          boolean isLocation =
              CloudNodes.areUsed(spec) && key.matches("(topology|failure-domain)[.].*");
          if (!NOT_CARRIED.contains(key) && !key.startsWith("beta.kubernetes.io/") && !isLocation) {
            labels.put(key, value);
          }
        });
    labels.putAll(wanted.labels());
    List<String> taints =
        replaced.taints().orElse(List.of()).stream()
            .filter(taint -> !taint.matches("node[.](cloudprovider[.])?kubernetes[.]io/.*"))
            .filter(taint -> !taint.equals(ClusterApi.KubeNode.DEAD_TAINT))
            .toList();
    return new NodeMarks(
        labels,
        wanted.annotations(),
        wanted
            .taints()
            // a master without its usual one runs pods, and goes on to; not one that never had it
            .or(() ->
                (node.isMaster() ? replaced.labels().containsKey(MASTER) : !taints.isEmpty())
                    ? Optional.of(taints)
                    : Optional.empty()));
  }
}
