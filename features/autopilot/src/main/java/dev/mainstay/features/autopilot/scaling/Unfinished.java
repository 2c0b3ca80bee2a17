package dev.mainstay.features.autopilot.scaling;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.logbook.Entry;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Labels;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.Change.Kind;
import dev.mainstay.model.provider.NodeGroups;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What earlier scaling actions have left, and when it is tried again. The labels of the servers
 * show what is left, so it does not matter where an action was interrupted. Pure.
 */
record Unfinished(ClusterSpec spec, Logbook logbook, Inventory inventory, List<Group> groups) {
  private static final Duration RETRY = Duration.ofMinutes(3);

  /** A failed drain has disturbed pods, so each further one waits twice as long. */
  private static final Duration FIRST_DRAIN_RETRY = Duration.ofMinutes(30);

  /**
   * The nodes to put into service next: those of an interrupted action, or else {@code orders}. A
   * node that has failed is tried last and alone, so that it keeps no other one out.
   */
  List<Change> growth(List<Change> orders, Instant now) {
    Function<NodeName, Optional<Entry>> failure = name -> lastFailure(Kind.GROW, name::equals);
    Function<NodeName, Change> resume = name -> new Change(Kind.GROW, name.value(), "", "");
    List<Change> interrupted =
        outOfService().filter(name -> failure.apply(name).isEmpty()).map(resume).toList();
    if (!interrupted.isEmpty() || !orders.isEmpty()) {
      return interrupted.isEmpty() ? orders : interrupted;
    }
    return outOfService()
        .filter(name -> !isRecent(failure.apply(name), now))
        .min(Comparator.comparing(name -> failure.apply(name).orElseThrow().at()))
        .map(resume)
        .stream()
        .toList();
  }

  private Stream<NodeName> outOfService() {
    Stream<NodeName> drained =
        groups.stream()
            .flatMap(group -> group.members().stream())
            .filter(member ->
                member
                    .node()
                    .filter(node -> node.isReady() && DrainNode.isMarked(node))
                    .isPresent())
            .filter(
                member -> member.server().filter(server -> !Labels.isLeaving(server)).isPresent())
            .filter(_ -> logbook.pending().isEmpty())
            .map(Group.Member::name);
    return Stream.concat(servers(Labels::isJoining), drained).distinct();
  }

  /** The first node whose removal must be finished. */
  List<Change> leaving(Instant now) {
    return servers(Labels::isLeaving)
        .filter(name -> !isRecent(lastFailure(Kind.SHRINK, name::equals), now))
        .map(Change::shrink)
        .limit(1)
        .toList();
  }

  /** A server that a replacement has left behind belongs to a person. */
  private Stream<NodeName> servers(Predicate<Server> hasLabel) {
    return inventory.servers().stream()
        .filter(hasLabel)
        .map(Labels::node)
        .filter(
            name -> NodeGroups.isScaled(spec, name) && !logbook.retired().contains(name.value()));
  }

  /** Why each group gets no order now, by its name. */
  Map<String, String> holds(Instant now) {
    Map<String, String> holds = new HashMap<>();
    for (Group group : groups) {
      outOfService()
          .filter(group.limits()::has)
          .findFirst()
          .map(name -> "waits until " + name + " is in service")
          .or(() ->
              Optional.of("waits after a failed order")
                  .filter(_ -> isRecent(lastFailure(Kind.GROW, group.limits()::has), now)))
          .ifPresent(why -> holds.put(group.name(), why));
    }
    return holds;
  }

  /** The names of the groups that are getting nodes, none of which has failed. */
  Set<String> growing() {
    return groups.stream()
        .filter(group -> {
          List<NodeName> added = outOfService().filter(group.limits()::has).toList();
          return !added.isEmpty() && lastFailure(Kind.GROW, added::contains).isEmpty();
        })
        .map(Group::name)
        .collect(Collectors.toSet());
  }

  Optional<String> whyNotRemove(NodeName node, Instant now) {
    if (outOfService().anyMatch(node::equals)) {
      return Optional.of("it is not in service yet");
    }
    Optional<NodeName> other = servers(Labels::isLeaving).findFirst();
    if (other.isPresent()) {
      return Optional.of("the removal of " + other.get() + " is not finished");
    }
    long failures = entries(Kind.SHRINK, node::equals).count();
    return lastFailure(Kind.SHRINK, node::equals)
        .filter(entry ->
            now.isBefore(
                entry.at().plus(FIRST_DRAIN_RETRY.multipliedBy(1L << Math.min(failures - 1, 8)))))
        .map(entry -> "its last removal has failed: " + entry.detail());
  }

  /** An alert for each group whose last action has failed, while that still matters. */
  List<Problem> failures(Instant now) {
    Set<NodeName> open =
        Stream.concat(outOfService(), servers(Labels::isLeaving)).collect(Collectors.toSet());
    List<Problem> problems = new ArrayList<>();
    for (Group group : groups) {
      Stream.of(
              lastFailure(Kind.GROW, group.limits()::has)
                  .filter(entry -> now.isBefore(entry.at().plus(RETRY.multipliedBy(3)))),
              lastFailure(Kind.GROW, name -> group.limits().has(name) && open.contains(name)),
              lastFailure(Kind.SHRINK, name -> group.limits().has(name) && open.contains(name)))
          .flatMap(Optional::stream)
          .findFirst()
          .ifPresent(entry ->
              problems.add(
                  Problem.warning(
                      ScalingError.SCALING_FAILED,
                      group.name(),
                      "autopilot could not "
                          + Change.describe(entry.changes())
                          + ": "
                          + entry.detail(),
                      Message.of(
                          "Autopilot tries again every few minutes. Fix the cause. To delete a"
                              + " server that cannot join, run %s.",
                          mainstay("apply --remove NODE")))));
    }
    return problems;
  }

  private Stream<Entry> entries(Kind kind, Predicate<NodeName> concerns) {
    return logbook.entries().reversed().stream()
        .filter(entry ->
            entry.changes().stream()
                .anyMatch(change -> change.kind() == kind && concerns.test(change.nodeName())));
  }

  private Optional<Entry> lastFailure(Kind kind, Predicate<NodeName> concerns) {
    return entries(kind, concerns)
        .findFirst()
        .filter(entry -> entry.outcome() == Entry.Outcome.FAILED);
  }

  private static boolean isRecent(Optional<Entry> failure, Instant now) {
    return failure.filter(entry -> now.isBefore(entry.at().plus(RETRY))).isPresent();
  }
}
