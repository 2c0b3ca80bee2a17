package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.controller.api.Pod;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.volumes.placement.Layout;
import dev.mainstay.features.volumes.placement.Requests;
import java.time.Instant;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The new nodes as the model has imagined them. A real one may still be starting. Or it has turned
 * out worse, and another one like it would be as useless. Pure.
 *
 * @param layout the cluster, with the imagined nodes in the place of the real ones
 */
record RecentNodes(Layout layout, Map<Group.Member, Layout.Site> imagined, Instant now) {
  /** It changes {@code layout}. */
  static RecentNodes of(Snapshot seen, Layout layout, List<Group> groups, Instant now) {
    IdentityHashMap<Group.Member, Layout.Site> imagined = new IdentityHashMap<>();
    Instant oldest =
        seen.unschedulable().stream()
            .map(RecentNodes::waitingSince)
            .min(Comparator.naturalOrder())
            .orElse(now);
    for (Group group : groups) {
      for (Group.Member member : group.members()) {
        if (isRecent(member, oldest, now) && member.server().isPresent()) {
          Server server = member.server().orElseThrow();
          Layout.Site site =
              group.imagine(member.name(), server.type(), server.location(), Requests.NONE);
          List<Pod> real = layout.podsOn(site.name());
          // Admission can give the pods of a DaemonSet higher requests than its template has.
          layout.reset(site, real.stream().allMatch(Pod::isAgent) ? seen.daemonsOn(site) : real);
          imagined.put(member, site);
        }
      }
    }
    return new RecentNodes(layout, imagined, now);
  }

  private static Instant waitingSince(Pod pod) {
    return Instant.parse(pod.unschedulable().orElseThrow().lastTransitionTime());
  }

  /**
   * A node that a pod has waited for stays recent for that pod, unless it has failed or was
   * cordoned.
   */
  private static boolean isRecent(Group.Member member, Instant waitingSince, Instant now) {
    return member
        .node()
        .filter(node -> !node.spec().unschedulable())
        .filter(node ->
            member.isStarting(now)
                || (node.isInService() && !now.minus(member.age(now)).isBefore(waitingSince)))
        .isPresent();
  }

  List<Group.Member> expectedToTake(Demand demand) {
    Function<Layout.Site, Optional<String>> filter = demand.filterIn(layout);
    return imagined.entrySet().stream()
        .filter(one ->
            filter.apply(one.getValue()).isEmpty()
                && isRecent(one.getKey(), waitingSince(demand.pod()), now))
        .map(Map.Entry::getKey)
        .sorted(Comparator.comparing(Group.Member::name))
        .toList();
  }
}
