package dev.mainstay.cluster.addons;

import dev.mainstay.cluster.addons.PlanAddons.Surroundings;
import dev.mainstay.cluster.observe.CloudNodes;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.MissingNetwork;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.VerifyCluster;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the changes to CoreDNS: its forwarding, the {@code dns} key and the placement of its pods.
 */
public final class PlanDns {
  /** The phase that follows the installation of a pod network or a cloud controller. */
  public static final String AFTER_NETWORK = "cluster/dns";

  private static final String SPREAD =
      "move one CoreDNS pod to another node so that DNS survives a node failure";
  // short, because the add-ons may not include a pod network after all
  private static final Duration NETWORK_START = Duration.ofMinutes(1);
  // kubeadm's Corefile has "forward" and "loop" before and after the cache: who takes out exactly
  // these is dns-without-forwarding.sh
  private static final Pattern FORWARDING_WAS_STOPPED =
      Pattern.compile("\\n *prometheus :9153\\n *cache 30( \\{[^}]*})?\\n *reload\\n");

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final PlanDraft draft;

  public PlanDns(ClusterSpec spec, ClusterFacts facts, PlanDraft draft) {
    this.spec = spec;
    this.facts = facts;
    this.draft = draft;
  }

  /**
   * Enables or disables forwarding to the hosts' nameservers, depending on whether they have any.
   */
  Optional<String> forwardToHosts(Surroundings around) {
    if (!spec.network().dns().managed()) {
      return Optional.empty();
    }
    Optional<String> corefile = facts.api().map(api -> api.dns().corefile());
    boolean could = facts.hosts().values().stream().anyMatch(host -> host.givesNameservers(spec));
    if (could && corefile.map(FORWARDING_WAS_STOPPED.asPredicate()::test).orElse(false)) {
      return Optional.of(
          add(
              "dns",
              StepReason.SETTINGS_DIFFER,
              "enable forwarding of external names in CoreDNS, because a host now has a nameserver",
              around.founded(),
              new AddonAction.ForwardDns()));
    }
    boolean forwards =
        corefile.map(text -> text.contains("forward . /etc/resolv.conf")).orElse(true);
    if (!could && forwards) {
      return Optional.of(
          add(
              "dns",
              StepReason.NO_NAMESERVER,
              spec.network().dns().forward().isEmpty()
                  ? "disable forwarding of external names in CoreDNS, because no host has a"
                      + " nameserver"
                  : "disable forwarding to the hosts' nameservers in CoreDNS, because no host has"
                      + " one",
              around.founded(),
              new AddonAction.StopForwardingDns()));
    }
    return Optional.empty();
  }

  /**
   * Applies the {@code dns} key.
   *
   * @param forwarding the step that also edits the Corefile
   * @param network the step that installs the pod network
   */
  Optional<String> configure(
      Surroundings around, Optional<String> forwarding, Optional<String> network) {
    DnsChange change = DnsChange.of(spec.network().dns(), facts.api());
    if (!spec.network().dns().managed() || change.isEmpty()) {
      return Optional.empty();
    }
    Set<String> after = new HashSet<>(around.founded());
    forwarding.ifPresent(after::add);
    network.ifPresent(after::add);
    boolean staysUnready =
        awaitsAddons()
            || facts
                .api()
                .map(api -> MissingNetwork.awaitsServiceProxy(spec, api))
                .orElse(MissingNetwork.leavesServicesToUser(spec));
    return Optional.of(
        add(
            "dns-settings",
            StepReason.SETTINGS_DIFFER,
            change.describe(),
            after,
            new AddonAction.ConfigureDns(change, !staysUnready)));
  }

  /**
   * Spreads the pods if they are, or will be, on one node.
   *
   * @param settings the step that replaces or scales the pods
   */
  Optional<String> spread(
      Surroundings around, Optional<String> network, Optional<String> settings) {
    if (awaitsAddons() || staysInPlace()) {
      return Optional.empty();
    }
    return spreadsDnsAfter(around, network, settings.isPresent())
        .map(after ->
            add(
                "dns-spread",
                StepReason.DNS_ON_ONE_NODE,
                SPREAD,
                Stream.concat(after.stream(), settings.stream()).collect(Collectors.toSet()),
                new AddonAction.SpreadDns(VerifyCluster.LIMIT)));
  }

  /** Spreads the pods after all earlier steps, if those may install what the pods wait for. */
  public void spreadAfterNetwork() {
    if (awaitsAddons()
        && MissingNetwork.mayComeWithAddons(spec)
        && CloudNodes.problem(spec, facts).isEmpty()
        && spec.nodes().size() > 1
        && !staysInPlace()
        && !draft.ids().isEmpty()) {
      draft.add(
          AFTER_NETWORK,
          new Step<>(
              AFTER_NETWORK + "/spread",
              "",
              StepReason.DNS_ON_ONE_NODE,
              SPREAD,
              Disruption.NONE,
              draft.ids(),
              new AddonAction.SpreadDns(NETWORK_START)));
    }
  }

  /** Whether no node can run CoreDNS before the add-ons are installed. */
  private boolean awaitsAddons() {
    return MissingNetwork.isAbsent(spec, facts) || CloudNodes.blockPods(spec, facts);
  }

  private boolean staysInPlace() {
    return !spec.network().dns().managed()
        || spec.network().dns().replicas().equals(OptionalInt.of(1));
  }

  private String add(
      String name, StepReason reason, String what, Set<String> after, Action action) {
    return draft.add(
        PlanAddons.ADDONS,
        new Step<>(
            PlanAddons.ADDONS + "/" + name, "", reason, what, Disruption.NONE, after, action));
  }

  /**
   * What the spreading of CoreDNS's pods waits for; empty where there is nothing to spread.
   *
   * @param network the step without which no node is ready, where it is still to come
   */
  private Optional<Set<String>> spreadsDnsAfter(
      Surroundings around, Optional<String> network, boolean replacesPods) {
    Optional<Set<String>> joins = around.joins().map(Set::of);
    if (facts.api().isEmpty()) {
      // kubeadm starts them all where it makes the cluster
      return facts.clusterExists() ? Optional.empty() : joins;
    }
    ClusterApi.Dns dns = facts.api().get().dns();
    if (network.isPresent() && dns.candidates().isEmpty() && spec.nodes().size() > 1) {
      // they all go to the first node that becomes ready
      Set<String> after = new HashSet<>(around.founded());
      after.add(network.get());
      around.joins().ifPresent(after::add);
      return Optional.of(after);
    }
    Set<String> leaving = new HashSet<>();
    facts.removals().forEach(removal -> leaving.add(spec.kubernetesName(removal.node()).value()));
    if (replacesPods
        && dns.candidates().stream().filter(node -> !leaving.contains(node)).count() > 1) {
      // new pods avoid the nodes of the old ones, and may all end up on another node
      return Optional.of(around.founded());
    }
    if (around.empties() && dns.candidates().size() == 2) {
      // while one of two nodes is emptied, all of them are on the other
      return Optional.of(around.founded());
    }
    return dns.onlyNode()
        .filter(node -> !leaving.contains(node)) // from there they are drained
        .flatMap(node -> dns.couldLeave(node, leaving) ? Optional.of(around.founded()) : joins);
  }
}
