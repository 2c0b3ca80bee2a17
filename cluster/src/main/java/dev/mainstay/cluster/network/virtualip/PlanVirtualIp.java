package dev.mainstay.cluster.network.virtualip;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.virtualip.Keepalived;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Plans the virtual IP, one master at a time.
 *
 * <p>A master claims the address unless the holder sends it VRRP advertisements. The masters that
 * already take part are therefore updated first, so that they know a new or moved master before it
 * starts.
 */
public record PlanVirtualIp(ClusterSpec spec, ClusterFacts facts, Bundle bundle, PlanDraft draft) {
  public static final String PHASE = "masters/virtual-ip";
  public static final String TITLE = "configure the virtual IP";

  // These IDs cannot be those of a node.
  private static final String CHECK = PHASE + "/address/check";
  private static final String AWAIT = PHASE + "/address/await";

  /**
   * Adds the steps, which wait for {@code after}. An unreachable master is left to a later plan.
   */
  public void plan(Set<String> after) {
    spec.endpoints()
        .virtualIp()
        .ifPresentOrElse(address -> configure(address, after), () -> remove(after));
  }

  /** A warning if {@code bundle} has no keepalived. A restore does not wait for its download. */
  public static Optional<Problem> postponement(ClusterSpec spec, Bundle bundle) {
    return spec.endpoints()
        .virtualIp()
        .filter(_ -> keepalived(bundle).isEmpty())
        .map(address ->
            Problem.warning(
                PlanError.BUNDLE_IMAGE_ABSENT,
                "virtualIP",
                "this plan does not configure the virtual IP, because the bundle has no keepalived",
                Message.of(
                    "Run %s when the artifacts of add-ons are available.", mainstay("apply"))));
  }

  private void configure(Address address, Set<String> after) {
    if (keepalived(bundle).isEmpty()) {
      return;
    }
    List<Step<Action>> steps = new ArrayList<>();
    for (NodeSpec master :
        spec.masters().stream().sorted(Comparator.comparing(one -> !takesPart(one))).toList()) {
      facts
          .host(master.name())
          .flatMap(host -> configure(address, master, host))
          .ifPresent(steps::add);
    }
    if (steps.isEmpty()) {
      return;
    }
    if (!facts.anyHost(VirtualIpFiles::isInstalled)) {
      steps.addFirst(
          step(
              CHECK,
              "",
              "check that no other machine uses " + address,
              new VirtualIpAction.Check()));
    }
    steps.add(
        step(AWAIT, "", "wait until one master holds " + address, new VirtualIpAction.Await()));
    Set<String> previous = after;
    for (Step<Action> step : steps) {
      previous = Set.of(draft.add(PHASE, step.alsoAfter(previous)));
    }
  }

  private boolean takesPart(NodeSpec master) {
    return facts.hostMatches(
        master,
        host ->
            VirtualIpFiles.isRunning(host)
                && host.bindings().settled().equals(master.address().value()));
  }

  private Optional<Step<Action>> configure(Address address, NodeSpec master, HostFacts host) {
    List<HostFile> files =
        VirtualIpFiles.of(
            spec, address, master, keepalived(bundle.on(host.architecture())).orElseThrow());
    boolean isCurrent = files.stream().allMatch(host.installed()::matches);
    if (isCurrent && VirtualIpFiles.isRunning(host)) {
      return Optional.empty();
    }
    String what = host.installed().isActive(VirtualIpFiles.UNIT) ? "reconfigure" : "start";
    return Optional.of(
        step(
            PlanDraft.id(PHASE, master),
            master.name().value(),
            what + " keepalived for the virtual IP " + address,
            new VirtualIpAction.Configure(master, files)));
  }

  private static Optional<String> keepalived(Bundle bundle) {
    return bundle.addonArtifacts().stream()
        .filter(artifact -> artifact.destination().equals(Keepalived.FOLDER))
        .map(Artifact::sha256)
        .findFirst();
  }

  private void remove(Set<String> after) {
    for (NodeSpec master : spec.masters()) {
      if (facts.hostMatches(master, VirtualIpFiles::isInstalled)) {
        draft.add(
            PHASE,
            step(
                    PlanDraft.id(PHASE, master),
                    master.name().value(),
                    "release the virtual IP and remove keepalived",
                    new VirtualIpAction.Remove(master))
                .alsoAfter(after));
      }
    }
  }

  private static Step<Action> step(String id, String node, String what, VirtualIpAction action) {
    return new Step<>(id, node, Why.VIRTUAL_IP_DIFFERS, what, Disruption.NONE, Set.of(), action);
  }

  private enum Why implements ClusterReason {
    VIRTUAL_IP_DIFFERS;

    @Override
    public Autonomy autonomy() {
      return Autonomy.ALWAYS;
    }
  }
}
