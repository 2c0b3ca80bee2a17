package dev.mainstay.cluster.spares;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.hosts.preflight.Preflight;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Worded;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The observed state of a spare.
 *
 * @param node has the role of a master if it may become one, because those requirements include a
 *     worker's
 * @param host empty if the spare is unreachable
 */
public record Spare(
    NodeSpec node,
    State state,
    Optional<HostFacts> host,
    SpareRecord recorded,
    List<Problem> problems) {
  /** Only a ready spare may replace a node. */
  public enum State implements Worded {
    READY,
    UNPREPARED,
    /** It has failed a preflight check. */
    UNFIT,
    /** It is a node, has the data of one, or is a spare of another cluster. */
    IN_USE,
    UNREACHABLE
  }

  public static Spare unreachable(NodeSpec node, Failure why) {
    return new Spare(
        node,
        State.UNREACHABLE,
        Optional.empty(),
        SpareRecord.NONE,
        List.of(
            Problem.error(
                SpareError.SPARE_UNREACHABLE,
                node.label(),
                "the spare cannot be inspected: " + why.what(),
                why.remedy())));
  }

  /** The state before the preflight checks. */
  static Spare of(ClusterSpec spec, NodeSpec node, HostFacts host, SpareRecord recorded) {
    Optional<String> use =
        host.identity()
            .or(() -> recorded.identity().filter(its -> !its.cluster().equals(spec.name().value())))
            .map(its -> "is %s %s of cluster %s".formatted(its.role(), its.node(), its.cluster()));
    if (use.isPresent()
        || host.stage() != Stage.EMPTY
        || host.kubernetes().foreignNode().isPresent()
        || !host.traces().paths().isEmpty()) {
      return new Spare(
          node,
          State.IN_USE,
          Optional.of(host),
          recorded,
          List.of(
              Problem.error(
                  SpareError.SPARE_IN_USE,
                  node.label(),
                  "cannot be prepared as a spare while it "
                      + use.orElse("has the processes or the data of a node"),
                  "If you have moved a node to `spares`, the apply after its removal prepares it."
                      + " Otherwise check the address, or save the data that you need and reinstall"
                      + " the machine.")));
    }
    return new Spare(
        node,
        recorded.isCurrent(spec.kubernetes(), host) ? State.READY : State.UNPREPARED,
        Optional.of(host),
        recorded,
        List.of());
  }

  /** Adds the results of the preflight checks, as if it joined the cluster of {@code facts}. */
  public Spare checked(ClusterSpec spec, ClusterFacts facts) {
    if (!isUsable()) {
      return this;
    }
    List<Problem> found =
        new ArrayList<>(Preflight.check(addedTo(spec), addedTo(facts.hosts().values())));
    found.removeIf(problem -> !problem.where().equals(node.label()));
    String architecture = host.orElseThrow().architecture();
    if (state != State.READY
        && !facts.hosts().isEmpty()
        && !facts.anyHost(other -> other.architecture().equals(architecture))) {
      found.add(
          Problem.error(
              SpareError.SPARE_ARCHITECTURE_DIFFERS,
              node.label(),
              "no reachable node has the spare's architecture " + architecture,
              "Use a machine with the architecture of the nodes that it may replace."));
    }
    return with(found);
  }

  /** Its problems for a status, in which a spare never causes an error. */
  public List<Problem> warnings() {
    List<Problem> warnings = new ArrayList<>(errorsAsWarnings());
    if (state == State.UNPREPARED) {
      warnings.add(
          Problem.warning(
              SpareError.SPARE_NOT_PREPARED,
              node.label(),
              "the spare is not prepared for this version of Kubernetes",
              Message.of("Run %s to prepare it.", mainstay("apply"))));
    }
    return warnings;
  }

  List<Problem> errorsAsWarnings() {
    return problems.stream().filter(Problem::isError).map(Problem::asWarning).toList();
  }

  /**
   * Whether the cluster has started to prepare it, and nothing else uses it. The ID may be unknown.
   */
  public boolean belongsTo(Optional<String> clusterId) {
    return state != State.IN_USE
        && recorded
            .identity()
            .filter(its -> clusterId.map(its.clusterId()::equals).orElse(true))
            .isPresent();
  }

  boolean isPreparedForMinorOf(KubernetesVersion wanted) {
    return recorded
        .version()
        .filter(own -> own.minor() == wanted.minor() && own.compareTo(wanted) <= 0)
        .filter(own -> recorded.isCurrent(own, host.orElseThrow()))
        .isPresent();
  }

  boolean isUsable() {
    return state == State.READY || state == State.UNPREPARED;
  }

  Spare with(List<Problem> found) {
    return new Spare(
        node,
        found.stream().anyMatch(Problem::isError) ? State.UNFIT : state,
        host,
        recorded,
        Stream.concat(problems.stream(), found.stream()).toList());
  }

  ClusterSpec addedTo(ClusterSpec spec) {
    return spec.withNodes(Stream.concat(spec.nodes().stream(), Stream.of(node)).toList());
  }

  ClusterFacts addedTo(Collection<HostFacts> others) {
    return new ClusterFacts(
        Stream.concat(others.stream(), host.stream())
            .collect(Collectors.toMap(HostFacts::node, one -> one)),
        Map.of(),
        Optional.empty());
  }
}
