package dev.mainstay.features.autopilot.policy;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.logbook.Entry;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.features.autopilot.AutopilotError;
import dev.mainstay.features.autopilot.replacement.Outlook;
import dev.mainstay.features.autopilot.replacement.Replacements;
import dev.mainstay.features.autopilot.scaling.Scaler;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.AutopilotSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.Change.Kind;
import dev.mainstay.model.file.AutopilotKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Mutable: chooses at most one action. An unfinished one comes first, then addresses, a
 * replacement, scaling and maintenance.
 */
public final class Decide {
  static final int MOVES_PER_HOUR = 12;

  private final ClusterSpec spec;
  private final AutopilotSpec allowed;
  private final Logbook logbook;
  private final Observations seen;
  private final FindNodes.Presence presence;
  private final Instant now;
  private final Set<Problem> alerts = new LinkedHashSet<>();

  private Decide(ClusterSpec spec, Logbook logbook, Observations seen, Instant now) {
    this.spec = spec;
    this.allowed = spec.get(AutopilotKeys.AUTOPILOT);
    this.logbook = logbook;
    this.seen = seen;
    this.presence = seen.evidence().presence();
    this.now = now;
  }

  /** {@code spec} is the applied configuration with the logbook's pending changes. */
  public static Decision next(ClusterSpec spec, Logbook logbook, Observations seen, Instant now)
      throws InterruptedException {
    Decide decide = new Decide(spec, logbook, seen, now);
    logbook.failure().ifPresent(decide.alerts::add);
    List<Change> changes = logbook.halt() == Logbook.Halt.ALL ? List.of() : decide.action();
    return new Decision(changes, List.copyOf(decide.alerts));
  }

  private List<Change> action() throws InterruptedException {
    presence.unknown().values().forEach(failure -> alerts.add(failure.asProblem().asWarning()));
    List<Outlook> outlooks = Replacements.due(spec, logbook, seen.evidence(), now);
    List<Change> chosen = Replacements.choose(outlooks);
    // A node that has moved looks dead.
    FindNodes.Found found = seen.search(!chosen.isEmpty());
    found.inconclusive().values().forEach(problem -> alerts.add(problem.asWarning()));
    List<Change> moves = allowed.addresses().isPresent() ? moves(found) : List.of();
    outlooks.stream()
        .filter(_ -> moves.isEmpty())
        .map(outlook -> outlook instanceof Outlook.Planned ? unlessFound(outlook, found) : outlook)
        .filter(outlook -> !(outlook instanceof Outlook.Planned))
        .forEach(outlook -> alerts.add(outlook.problem()));
    List<Change> replacements =
        moves.isEmpty()
                && chosen.stream()
                    .map(Change::nodeName)
                    .noneMatch(name -> mayBeElsewhere(name, found))
            ? chosen
            : List.of();
    Optional<Change> creation = Change.find(replacements, Kind.CREATE);
    if (creation.isPresent()) {
      // A provider that keeps failing must not hold up a repair that does not need the server.
      boolean canResume =
          !spec.node(creation.get().nodeName()).orElseThrow().isMaster()
              && Change.find(logbook.pending(), Kind.MOVE, Kind.REPLACE).isPresent()
              && logbook.pending().stream()
                  .noneMatch(change -> change.to().equals(creation.get().node()));
      List<Change> resumed = canResume ? resume(moves, List.of()) : List.of();
      return resumed.isEmpty() ? replacements : resumed;
    }
    if (!logbook.pending().isEmpty()) {
      // An upgrade may wait for days until its next window.
      boolean mayGrow =
          moves.isEmpty()
              && replacements.isEmpty()
              && Change.find(logbook.pending(), Kind.UPGRADE).isPresent()
              && !logbook.repairsDuringUpgrade(logbook.pending());
      List<Change> growth = mayGrow ? scaling().growth() : List.of();
      return growth.isEmpty()
          ? resume(moves, replacements)
          : Stream.concat(logbook.pending().stream(), growth.stream()).toList();
    }
    if (!moves.isEmpty()) {
      return limited(moves);
    }
    if (!replacements.isEmpty()) {
      return replacements;
    }
    List<Change> behind = behind();
    if (!behind.isEmpty()) {
      return limited(behind);
    }
    Scaler.Needs needs = scaling();
    if (!needs.growth().isEmpty() || logbook.halt() != Logbook.Halt.NONE) {
      return needs.growth();
    }
    boolean isComplete =
        spec.nodes().stream().noneMatch(node -> presence.missing().contains(node.name()));
    // An unneeded node needs no maintenance.
    if (isComplete && !needs.removal().isEmpty()) {
      return needs.removal();
    }
    List<Change> spare = isComplete ? outdatedSpare() : List.of();
    return spare.isEmpty() ? maintenance() : spare;
  }

  private Scaler.Needs scaling() throws InterruptedException {
    Scaler.Needs needs = seen.scaling();
    alerts.addAll(needs.alerts());
    return needs;
  }

  /** A spare that has not been prepared since autopilot's last upgrade. */
  private List<Change> outdatedSpare() {
    String version = spec.kubernetes().toString();
    return spec.spares().stream()
        .filter(_ ->
            logbook.hasDone(change -> change.kind() == Kind.UPGRADE && change.to().equals(version)))
        .filter(spare -> presence.present().containsKey(spare.name()))
        .map(spare -> new Change(Kind.PREPARE, spare.name().value(), "", version))
        .filter(change -> !logbook.hasDone(change::equals))
        .limit(1)
        .toList();
  }

  private static boolean mayBeElsewhere(NodeName node, FindNodes.Found found) {
    return found.addresses().containsKey(node) || found.inconclusive().containsKey(node);
  }

  private static Outlook unlessFound(Outlook planned, FindNodes.Found found) {
    return mayBeElsewhere(planned.node().name(), found)
        ? new Outlook.Blocked(
            planned.node(),
            "it may be running at another address",
            Message.of(
                "If it is, set that address in the cluster file and run %s.", mainstay("apply")))
        : planned;
  }

  /** A machine that is still missing gets a vacated address if another one has taken its own. */
  private List<Change> moves(FindNodes.Found found) {
    Set<Address> taken = Set.copyOf(found.addresses().values());
    Iterator<Address> vacated =
        spec.machines().stream()
            .filter(machine -> found.addresses().containsKey(machine.name()))
            .map(NodeSpec::address)
            .filter(address -> !taken.contains(address))
            .iterator();
    List<Change> moves = new ArrayList<>();
    for (NodeSpec machine : spec.machines()) {
      Address address =
          Optional.ofNullable(found.addresses().get(machine.name()))
              .orElseGet(
                  () -> taken.contains(machine.address()) ? vacated.next() : machine.address());
      if (!address.equals(machine.address())) {
        moves.add(Change.move(machine, address));
      }
    }
    return moves;
  }

  /** The nodes that were off during a repair. */
  private List<Change> behind() {
    Map<NodeName, Integer> generations = presence.present();
    List<NodeName> nodes =
        spec.nodes().stream()
            .map(NodeSpec::name)
            .filter(name -> generations.getOrDefault(name, 0) > 0)
            .toList();
    int newest = nodes.stream().mapToInt(name -> generations.getOrDefault(name, 0)).max().orElse(0);
    return nodes.stream()
        .filter(_ -> allowed.addresses().isPresent() || allowed.replace().isPresent())
        .filter(name -> generations.getOrDefault(name, 0) < newest)
        .map(name -> Change.catchUp(name, newest))
        // An older block can have the current content, and then keeps its generation.
        .filter(change -> !logbook.hasDone(change::equals))
        .toList();
  }

  private List<Change> limited(List<Change> changes) {
    if (logbook.startedSince(now.minus(Duration.ofHours(1)), Kind.MOVE, Kind.CATCH_UP)
        < MOVES_PER_HOUR) {
      return changes;
    }
    alerts.add(
        Problem.warning(
            AutopilotError.AUTOPILOT_LIMIT_REACHED,
            "autopilot.addresses",
            "has already changed addresses %d times in the last hour".formatted(MOVES_PER_HOUR),
            Message.of(
                "Find out why the addresses keep changing. To follow them now, run %s.",
                mainstay("apply --search CIDR"))));
    return List.of();
  }

  /** Repairs join the unfinished action, and never wait for maintenance. */
  private List<Change> resume(List<Change> moves, List<Change> replacements)
      throws InterruptedException {
    Entry entry = logbook.unfinished().orElseThrow();
    // An update that a replacement cannot wait for is given up when it is resumed.
    boolean isUpdate = entry.has(Kind.UPDATE_OS, Kind.PREPARE);
    List<Change> changes =
        Stream.of(logbook.pending(), moves, isUpdate ? List.<Change>of() : replacements)
            .flatMap(List::stream)
            .toList();
    boolean waits;
    if (!moves.isEmpty() || !replacements.isEmpty()) {
      waits = false;
    } else if (entry.has(Kind.UPGRADE) && !logbook.repairsDuringUpgrade(changes)) {
      waits =
          logbook.halt() != Logbook.Halt.NONE
              || window().isEmpty()
              || isHeldBy(seen.whyIncomplete());
    } else if (entry.has(Kind.UPDATE_OS)) {
      waits = !isOverdue(entry, now) && isHeldBy(seen.whyIncomplete());
    } else {
      waits = now.isBefore(logbook.nextAttempt());
    }
    if (waits) {
      logbook.progress().ifPresent(alerts::add);
      return List.of();
    }
    return changes;
  }

  /** An interrupted update of a node that never returns must not hold up the repairs. */
  private static boolean isOverdue(Entry update, Instant now) {
    return now.isAfter(update.at().plus(Duration.ofHours(1)));
  }

  private Optional<Instant> window() {
    return allowed.maintenance().flatMap(maintenance -> maintenance.window().openSince(now));
  }

  private List<Change> maintenance() throws InterruptedException {
    if (window().isEmpty()) {
      return List.of();
    }
    if (logbook.delaysMaintenance(now)) {
      logbook.progress().ifPresent(alerts::add);
      return List.of();
    }
    AutopilotSpec.Maintenance wanted = allowed.maintenance().orElseThrow();
    KubernetesVersion newest = wanted.patchesKubernetes() ? seen.newestPatch() : spec.kubernetes();
    Function<NodeName, Instant> updated =
        name -> logbook.updated().getOrDefault(name.value(), Instant.EPOCH);
    // The upgrade comes first, so that it has the whole window. Nodes that the last window did not
    // reach are next.
    Optional<Change> due =
        !newest.equals(spec.kubernetes())
            ? Optional.of(Change.upgrade(spec.kubernetes(), newest))
            : spec.nodes().stream()
                .map(NodeSpec::name)
                .min(Comparator.comparing(updated))
                .filter(name ->
                    wanted.osUpdates() && updated.apply(name).isBefore(window().orElseThrow()))
                .map(Change::updateOs);
    return due.isEmpty() || isHeldBy(seen.whyDegraded()) ? List.of() : List.of(due.get());
  }

  private boolean isHeldBy(Optional<String> problem) {
    problem.ifPresent(why ->
        alerts.add(
            Problem.warning(
                AutopilotError.AUTOPILOT_MAINTENANCE_WAITING,
                "autopilot.maintenance",
                "waits, because " + why,
                Message.of("Run %s, and fix the errors that it reports.", mainstay("status")))));
    return problem.isPresent();
  }
}
