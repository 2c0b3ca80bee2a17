package dev.mainstay.cluster.changes;

import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.facts.HostError;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.MissingNetwork;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.network.pods.PodNetworkFeature;
import dev.mainstay.cluster.nodes.join.PlanJoins;
import dev.mainstay.cluster.nodes.reconfigure.RestartMaster;
import dev.mainstay.cluster.nodes.settings.FindLostEdits;
import dev.mainstay.cluster.nodes.upgrade.PlanUpgrade;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks a plan against the running cluster before anything stops. Changes nothing.
 *
 * <pre>
 * 1. refuse if a second manifest would override a static pod that the plan replaces
 * 2. refuse upgrades and reboots while no node can become Ready
 * 3. refuse if admission control rejects pods that the plan replaces
 * 4. collect the warnings of the features
 * 5. warn of hand edits of the add-ons that will be lost
 * </pre>
 */
final class ReviewPlan {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final String CONTROL_PLANE = "control-plane";
  private static final String ADMISSION_ADVICE =
      "Repair the webhook or policy, or exempt the kube-system and kube-flannel namespaces from it."
          + " To list the webhooks and policies, run `kubectl get"
          + " validatingwebhookconfigurations,mutatingwebhookconfigurations,validatingadmissionpolicybindings`.";

  private final Hosts hosts;
  private final PlanInput input;
  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Plan<Action> plan;

  ReviewPlan(Hosts hosts, PlanInput input, Plan<Action> plan) {
    this.hosts = hosts;
    this.input = input;
    this.spec = input.spec();
    this.facts = input.facts();
    this.plan = plan;
  }

  /**
   * What the user should know before the plan runs.
   *
   * @throws Failure.Refused if the plan cannot have its effect, or would leave the cluster without
   *     pods that it needs
   */
  List<Problem> warnings() throws InterruptedException {
    refuseDuplicateManifests();
    refuseWithoutNetwork();
    List<Problem> warnings = new ArrayList<>(checkAdmission());
    for (Feature feature : Features.ALL) {
      warnings.addAll(feature.review(hosts, input, plan));
    }
    warnings.addAll(
        new FindLostEdits(hosts)
            .find(spec, facts, KubeadmConfig.HostTraits.of(facts), overwrittenAddons()));
    return warnings;
  }

  private void refuseWithoutNetwork() {
    if (MissingNetwork.isAbsent(spec, facts)
        && (has(PlanUpgrade.MASTERS)
            || has("workers/upgrade")
            || has("nodes/reboot")
            || has(PlanUpgrade.OS_UPDATES))) {
      throw new Failure.Refused(
          ObservationError.POD_NETWORK_MISSING,
          "an upgrade or a reboot requires Ready nodes, but no pod network is installed",
          "Nothing was changed. Install a pod network, then run the same command again.");
    }
  }

  private boolean has(String phase) {
    return plan.phases().stream().anyMatch(one -> one.path().equals(phase));
  }

  private Set<String> overwrittenAddons() {
    Set<String> addons =
        new TreeSet<>(has(PlanUpgrade.MASTERS) ? ClusterHealth.kubeadmAddons(spec) : List.of());
    plan.steps().forEach(step -> addons.addAll(FindLostEdits.overwrittenBy(step.action())));
    addons.removeIf(addon -> !facts.apiMatches(api -> api.hasWorkload(addon)));
    return addons;
  }

  private void refuseDuplicateManifests() {
    Set<String> ids = plan.steps().stream().map(Step::id).collect(Collectors.toSet());
    List<String> problems = new ArrayList<>();
    for (NodeSpec master : spec.masters()) {
      Set<String> replaced = new HashSet<>();
      if (ids.contains(PlanDraft.id(PlanUpgrade.MASTERS, master))) {
        facts
            .host(master.name())
            .ifPresent(host -> replaced.addAll(host.bindings().manifests().keySet()));
      }
      for (Step<Action> step : plan.steps()) {
        if (step.action() instanceof RestartMaster amend && amend.node().equals(master)) {
          replaced.addAll(amend.containers());
        }
      }
      facts.host(master.name()).stream()
          .flatMap(host -> host.runtime().staticPods().duplicates().stream())
          .filter(duplicate -> replaced.contains(duplicate.pod()))
          .forEach(duplicate ->
              problems.add(master.name() + ": " + duplicate.problem(master.name()).what()));
    }
    if (!problems.isEmpty()) {
      throw new Failure.Refused(
          HostError.DUPLICATE_STATIC_POD,
          String.join("\n", problems),
          "Nothing was changed. Move each extra file out of /etc/kubernetes/manifests, then run the"
              + " same command again.");
    }
  }

  private List<Problem> checkAdmission() {
    // Their controllers delete the old pod first, so a rejection would leave nodes without one.
    Set<String> replaced = overwrittenAddons();
    if (has(PlanUpgrade.MASTERS)) {
      replaced.add(CONTROL_PLANE);
    }
    if (spec.network().plugin() == NetworkSpec.Plugin.FLANNEL
        && plan.steps().stream().anyMatch(step -> step.id().equals(PodNetworkFeature.STEP))) {
      replaced.add("flannel");
    }
    Set<String> subjects = new TreeSet<>(replaced);
    if (has(PlanJoins.MASTERS) || has(PlanJoins.WORKERS)) {
      subjects.addAll(List.of("kube-proxy", "flannel"));
    }
    if (plan.steps().stream().anyMatch(step -> step.action().drains().isPresent())) {
      subjects.add("coredns");
    }
    List<NodeSpec> masters = facts.readyMasters(spec);
    if (subjects.isEmpty() || masters.isEmpty()) {
      return List.of();
    }
    List<String> arguments =
        new ArrayList<>(List.of(spec.kubernetesName(masters.getFirst()).value()));
    arguments.addAll(subjects);
    Map<String, String> rejections = new TreeMap<>();
    // The webhook may be down only because an upgrade was interrupted, which has to be finished.
    boolean resumes = facts.isInUpgrade();
    String subject = "whether admission control accepts the new pods";
    String output;
    try {
      // The script acts as the kubelet of this master, so no other master can run it.
      output =
          new Queries(hosts)
              .require(masters.subList(0, 1), subject, "changes/admission", arguments, DEADLINE);
    } catch (Failure unknown) {
      if (!resumes && !replaced.isEmpty() && facts.api().isPresent()) {
        throw unknown;
      }
      return List.of(Queries.unchecked("cluster", subject));
    }
    output
        .lines()
        .map(line -> line.split(" ", 2))
        .filter(words -> words.length == 2)
        .forEach(words -> rejections.putIfAbsent(words[0], words[1]));
    if (!resumes && rejections.keySet().stream().anyMatch(replaced::contains)) {
      throw new Failure.Refused(
          ChangeError.ADMISSION_REJECTS_PODS,
          rejections.entrySet().stream()
              .map(rejection -> "  " + rejection.getKey() + ": " + rejection.getValue())
              .collect(
                  Collectors.joining(
                      "\n",
                      "admission control rejected a dry run of the pods that this plan replaces:\n",
                      "")),
          "Nothing was changed. " + ADMISSION_ADVICE);
    }
    return rejections.entrySet().stream()
        .map(rejection ->
            Problem.warning(
                ChangeError.ADMISSION_REJECTS_PODS,
                rejection.getKey(),
                "admission control would reject the new pods: " + rejection.getValue(),
                ADMISSION_ADVICE))
        .toList();
  }
}
