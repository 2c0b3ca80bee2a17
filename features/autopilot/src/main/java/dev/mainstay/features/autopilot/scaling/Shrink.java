package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.controller.api.DisruptionBudget;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.features.volumes.placement.Layout;
import dev.mainstay.features.volumes.placement.Requests;
import dev.mainstay.model.KubernetesName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Finds the idle nodes of the groups that are above their minimum, and what keeps each one. */
final class Shrink {
  private static final double IDLE_BELOW = 0.5;

  private final Snapshot seen;
  private final Grow.Growth growth;
  private final Function<KubernetesName, List<String>> data;
  private final Layout layout;

  /**
   * A node whose own pods request less than half of each resource.
   *
   * @param obstacle why it stays, as a clause
   */
  record Idle(Group.Member member, double load, Optional<String> obstacle) {}

  /** {@code data} names what would be lost with a node. */
  Shrink(Snapshot seen, Grow.Growth growth, Function<KubernetesName, List<String>> data) {
    this.seen = seen;
    this.growth = growth;
    this.data = data;
    this.layout = seen.layout();
  }

  /** The emptiest comes first, and among equals the newest. */
  List<Idle> idleNodes(List<Group> groups) {
    List<Idle> idle = new ArrayList<>();
    for (Group group : groups) {
      List<Group.Member> serving =
          group.members().stream().filter(Group.Member::isServing).toList();
      for (Group.Member member : serving.reversed()) {
        if (serving.size() > group.limits().count()) {
          Layout.Site site = Layout.Site.of(member.node().orElseThrow());
          List<Pod> own =
              layout.podsOn(site.name()).stream().filter(pod -> !pod.isAgent()).toList();
          double load =
              own.stream()
                  .map(layout::requests)
                  .reduce(Requests.NONE, Requests::plus)
                  .shareOf(site.allocatable());
          if (load < IDLE_BELOW) {
            idle.add(new Idle(member, load, obstacle(site, own)));
          }
        }
      }
    }
    idle.sort(Comparator.comparingDouble(Idle::load));
    return idle;
  }

  private Optional<String> obstacle(Layout.Site site, List<Pod> own) {
    Node node = site.node();
    if (node.spec().unschedulable()) {
      return Optional.of("it is cordoned");
    }
    for (String key :
        List.of(
            "cluster-autoscaler.kubernetes.io/scale-down-disabled",
            "karpenter.sh/do-not-disrupt")) {
      if (node.metadata().annotation(key).equals("true")) {
        return Optional.of("its Node has the annotation " + key);
      }
    }
    if (growth.awaited().contains(node.name())) {
      return Optional.of("pods are about to start on it");
    }
    List<Demand> demands = own.stream().map(pod -> Demand.of(pod, seen.cluster())).toList();
    return demands.stream()
        .flatMap(demand ->
            whyPinned(demand.pod())
                .or(() -> whyNotEvict(demand))
                .map(why -> clause(demand, why))
                .stream())
        .findFirst()
        .or(() ->
            Optional.of(data.apply(new KubernetesName(node.name())))
                .filter(found -> !found.isEmpty())
                .map(found -> "it has data: " + String.join(", ", found)))
        .or(() -> lackOfRoom(site, demands));
  }

  private static String clause(Demand demand, String why) {
    return "the pod " + demand.pod().qualifiedName() + " " + why;
  }

  /** Why nothing may ever evict {@code pod} for scaling, as a clause. */
  static Optional<String> whyPinned(Pod pod) {
    if (pod.metadata().controller().isEmpty()) {
      return Optional.of("has no controller that would create it again");
    }
    if (pod.metadata().isOwnedBy("Job")) {
      return Optional.of("belongs to a running Job");
    }
    return Optional.of("has an annotation that forbids its eviction")
        .filter(_ -> pod.forbidsEviction());
  }

  private Optional<String> whyNotEvict(Demand demand) {
    Pod pod = demand.pod();
    if (seen.cluster().fixed().contains(pod.qualifiedName())) {
      return Optional.of("has a fixed nodeName");
    }
    List<DisruptionBudget> budgets =
        seen.budgets().stream().filter(budget -> budget.covers(pod)).toList();
    return budgets.stream()
        .filter(budget -> budgets.size() > 1 || budget.status().disruptionsAllowed() == 0)
        .findFirst()
        .map(budget -> "is protected by the PodDisruptionBudget " + budget.metadata().name())
        .or(demand::obstacle);
  }

  /** The scheduler gets the evicted pods in any order, so they must fit in two opposite ones. */
  private Optional<String> lackOfRoom(Layout.Site site, List<Demand> demands) {
    List<Demand> sorted =
        demands.stream()
            .sorted(
                Comparator.comparingDouble(
                    demand -> layout.requests(demand.pod()).shareOf(site.allocatable())))
            .toList();
    return withoutNode(site, sorted).or(() -> withoutNode(site, sorted.reversed()));
  }

  /** It leaves the layout as it was. */
  private Optional<String> withoutNode(Layout.Site leaving, List<Demand> demands) {
    List<Layout.Site> others =
        layout.schedulable().stream().filter(site -> !site.name().equals(leaving.name())).toList();
    IdentityHashMap<Layout.Site, List<Pod>> before = new IdentityHashMap<>();
    before.put(leaving, layout.podsOn(leaving.name()));
    // The scheduler still counts the domains of a node that is being drained.
    layout.reset(leaving, List.of());
    try {
      for (Demand demand : demands) {
        Optional<Layout.Site> target = demand.scheduleIn(layout, others);
        if (target.isEmpty()) {
          return Optional.of(clause(demand, "fits on no other node"));
        }
        before.computeIfAbsent(
            target.get(), site -> layout.podsOn(site.name()).reversed().stream().skip(1).toList());
      }
      return Optional.empty();
    } finally {
      before.forEach(layout::reset);
    }
  }
}
