package dev.mainstay.cluster.changes;

import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.gate.LossGate;
import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.engine.Phase;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.provider.NodeGroups;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What an apply does in addition to making the cluster match its cluster file. The command line,
 * the console and autopilot all make their requests with it.
 *
 * @param replaced the nodes to move to another machine, or to recreate on the same one
 * @param removable the nodes and add-ons that may be removed even if nobody reviews the plan
 * @param rebootsRequired whether to reboot every node whose package updates require it
 * @param osUpdated the nodes that get operating system updates
 * @param drainTimeout how long to wait for the pods of a node to be evicted
 * @param volumes what happens to the volumes of the nodes that leave
 * @param acceptedLosses the names of the data that may be lost even if nobody reviews the plan
 * @param only the phases, or groups of phases, to run; empty for all
 * @param backup the backup to rebuild the cluster from if all masters are lost
 */
public record RunOptions(
    Set<NodeName> replaced,
    Set<NodeName> removable,
    Set<NodeName> rebooted,
    boolean rebootsRequired,
    Set<NodeName> osUpdated,
    boolean updatesEveryOs,
    Duration drainTimeout,
    VolumeHandling volumes,
    Set<String> acceptedLosses,
    List<String> only,
    Scope scope,
    Optional<ClusterBackup> backup) {
  public static final RunOptions NONE =
      new RunOptions(
          Set.of(),
          Set.of(),
          Set.of(),
          false,
          Set.of(),
          false,
          Duration.ofMinutes(5),
          VolumeHandling.DEFAULT,
          Set.of(),
          List.of(),
          Scope.EVERYTHING,
          Optional.empty());

  public RunOptions {
    replaced = Set.copyOf(replaced);
    removable = Set.copyOf(removable);
    rebooted = Set.copyOf(rebooted);
    osUpdated = Set.copyOf(osUpdated);
    acceptedLosses = Set.copyOf(acceptedLosses);
    only = List.copyOf(only);
  }

  public RunOptions replacing(Set<NodeName> nodes) {
    return edit(copy -> copy.replaced = nodes);
  }

  public RunOptions removing(Set<NodeName> nodes) {
    return edit(copy -> copy.removable = nodes);
  }

  public RunOptions rebooting(Set<NodeName> nodes) {
    return edit(copy -> copy.rebooted = nodes);
  }

  public RunOptions rebootingIfRequired(boolean isRequested) {
    return edit(copy -> copy.rebootsRequired = isRequested);
  }

  public RunOptions updatingOs(Set<NodeName> nodes) {
    return edit(copy -> copy.osUpdated = nodes);
  }

  public RunOptions updatingEveryOs(boolean isRequested) {
    return edit(copy -> copy.updatesEveryOs = isRequested);
  }

  public RunOptions drainingFor(Duration timeout) {
    return edit(copy -> copy.drainTimeout = timeout);
  }

  public RunOptions handlingVolumes(VolumeHandling handling) {
    return edit(copy -> copy.volumes = handling);
  }

  public RunOptions onlyPhases(List<String> phases) {
    return edit(copy -> copy.only = phases);
  }

  public RunOptions within(Scope other) {
    return edit(copy -> copy.scope = other);
  }

  /** Adds {@code names} to the accepted losses. */
  public RunOptions acceptingLosses(Collection<String> names) {
    return edit(copy -> copy.acceptedLosses.addAll(names));
  }

  public RunOptions rebuildingFrom(ClusterBackup source) {
    return edit(copy -> copy.backup = Optional.of(source));
  }

  public RunOptions without(Scope.Work work) {
    return within(scope.without(work));
  }

  /** Without reboots and operating system updates. */
  public RunOptions withoutMaintenance() {
    return rebooting(Set.of())
        .rebootingIfRequired(false)
        .updatingOs(Set.of())
        .updatingEveryOs(false);
  }

  /** What is left of this request for {@code file} after {@code changes} have succeeded. */
  public RunOptions after(Changes changes, ClusterSpec file) {
    RunOptions rest = changes.completes(file) ? withoutMaintenance() : this;
    if (!changes.nodesWith(StepReason.OS_UPDATE_ASKED).isEmpty()) {
      rest = rest.updatingOs(Set.of()).updatingEveryOs(false);
    }
    Set<NodeName> toReboot = new HashSet<>(rest.rebooted);
    toReboot.removeAll(changes.nodesWith(StepReason.REBOOT_ASKED));
    Set<NodeName> toRemove = new HashSet<>(changes.isPartial() ? removable : Set.of());
    toRemove.removeAll(changes.nodesWith(StepReason.NODE_UNWANTED));
    toRemove.removeIf(name -> changes.removedAddons().contains(name.value()));
    return rest.rebooting(toReboot)
        .replacing(changes.isPreparatory() ? replaced : replacedServers(file))
        .removing(toRemove);
  }

  /** The nodes of groups in {@code --replace}. They get a successor with another name. */
  public Set<NodeName> replacedServers(ClusterSpec file) {
    return replaced.stream()
        .filter(name -> NodeGroups.isInGroup(file, name))
        .collect(Collectors.toSet());
  }

  /** What these options allow in a plan that is confirmed at {@code level}. */
  public Consent consent(Consent.Level level) {
    return new Consent(
        level,
        Stream.concat(removable.stream(), replaced.stream()).collect(Collectors.toSet()),
        acceptedLosses,
        !movesVolumes());
  }

  public boolean movesVolumes() {
    return volumes != VolumeHandling.ABANDON;
  }

  /** Whether the run includes {@code phase}. */
  public boolean selects(String phase) {
    return only.isEmpty() || only.stream().anyMatch(part -> Phase.isIn(phase, part));
  }

  /** The arguments of the command that makes this request. */
  public String arguments() {
    return "apply"
        + options("--replace", replaced)
        + options("--reboot", rebooted)
        + (rebootsRequired ? " --reboot-required" : "")
        + (updatesEveryOs ? " --update-os" : options("--update-os", osUpdated))
        + options("--remove", removable)
        + volumes.option()
        + LossGate.options(acceptedLosses)
        + only.stream().map(phase -> " --only " + phase).collect(Collectors.joining())
        + (drainTimeout.equals(NONE.drainTimeout)
            ? ""
            : " --drain-timeout " + GoDuration.text(drainTimeout));
  }

  /** {@code option} once for each name, each time after a space. */
  public static String options(String option, Collection<NodeName> names) {
    return names.stream()
        .sorted()
        .map(name -> " " + option + " " + name)
        .collect(Collectors.joining());
  }

  /** Throws {@link Failure.Usage} if a node to replace, reboot or update is not in {@code file}. */
  public void requireNodesIn(ClusterSpec file) {
    rebooted.forEach(name -> requireNode(file, "--reboot", name, ""));
    osUpdated.forEach(name -> requireNode(file, "--update-os", name, ""));
    replaced.forEach(name ->
        requireNode(
            file,
            "--replace",
            name,
            "To remove a node, delete it from the cluster file and pass `--remove %s`."
                .formatted(name)));
  }

  private static void requireNode(ClusterSpec file, String option, NodeName name, String advice) {
    if (file.node(name).isEmpty()) {
      throw new Failure.Usage(
          ChangeError.NODE_NOT_IN_FILE,
          option + " " + name + ": the cluster file has no such node",
          advice);
    }
  }

  private RunOptions edit(Consumer<Copy> change) {
    Copy copy = new Copy();
    change.accept(copy);
    return new RunOptions(
        copy.replaced,
        copy.removable,
        copy.rebooted,
        copy.rebootsRequired,
        copy.osUpdated,
        copy.updatesEveryOs,
        copy.drainTimeout,
        copy.volumes,
        copy.acceptedLosses,
        copy.only,
        copy.scope,
        copy.backup);
  }

  /** Mutable: the components while they are edited. */
  private final class Copy {
    Set<NodeName> replaced = replaced();
    Set<NodeName> removable = removable();
    Set<NodeName> rebooted = rebooted();
    boolean rebootsRequired = rebootsRequired();
    Set<NodeName> osUpdated = osUpdated();
    boolean updatesEveryOs = updatesEveryOs();
    Duration drainTimeout = drainTimeout();
    VolumeHandling volumes = volumes();
    Set<String> acceptedLosses = new HashSet<>(acceptedLosses());
    List<String> only = only();
    Scope scope = scope();
    Optional<ClusterBackup> backup = backup();
  }
}
