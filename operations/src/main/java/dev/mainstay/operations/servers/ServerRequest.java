package dev.mainstay.operations.servers;

import dev.mainstay.cluster.changes.ApplyChanges.Request;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.nodes.gate.Consent;
import dev.mainstay.cluster.servers.ServerSteps;
import dev.mainstay.cluster.volumes.VolumeHandling;
import dev.mainstay.engine.Phase;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.provider.NodeGroups;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The options of an apply, as they concern the servers of {@code file}. */
public record ServerRequest(
    ClusterSpec file, PlanChanges.Wishes options, Set<NodeName> removable, List<String> only) {
  /** The nodes of groups in {@code --replace}. */
  public Set<NodeName> replaced() {
    return options.replaced().stream()
        .filter(name -> NodeGroups.isInGroup(file, name))
        .collect(Collectors.toSet());
  }

  /** The nodes whose removal the command line allows. */
  Set<NodeName> named() {
    return Stream.concat(removable.stream(), replaced().stream()).collect(Collectors.toSet());
  }

  Consent consent(Consent.Level level) {
    return new Consent(level, named(), options.acceptedLosses(), !movesVolumes());
  }

  boolean movesVolumes() {
    return options.volumes() != VolumeHandling.ABANDON;
  }

  boolean onlyCreates() {
    return only.equals(List.of(ServerSteps.CREATE));
  }

  boolean selects(String phase) {
    return only.isEmpty() || only.stream().anyMatch(part -> Phase.isIn(phase, part));
  }

  /** What is left after an ordinary apply. Reboots and updates must not be repeated. */
  ServerRequest afterNodes(Predicate<NodeName> isLeft) {
    return new ServerRequest(
        file,
        new PlanChanges.Wishes(replaced(), options.drainTimeout(), Set.of())
            .handlingVolumes(options.volumes())
            .acceptingLosses(options.acceptedLosses()),
        removable.stream().filter(isLeft).collect(Collectors.toSet()),
        only);
  }

  /** All options of the command, for resuming it. */
  Request whole() {
    return new Request(options, removable, true, only);
  }
}
