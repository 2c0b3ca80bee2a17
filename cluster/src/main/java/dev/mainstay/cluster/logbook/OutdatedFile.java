package dev.mainstay.cluster.logbook;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.Change.Kind;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Tells the changes of autopilot that a cluster file is missing from the user's own edits. */
public final class OutdatedFile {
  private OutdatedFile() {}

  /**
   * The changes that bring {@code file} up to date. They include an action that has begun, even if
   * it has failed.
   */
  public static List<Change> missing(ClusterSpec file, Logbook logbook) {
    return missing(file, logbook, logbook.resume().pending());
  }

  /** The same without an action that is still running. */
  public static List<Change> finished(ClusterSpec file, Logbook logbook) {
    return missing(file, logbook, logbook.repairedDuringUpgrade());
  }

  /**
   * {@code file} after the finished replacements and moves. However, a machine keeps its address in
   * the file if it responds there.
   */
  public static ClusterSpec withReplacements(
      ClusterSpec file, Logbook logbook, Predicate<NodeName> hasMovedBack) {
    return Change.apply(
        finished(file, logbook).stream()
            .filter(change ->
                change.kind() == Kind.REPLACE
                    || (change.kind() == Kind.MOVE && !hasMovedBack.test(change.nodeName())))
            .toList(),
        file);
  }

  /**
   * The same by the cached logbook if all masters are {@code unreachable}, so that none can provide
   * its own copy. Otherwise {@code file}.
   */
  public static ClusterSpec updatedIfLost(
      ClusterSpec file, ClusterHome home, Set<NodeName> unreachable) {
    return file.masters().stream().map(NodeSpec::name).allMatch(unreachable::contains)
        ? withReplacements(
            file, new LogbookCache(home).read().logbook(), name -> !unreachable.contains(name))
        : file;
  }

  private static List<Change> missing(ClusterSpec file, Logbook logbook, List<Change> begun) {
    if (logbook.entries().isEmpty()) {
      return List.of();
    }
    ClusterSpec current = Change.apply(begun, LoggedSpec.decode(logbook));
    List<Change> history =
        logbook.entries().stream().flatMap(entry -> entry.changes().stream()).toList();
    List<Change> replacements =
        history.stream().filter(change -> change.kind() == Kind.REPLACE).toList();
    List<Change> missing = new ArrayList<>();
    for (int i = 0; i < replacements.size(); i++) {
      Change change = replacements.get(i);
      ClusterSpec edited = Change.apply(missing, file);
      NodeName successor = successor(replacements.subList(i, replacements.size()));
      if (current.node(change.nodeName()).isEmpty()
          && current.node(successor).isPresent()
          && edited.node(change.nodeName()).isPresent()
          && edited.node(successor).isEmpty()
          && edited.node(new NodeName(change.to())).isEmpty()) {
        missing.add(change);
      }
    }
    Set<List<String>> abandoned =
        history.stream()
            .filter(change -> change.kind() != Kind.REPLACE)
            .map(change -> List.of(change.node(), change.from()))
            .collect(Collectors.toSet());
    for (NodeSpec machine : Change.apply(missing, file).machines()) {
      current
          .machine(machine.name())
          .map(NodeSpec::address)
          .filter(address ->
              !address.equals(machine.address())
                  && abandoned.contains(List.of(machine.name().value(), machine.address().value())))
          .ifPresent(address -> missing.add(Change.move(machine, address)));
    }
    if (file.kubernetes().compareTo(current.kubernetes()) < 0
        && abandoned.contains(List.of("", file.kubernetes().toString()))) {
      missing.add(Change.upgrade(file.kubernetes(), current.kubernetes()));
    }
    return missing;
  }

  /** The node that has finally taken the place of the first replaced one. */
  private static NodeName successor(List<Change> replacements) {
    String name = replacements.getFirst().node();
    for (Change change : replacements) {
      name = change.node().equals(name) ? change.to() : name;
    }
    return new NodeName(name);
  }

  /**
   * Explains the finished changes that {@code file} would undo.
   *
   * @param hasMovedBack whether a machine responds at its address in the file
   */
  public static Optional<Problem> problem(
      ClusterSpec file, Logbook logbook, Predicate<NodeName> hasMovedBack) {
    List<String> lines =
        finished(file, logbook).stream()
            .filter(change -> change.kind() != Kind.MOVE || !hasMovedBack.test(change.nodeName()))
            .map(change -> change.describe())
            .toList();
    return lines.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Problem.warning(
                LogbookError.CLUSTER_FILE_OUTDATED,
                "autopilot",
                "has made changes that the cluster file is missing:\n  "
                    + String.join("\n  ", lines),
                Message.of(
                    "Run %s to add them to the file. Your comments and other edits are kept.",
                    mainstay("autopilot update-file"))));
  }

  /** Throws {@link Failure.Refused} if {@code file} would undo a change of autopilot. */
  public static void refuse(Hosts hosts, ClusterSpec file, Logbook logbook)
      throws InterruptedException {
    List<NodeSpec> moved =
        finished(file, logbook).stream()
            .filter(change -> change.kind() == Kind.MOVE)
            .flatMap(change -> file.machine(change.nodeName()).stream())
            .toList();
    Map<NodeName, Failure> absent = Logins.refused(hosts, moved);
    Optional<Problem> problem = problem(file, logbook, name -> !absent.containsKey(name));
    if (problem.isPresent()) {
      throw new Failure.Refused(
          problem.get().code(), ClusterHealth.line(problem.get()), problem.get().remedy());
    }
  }

  /** The same by the cached logbook, if no master responds at its address in {@code file}. */
  public static void refuseIfLost(Hosts hosts, ClusterSpec file, ClusterHome home)
      throws InterruptedException {
    Logbook cached = new LogbookCache(home).read().logbook();
    if (problem(file, cached, _ -> false).isPresent()
        && Logins.refused(hosts, file.masters()).size() == file.masters().size()) {
      refuse(hosts, file, cached);
    }
  }
}
