package dev.mainstay.cluster.network.dns;

import static dev.mainstay.cluster.pipeline.Milestone.API_CONFIGURED;
import static dev.mainstay.cluster.pipeline.Milestone.NETWORK_APPLIED;
import static dev.mainstay.cluster.pipeline.Milestone.SECOND_NODE_JOINED;

import dev.mainstay.cluster.health.MissingNetwork;
import dev.mainstay.cluster.health.NodeStartup;
import dev.mainstay.cluster.nodes.lifecycle.NodeLifecycle;
import dev.mainstay.cluster.nodes.upgrade.PlanUpgrade;
import dev.mainstay.cluster.objects.PlanObjects;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.ApiScript;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.model.ClusterSpec;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the changes to CoreDNS: its forwarding, the {@code dns} key and the placement of its pods.
 */
final class PlanDns {
  /** The phase that follows the installation of the add-ons. */
  static final String AFTER_ADDONS = "cluster/dns";

  private static final String SPREAD =
      "move one CoreDNS pod to another node so that DNS survives a node failure";
  // short, because the add-ons may not include a pod network after all
  private static final Duration NETWORK_START = Duration.ofMinutes(1);
  // Matches kubeadm's Corefile after without-forwarding.sh has removed "forward" and "loop".
  private static final Pattern FORWARDING_WAS_STOPPED =
      Pattern.compile("\\n *prometheus :9153\\n *cache 30( \\{[^}]*})?\\n *reload\\n");

  private static final Pattern TEMPORARY_OR_TOLERATED =
      Pattern.compile("/(dead|unreachable|not-ready|control-plane):");

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Planning plan;

  PlanDns(Planning plan) {
    this.plan = plan;
    this.spec = plan.spec();
    this.facts = plan.facts();
  }

  /**
   * Enables or disables forwarding to the hosts' nameservers, depending on whether they have any.
   */
  void forwardToHosts() {
    if (!spec.network().dns().managed()) {
      return;
    }
    // A lost Corefile is restored as kubeadm has it for a new cluster.
    Optional<String> corefile =
        facts.api().map(api -> api.dns().corefile()).filter(text -> !text.isBlank());
    boolean could = facts.anyHost(host -> host.givesNameservers(spec));
    if (could && corefile.map(FORWARDING_WAS_STOPPED.asPredicate()::test).orElse(false)) {
      plan.addApiStep(
          "dns",
          StepReason.SETTINGS_DIFFER,
          "enable forwarding of external names in CoreDNS, because a host now has a nameserver",
          plan.afterNodeUpdates(),
          new ApiScript("configuring CoreDNS", "network/dns/with-forwarding", List.of()));
    }
    boolean forwards =
        corefile.map(text -> text.contains("forward . /etc/resolv.conf")).orElse(true);
    if (!could && forwards) {
      plan.addApiStep(
          "dns",
          StepReason.NO_NAMESERVER,
          spec.network().dns().forward().isEmpty()
              ? "disable forwarding of external names in CoreDNS, because no host has a"
                  + " nameserver"
              : "disable forwarding to the hosts' nameservers in CoreDNS, because no host has"
                  + " one",
          plan.afterNodeUpdates(),
          new ApiScript("configuring CoreDNS", "network/dns/without-forwarding", List.of()));
    }
  }

  /** Applies the {@code dns} key. */
  void configure() {
    plan.reach(API_CONFIGURED, settings());
  }

  /** Spreads the pods if they are, or will be, on one node. */
  void spread() {
    Set<String> settings =
        Stream.of(Planning.API_PHASE + "/dns-settings")
            .filter(plan.draft()::has)
            .collect(Collectors.toSet());
    if (!NodeStartup.blocksPods(spec, facts) && !staysInPlace()) {
      spreadsDnsAfter(!settings.isEmpty() || plan.draft().has(PlanObjects.stepId(DnsObjects.NAME)))
          .ifPresent(after -> {
            after.addAll(settings);
            plan.reach(
                API_CONFIGURED,
                Set.of(
                    plan.addApiStep(
                        "dns-spread",
                        StepReason.DNS_ON_ONE_NODE,
                        SPREAD,
                        after,
                        new SpreadDns(VerifyCluster.LIMIT))));
          });
    }
  }

  private Set<String> settings() {
    DnsChange change = DnsChange.of(spec.network().dns(), facts.api());
    if (!spec.network().dns().managed() || change.isEmpty()) {
      return Set.of();
    }
    Set<String> after = plan.afterNodeUpdates();
    after.addAll(plan.after(NETWORK_APPLIED));
    // That step also edits the Corefile.
    Optional.of(Planning.API_PHASE + "/dns").filter(plan.draft()::has).ifPresent(after::add);
    boolean staysUnready =
        NodeStartup.blocksPods(spec, facts)
            || facts
                .api()
                .map(api -> MissingNetwork.awaitsServiceProxy(spec, api))
                .orElse(MissingNetwork.leavesServicesToUser(spec));
    return Set.of(
        plan.addApiStep(
            "dns-settings",
            StepReason.SETTINGS_DIFFER,
            change.describe(),
            after,
            new ConfigureDns(change, !staysUnready)));
  }

  /** Spreads the pods after all earlier steps, if those may install what the pods wait for. */
  void spreadAfterAddons() {
    Set<String> all = plan.draft().ids();
    if (NodeStartup.blocksPods(spec, facts)
        && NodeStartup.mayFinishWithAddons(spec, facts)
        && spec.nodes().size() > 1
        && !staysInPlace()
        && !all.isEmpty()) {
      plan.draft()
          .add(
              AFTER_ADDONS,
              Steps.onCluster(
                  AFTER_ADDONS + "/spread",
                  StepReason.DNS_ON_ONE_NODE,
                  SPREAD,
                  all,
                  new SpreadDns(NETWORK_START)));
    }
  }

  /** While one of two nodes is drained, all pods move to the other. */
  void spreadAfterOsUpdates() {
    String phase = PlanUpgrade.OS_UPDATES;
    if (!staysInPlace()
        && plan.draft().steps(phase).stream().anyMatch(step -> step.action().drains().isPresent())
        && facts.apiMatches(api -> api.dns().candidates().size() == 2)) {
      plan.addLast(
          phase,
          Steps.onCluster(
              AFTER_ADDONS + "/spread-after-updates",
              StepReason.DNS_ON_ONE_NODE,
              SPREAD,
              Set.of(),
              new SpreadDns(NETWORK_START)));
    }
  }

  private boolean staysInPlace() {
    return !spec.network().dns().managed()
        || spec.network().dns().replicas().equals(OptionalInt.of(1));
  }

  /** What the spreading of CoreDNS's pods waits for; empty where there is nothing to spread. */
  private Optional<Set<String>> spreadsDnsAfter(boolean replacesPods) {
    Optional<Set<String>> joins =
        Optional.of(plan.after(SECOND_NODE_JOINED)).filter(ids -> !ids.isEmpty());
    if (facts.api().isEmpty()) {
      // kubeadm starts them all where it makes the cluster
      return facts.clusterExists() ? Optional.empty() : joins;
    }
    ClusterApi.Dns dns = facts.api().get().dns();
    if (!plan.after(NETWORK_APPLIED).isEmpty()
        && dns.candidates().isEmpty()
        && spec.nodes().size() > 1) {
      // they all go to the first node that becomes ready
      Set<String> after = plan.afterNodeUpdates();
      after.addAll(plan.after(NETWORK_APPLIED, SECOND_NODE_JOINED));
      return Optional.of(after);
    }
    if (dns.nodes().isEmpty()
        && dns.candidates().size() < 2
        && facts.apiMatches(
            api -> api.workload(DnsObjects.NAME).filter(one -> one.wanted() > 1).isPresent())) {
      // A rebuilt cluster is about to start them all on its first master.
      return joins;
    }
    Set<String> leaving = new HashSet<>();
    facts.removals().forEach(removal -> leaving.add(spec.kubernetesName(removal.node()).value()));
    if (replacesPods
        && dns.candidates().stream().filter(node -> !leaving.contains(node)).count() > 1) {
      // new pods avoid the nodes of the old ones, and may all end up on another node
      return Optional.of(plan.afterNodeUpdates());
    }
    if (NodeLifecycle.of(plan).drainsRemainingNodes() && dns.candidates().size() == 2) {
      // while one of two nodes is drained, all of them are on the other
      return Optional.of(plan.afterNodeUpdates());
    }
    return dns.onlyNode()
        .filter(node -> !leaving.contains(node)) // from there they are drained
        .flatMap(node ->
            dns.couldLeave(node, leaving) || aDeadNodeReturns()
                ? Optional.of(plan.afterNodeUpdates())
                : joins);
  }

  /** A node with a new address can look dead, and lose its pod, until this plan has run. */
  private boolean aDeadNodeReturns() {
    return facts.api().stream()
        .flatMap(api -> api.nodes().stream())
        .filter(ClusterApi.KubeNode::isDeclaredDead)
        .filter(node ->
            node.marks().taints().orElse(List.of()).stream()
                .allMatch(TEMPORARY_OR_TOLERATED.asPredicate()))
        .anyMatch(node ->
            spec.nodeNameOf(node.name())
                .flatMap(spec::node)
                .filter(facts::isProvisioned)
                .isPresent());
  }
}
