package dev.mainstay.cluster.nodes.repair;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.NodeSetup;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The static pod manifests, the files of the kubelet and the records that a node has lost. A pure
 * function.
 *
 * @param restorable those that the host can restore by itself
 * @param others those without a copy, and the manifests of a master that must not start
 */
public record LostFiles(NodeSpec node, List<String> restorable, List<String> others) {
  private static final String MANIFESTS = "/etc/kubernetes/manifests/";
  private static final String PHASE = "hosts/restore-files";

  static LostFiles of(ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    Map<Boolean, List<String>> files =
        facts
            .host(node.name())
            .filter(host -> isExpectedToRun(node, host) && !facts.isLeaving(node))
            // Somebody may have stopped such a master so that it does not serve old data.
            .filter(_ -> !node.isMaster() || !facts.estranged(spec).contains(node.name()))
            .stream()
            .flatMap(host ->
                host.runtime().setup().lostFiles().stream()
                    .filter(file -> node.isMaster() || !file.startsWith(MANIFESTS))
                    // The owner of an adopted node may set the flags elsewhere, and its address is
                    // recorded only when it moves.
                    .filter(file ->
                        !facts.isAdopted(spec)
                            || !Set.of(NodeSetup.KUBELET_FLAGS, NodeSetup.ADDRESS).contains(file))
                    .sorted()
                    .map(file -> Map.entry(isRestorable(spec, facts, host, file), file)))
            .collect(
                Collectors.partitioningBy(
                    Map.Entry::getKey,
                    Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    return new LostFiles(
        node, files.getOrDefault(true, List.of()), files.getOrDefault(false, List.of()));
  }

  /** These operations move the files away on purpose, and put them back by themselves. */
  private static boolean isExpectedToRun(NodeSpec node, HostFacts host) {
    HostFacts.Traces traces = host.traces();
    return host.isProvisioned()
        && !host.wasReset()
        && !host.hasOtherRole(node)
        && !(traces.isRetired()
            || traces.isInRestore()
            || traces.isInUpgrade()
            || traces.isInDrill());
  }

  private static boolean isRestorable(
      ClusterSpec spec, ClusterFacts facts, HostFacts host, String file) {
    if (Set.of(NodeSetup.KUBELET_FLAGS, NodeSetup.ADDRESS, NodeSetup.HOSTS_COPY).contains(file)) {
      return true;
    }
    // Without the API, an unreachable master may have continued alone after a recovery.
    boolean mayStart =
        host.traces().paths().contains(HostFacts.Traces.ETCD_DATA)
            && (facts.api().isPresent() || facts.uninspected(spec.masters()).isEmpty());
    return host.runtime().setup().copies().contains(file)
        && (mayStart || !file.startsWith(MANIFESTS));
  }

  /** The steps only start components, so those of different nodes run in parallel. */
  public static Phase<Action> plan(ClusterSpec spec, ClusterFacts facts) {
    return new Phase<>(
        PHASE,
        "restore lost files",
        spec.nodes().stream()
            .map(node -> of(spec, facts, node))
            .filter(lost -> !lost.restorable.isEmpty())
            .map(lost -> lost.step(spec, facts))
            .toList());
  }

  private Step<Action> step(ClusterSpec spec, ClusterFacts facts) {
    // If the node has also moved, the next plan must still see that.
    String address =
        facts
            .host(node.name())
            .orElseThrow()
            .network()
            .hostsFile()
            .addresses()
            .getOrDefault(node.name().value(), node.address().value());
    boolean restartsKubelet = restorable.stream().anyMatch(file -> file.contains("/kube"));
    return Steps.onNode(
        PHASE,
        node,
        StepReason.NODE_FILE_LOST,
        "restore "
            + String.join(", ", restorable)
            + (restartsKubelet ? ", and restart the kubelet" : ""),
        restartsKubelet ? Disruption.NODE : Disruption.NONE,
        Set.of(),
        new NodeScript(
            node,
            "restoring lost files",
            "nodes/repair/restore-files",
            Stream.concat(
                    Stream.of(spec.kubernetesName(node).value(), address), restorable.stream())
                .toList()));
  }

  Optional<Problem> repairable() {
    return problem(restorable, ClusterHealth.REPAIR);
  }

  Optional<Problem> unrepairable() {
    return problem(
        others,
        Message.of(
            "Mainstay restores this only from its copy on the host, and starts no master without"
                + " etcd data or while the state of the others is unknown. Make all masters"
                + " reachable, and finish an interrupted %s. If the problem remains and the other"
                + " masters are healthy, run `kubeadm reset` on this host, and then %s to join it"
                + " again.",
            mainstay("etcd recover"), mainstay("apply")));
  }

  private Optional<Problem> problem(List<String> files, Message advice) {
    return files.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Problem.error(
                NodeRepairError.NODE_FILE_LOST,
                node.name().value(),
                String.join(", ", files)
                    + (files.size() == 1 ? " is" : " are")
                    + " missing or empty",
                advice));
  }
}
