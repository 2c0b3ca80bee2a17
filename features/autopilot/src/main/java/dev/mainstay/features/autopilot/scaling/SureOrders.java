package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.features.volumes.placement.Layout;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the imagined nodes that get a pod however the scheduler packs them. It takes the pods in
 * the order of their arrival and prefers empty nodes, so small pods may take the node of a large
 * one. Pure.
 *
 * @param before the cluster without the imagined nodes
 * @param pods those that the model has placed, the largest first
 */
record SureOrders(Snapshot seen, Layout before, List<Demand> pods) {
  /** The names of those of {@code imagined} that are sure. */
  Set<String> among(List<Layout.Site> imagined) {
    Map<String, Layout.Site> sure = new LinkedHashMap<>();
    imagined.forEach(site -> sure.put(site.name(), site));
    Collection<List<Layout.Site>> kinds =
        imagined.stream()
            .collect(
                Collectors.groupingBy(SureOrders::kind, LinkedHashMap::new, Collectors.toList()))
            .values();
    // Among equal nodes, each pod fits all of them.
    if (kinds.size() > 1) {
      List.copyOf(kinds)
          .reversed()
          .forEach(kind -> sure.keySet().removeAll(avoidable(kind, List.copyOf(sure.values()))));
    }
    if (sure.size() > 1) {
      sure.keySet().retainAll(usedInArrivalOrder(List.copyOf(sure.values())));
    }
    return sure.isEmpty()
        ? imagined.stream().limit(1).map(Layout.Site::name).collect(Collectors.toSet())
        : sure.keySet();
  }

  private static Object kind(Layout.Site site) {
    Map<String, String> labels = new HashMap<>(site.node().metadata().labels());
    labels.values().removeIf(site.name()::equals);
    return List.of(labels, site.node().spec(), site.allocatable());
  }

  /**
   * The nodes of one kind that stay empty if the pods that fit them get all other nodes for
   * themselves.
   */
  private Set<String> avoidable(List<Layout.Site> kind, List<Layout.Site> all) {
    Set<String> unused =
        kind.stream().map(Layout.Site::name).collect(Collectors.toCollection(HashSet::new));
    Layout layout = layoutWith(all);
    List<Layout.Site> sites =
        Stream.concat(all.stream().filter(site -> !unused.contains(site.name())), kind.stream())
            .toList();
    List<Demand> fitting =
        pods.stream().filter(pod -> pod.filterIn(layout).apply(kind.getFirst()).isEmpty()).toList();

    for (Demand pod : fitting) {
      Function<Layout.Site, Optional<String>> filter = pod.filterIn(layout);
      sites.stream()
          .filter(site -> filter.apply(site).isEmpty())
          .findFirst()
          .ifPresent(site -> {
            layout.place(pod.pod(), site.name());
            unused.remove(site.name());
          });
    }
    return unused;
  }

  private Set<String> usedInArrivalOrder(List<Layout.Site> imagined) {
    Layout layout = layoutWith(imagined);

    return pods.stream()
        .sorted(
            Comparator.comparingInt((Demand demand) -> -demand.pod().spec().priority())
                .thenComparing(demand -> demand.pod().metadata().creationTimestamp())
                .thenComparing(demand -> demand.pod().metadata().name()))
        .flatMap(demand -> demand.scheduleIn(layout, imagined).stream())
        .map(Layout.Site::name)
        .collect(Collectors.toSet());
  }

  private Layout layoutWith(List<Layout.Site> imagined) {
    Layout layout = before.copy();
    imagined.forEach(site -> layout.reset(site, seen.daemonsOn(site)));
    return layout;
  }
}
