package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.volumes.placement.Layout;
import dev.mainstay.features.volumes.placement.Requests;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Mutable: chooses the nodes for the pods that the real scheduler cannot place. Pure.
 *
 * <pre>
 * 1. A pod that fits an existing node gets none, and neither do its siblings. Either the scheduler
 *    is about to place it, or the model is wrong about it.
 *    The same holds if it fits what a recent node was expected to be.
 * 2. The others are packed onto imagined nodes that already have the pods of their DaemonSets.
 * 3. Each imagined node keeps the offers that suit all of its pods, in case one is sold out.
 * 4. The scheduler may pack the pods differently. {@link SureOrders} leaves each node that could then
 *    stay empty to a later decision.
 * </pre>
 */
final class Grow {
  /** As for cluster-autoscaler, pods below this priority only use spare room. */
  private static final int LOWEST_PRIORITY = -10;

  /** The scheduler has tried a pod on a node after this time. */
  private static final Duration SCHEDULED = Duration.ofMinutes(2);

  private static final Requests AMPLE =
      Requests.of(Map.of("pods", "1", "cpu", "1k", "memory", "1Pi"));

  private final Snapshot seen;
  private final List<Group> groups;
  private final Supply supply;
  private final Set<String> growing;
  private final Instant now;
  private final Layout layout;

  /** The Nodes with terminating pods, whose room the scheduler cannot use yet. */
  private final Set<String> freeing;

  private final List<Order> orders = new ArrayList<>();
  private final Map<String, Problem> problems = new TreeMap<>();
  private final Set<String> awaited = new HashSet<>();
  private final Map<String, Set<String>> mispredicted = new HashMap<>();

  /**
   * The result.
   *
   * @param problems one for each workload
   * @param awaited the Nodes on which pods are about to start
   * @param mispredicted the keys of the pods that the scheduler keeps off a Node, against the model
   */
  record Growth(
      List<Change> orders,
      List<Problem> problems,
      Set<String> awaited,
      Map<String, Set<String>> mispredicted) {
    static final Growth NONE = new Growth(List.of(), List.of(), Set.of(), Map.of());
  }

  private record Choice(Offer offer, Layout.Site site) {}

  private record Order(Group group, NodeName name, String workload, List<Choice> choices) {
    /** The choice that is in the layout. */
    Layout.Site site() {
      return choices.getFirst().site();
    }
  }

  private Grow(Snapshot seen, List<Group> groups, Supply supply, Set<String> growing, Instant now) {
    this.seen = seen;
    this.growing = growing;
    this.groups = groups;
    this.supply = supply;
    this.now = now;
    this.layout = seen.layout();
    this.freeing =
        seen.cluster().pods().stream()
            .filter(Pod::isTerminating)
            .map(Pod::node)
            .collect(Collectors.toSet());
  }

  /** {@code growing} names the groups to which autopilot is already adding nodes. */
  static Growth of(
      Snapshot seen, List<Group> groups, Supply supply, Set<String> growing, Instant now) {
    return new Grow(seen, groups, supply, growing, now).decide();
  }

  private Growth decide() {
    List<Demand> demands =
        seen.unschedulable().stream()
            .sorted(
                Comparator.comparingInt((Pod pod) -> pod.spec().priority())
                    .thenComparingLong(pod -> layout.requests(pod).get("cpu"))
                    .thenComparingLong(pod -> layout.requests(pod).get("memory"))
                    .reversed())
            .map(pod -> Demand.of(pod, seen.cluster()))
            .filter(this::isEligible)
            .toList();
    List<Layout.Site> existing = layout.schedulable();
    Layout before = layout.copy();
    RecentNodes recent = RecentNodes.of(seen, layout.copy(), groups, now);
    Set<String> waiting =
        demands.stream()
            .filter(demand -> fitsAny(demand, existing) || wasExpectedToFit(demand, recent))
            .map(demand -> demand.pod().workload())
            .collect(Collectors.toSet());

    List<Demand> packed = new ArrayList<>();
    for (Demand demand : demands) {
      if (!waiting.contains(demand.pod().workload()) && (pack(demand) || order(demand))) {
        packed.add(demand);
      }
    }
    Set<String> sure =
        new SureOrders(seen, before, packed).among(orders.stream().map(Order::site).toList());
    orders.removeIf(order -> !sure.contains(order.site().name()));
    return new Growth(
        orders.stream().map(Grow::change).toList(),
        List.copyOf(problems.values()),
        awaited,
        mispredicted);
  }

  private static Change change(Order order) {
    return new Change(
        Change.Kind.GROW,
        order.name().value(),
        order.workload(),
        order.choices().stream()
            .map(one -> Supply.name(one.offer()))
            .collect(Collectors.joining(", ")));
  }

  private boolean isEligible(Demand demand) {
    Pod pod = demand.pod();
    Map<String, Instant> ignored = seen.memory().ignored();
    if (pod.isAgent() || pod.spec().priority() < LOWEST_PRIORITY) {
      explain(
          demand,
          "gets no new node, because it "
              + (pod.isAgent()
                  ? "belongs to a DaemonSet"
                  : "has a priority below " + LOWEST_PRIORITY));
    } else if (demand.obstacle().isPresent()) {
      explain(demand, "gets no new node, because its pod " + demand.obstacle().get());
    } else if (!ignored.isEmpty() && ignored.getOrDefault(demand.key(), now).isAfter(now)) {
      reportMisprediction(demand);
    } else {
      return true;
    }
    return false;
  }

  private boolean fitsAny(Demand demand, List<Layout.Site> existing) {
    Function<Layout.Site, Optional<String>> filter = demand.filterIn(layout);
    List<Node> fitting =
        existing.stream()
            .filter(site -> filter.apply(site).isEmpty())
            .map(Layout.Site::node)
            .toList();
    for (Node node : fitting) {
      if (hasLasted(demand.pod().unschedulable())
          && hasLasted(node.ready())
          && !freeing.contains(node.name())) {
        mispredicted.computeIfAbsent(node.name(), _ -> new HashSet<>()).add(demand.key());
        reportMisprediction(demand);
      } else {
        awaited.add(node.name());
        explain(demand, "needs no new node, because its pod fits on " + node.name());
      }
    }
    return !fitting.isEmpty();
  }

  private boolean hasLasted(Optional<Condition> condition) {
    return condition
        .map(Condition::lastTransitionTime)
        .filter(time -> !time.isEmpty() && Instant.parse(time).plus(SCHEDULED).isBefore(now))
        .isPresent();
  }

  private boolean wasExpectedToFit(Demand demand, RecentNodes recent) {
    List<Group.Member> fitting = recent.expectedToTake(demand);
    for (Group.Member member : fitting) {
      String node = member.node().orElseThrow().name();
      if (member.isStarting(now)) {
        awaited.add(node);
        explain(demand, "waits for the new node " + member.name());
      } else {
        mispredicted.computeIfAbsent(node, _ -> new HashSet<>()).add(demand.key());
        reportMisprediction(demand);
      }
    }
    return !fitting.isEmpty();
  }

  /** Puts a pod on a node that is already chosen. */
  private boolean pack(Demand demand) {
    Function<Layout.Site, Optional<String>> filter = demand.filterIn(layout);

    for (Order order : orders) {
      if (filter.apply(order.site()).isEmpty()) {
        order
            .choices()
            .subList(1, order.choices().size())
            .removeIf(
                other -> isKnown(order.group(), other) && filter.apply(other.site()).isPresent());
        place(demand, order);
        return true;
      }
    }
    return false;
  }

  private static boolean isKnown(Group group, Choice choice) {
    return group.shapes().containsKey(choice.offer().type());
  }

  /** Chooses the group with the cheapest server that the pod fits on. */
  private boolean order(Demand demand) {
    List<Order> possible = new ArrayList<>();
    Map<String, String> unfit = new LinkedHashMap<>();
    Map<String, String> blocked = new LinkedHashMap<>();
    for (Group group : groups) {
      List<Choice> choices = new ArrayList<>();
      for (Choice choice : fitting(demand, group, why -> unfit.putIfAbsent(group.name(), why))) {
        supply
            .obstacle(group, choice.offer())
            .ifPresentOrElse(
                why -> blocked.merge(group.name(), why, Grow::either), () -> choices.add(choice));
      }
      // A type that is known to be too small does not justify the trial of another one.
      boolean mayTry =
          supply.choices(group).stream()
              .noneMatch(offer -> offer.isAvailable() && group.shapes().containsKey(offer.type()));
      if (!choices.isEmpty() && (isKnown(group, choices.getFirst()) || mayTry)) {
        possible.add(new Order(group, supply.nextName(group), demand.pod().workload(), choices));
      }
    }
    Optional<Order> best =
        possible.stream()
            .min(
                Comparator.comparing(
                    order -> order.choices().getFirst().offer().monthly().orElse(BigDecimal.ZERO)));
    if (best.filter(order -> supply.isOnTrial(order.group())).isPresent()) {
      explain(
          demand,
          "waits until the first node of the group "
              + best.get().group().name()
              + " shows its resources");
    } else if (best.isPresent()) {
      add(best.get(), demand);
      return true;
    } else if (blocked.isEmpty()) {
      explain(demand, "gets no new node. " + join(unfit, "On a node of the group %s, its pod %s."));
    } else if (blocked.keySet().stream().anyMatch(growing::contains)) {
      explain(demand, "waits for the nodes that autopilot is adding");
    } else {
      block(
          demand,
          join(blocked, "The group %s %s."),
          "Raise the group's `count.max` or `provider.maxMonthly`, add a type or a location to"
              + " `machine`, or fix the failure that the status reports.");
    }
    return false;
  }

  /** A type with an unknown shape is assumed to be large enough. */
  private List<Choice> fitting(Demand demand, Group group, Consumer<String> objections) {
    List<Choice> choices = new ArrayList<>();
    NodeName name = supply.nextName(group);
    for (Offer offer : supply.choices(group)) {
      Requests assumed =
          AMPLE
              .plus(layout.requests(demand.pod()))
              .plus(new Requests(Map.of("pods", 1000L * seen.daemons().size())));
      Layout.Site site = group.imagine(name, offer.type(), offer.location(), assumed);
      layout.reset(site, seen.daemonsOn(site));
      demand
          .filterIn(layout)
          .apply(site)
          .ifPresentOrElse(objections, () -> choices.add(new Choice(offer, site)));
      layout.remove(site.name());
    }
    return choices;
  }

  private void add(Order order, Demand demand) {
    supply.take(order.group(), order.choices().getFirst().offer());
    orders.add(order);
    layout.reset(order.site(), seen.daemonsOn(order.site()));
    place(demand, order);
  }

  private void place(Demand demand, Order order) {
    layout.place(demand.pod(), order.site().name());
    explain(demand, "will get a new node of the group " + order.group().name());
  }

  private static String either(String reasons, String another) {
    return reasons.contains(another) ? reasons : reasons + ", or " + another;
  }

  private static String join(Map<String, String> reasons, String sentence) {
    return reasons.entrySet().stream()
        .map(group -> sentence.formatted(group.getKey(), group.getValue()))
        .collect(Collectors.joining(" "));
  }

  private void reportMisprediction(Demand demand) {
    block(
        demand,
        "The scheduler has refused its pod on a node that autopilot expected to suit it.",
        "For the scheduler's reason, run `kubectl -n %s describe pod %s`."
            .formatted(demand.pod().metadata().namespace(), demand.pod().metadata().name()));
  }

  private void explain(Demand demand, String what) {
    problems.computeIfAbsent(
        demand.pod().workload(),
        workload -> Problem.warning(ScalingError.PODS_AWAIT_NODE, workload, what, ""));
  }

  private void block(Demand demand, String why, String advice) {
    String workload = demand.pod().workload();
    problems.put(
        workload,
        Problem.warning(
            ScalingError.SCALING_BLOCKED, workload, "gets no new node. " + why, advice));
  }
}
