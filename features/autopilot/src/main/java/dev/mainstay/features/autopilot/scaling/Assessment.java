package dev.mainstay.features.autopilot.scaling;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.OwnLoadBalancer;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.provider.NodeGroups;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the scaled groups need now.
 *
 * @param growth the nodes to order, and those whose addition or drain was interrupted
 * @param leaving the nodes whose removal cannot be undone any more
 * @param unneeded the nodes that nothing keeps, the emptiest first
 */
public record Assessment(
    List<Change> growth, List<Change> leaving, List<Unneeded> unneeded, List<Problem> problems) {

  private static final Duration IGNORED = Duration.ofDays(1);

  /** A Node is a few minutes younger than its server, and the drain takes some more. */
  private static final int FIRST_MINUTE = 45;

  private static final int LAST_MINUTE = 54;

  /**
   * A node that may be removed.
   *
   * @param isPaid whether its server is paid for some more time
   * @param memory what must be stored before its removal
   */
  public record Unneeded(NodeName name, boolean isPaid, Memory memory) {}

  /** {@code spec} is the applied configuration, and has the key {@code autopilot.scale}. */
  public static Assessment of(ClusterSpec spec, Logbook logbook, Load load, Instant now)
      throws InterruptedException {
    Snapshot seen = load.snapshot();
    Inventory inventory = load.inventory();
    if (inventory.state() != Inventory.State.RUNNING || !inventory.doubt().isEmpty()) {
      throw inventory.refusal();
    }
    if (inventory.isBeingDestroyed()) {
      Problem blocked =
          Problem.warning(
              ScalingError.SCALING_BLOCKED,
              "autopilot.scale",
              "no group is scaled, because `destroy` has marked the servers for deletion",
              Message.of("Run %s to finish the deletion.", mainstay("destroy")));
      return new Assessment(List.of(), List.of(), List.of(), List.of(blocked));
    }
    List<Group> groups =
        NodeGroups.scaled(spec).stream()
            .map(group -> Group.of(spec, group, seen, inventory, now))
            .toList();
    Unfinished unfinished = new Unfinished(spec, logbook, inventory, groups);
    Grow.Growth growth =
        seen.unschedulable().isEmpty()
            ? Grow.Growth.NONE
            : Grow.of(
                seen,
                groups,
                new Supply(spec, groups, inventory, load.prices(), unfinished.holds(now)),
                unfinished.growing(),
                now);
    List<Problem> problems = new ArrayList<>(growth.problems());
    problems.addAll(unfinished.failures(now));
    boolean keepsHour =
        spec.get(AutopilotKeys.AUTOPILOT)
            .scale()
            .orElseThrow()
            .keepsPaidHour()
            .orElseGet(load::isBilledHourly);
    List<Unneeded> unneeded = new ArrayList<>();
    for (Shrink.Idle idle : new Shrink(seen, growth, load::dataOn).idleNodes(groups)) {
      NodeName name = idle.member().name();
      int minute = idle.member().age(now).toMinutesPart();
      Set<String> refused =
          growth.mispredicted().getOrDefault(idle.member().node().orElseThrow().name(), Set.of());
      idle.obstacle()
          .or(() -> unfinished.whyNotRemove(name, now))
          .or(() -> whyServing(spec, inventory, idle.member()))
          .ifPresentOrElse(
              why -> problems.add(stays(name, "stays, because " + why)),
              () ->
                  unneeded.add(
                      new Unneeded(
                          name,
                          keepsHour && (minute < FIRST_MINUTE || minute > LAST_MINUTE),
                          memory(seen, groups, refused, now))));
    }
    return new Assessment(
        unfinished.growth(growth.orders(), now), unfinished.leaving(now), unneeded, problems);
  }

  private static Optional<String> whyServing(
      ClusterSpec spec, Inventory inventory, Group.Member member) {
    return inventory
        .balancer()
        .filter(balancer ->
            OwnLoadBalancer.isWanted(spec)
                && member.server().filter(balancer::dependsOn).isPresent())
        .map(_ -> "the load balancer has no other healthy target");
  }

  /**
   * The pods that the scheduler has {@code refused} on a node would only get another useless one.
   */
  private static Memory memory(
      Snapshot seen, List<Group> groups, Set<String> refused, Instant now) {
    Map<String, Memory.Shape> shapes = new TreeMap<>();
    Map<String, Instant> ignored = new TreeMap<>(seen.memory().ignored());
    ignored.values().removeIf(now::isAfter);
    for (Group group : groups) {
      group.shapes().forEach((type, shape) -> shapes.put(group.shapeKey(type), shape));
    }
    refused.forEach(key -> ignored.put(key, now.plus(IGNORED)));
    return new Memory(shapes, ignored);
  }

  private static Problem stays(NodeName node, String what) {
    return Problem.warning(ScalingError.IDLE_NODE_STAYS, node.value(), "is idle, but " + what, "");
  }

  /** The problems, and when each unneeded node will be removed. */
  public List<Problem> explain(Duration downAfter) {
    return Stream.concat(
            problems.stream(),
            unneeded.stream()
                .map(node ->
                    stays(
                        node.name(),
                        "stays until autopilot has found it unneeded for "
                            + GoDuration.text(downAfter)
                            + (node.isPaid() ? " and its paid hour ends" : ""))))
        .toList();
  }
}
