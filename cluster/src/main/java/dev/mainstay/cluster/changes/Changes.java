package dev.mainstay.cluster.changes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.diff.FileDiff;
import dev.mainstay.cluster.diff.FindFileDiffs;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.health.NodeStartup;
import dev.mainstay.cluster.nodes.reconfigure.NodeDrift;
import dev.mainstay.cluster.nodes.reconfigure.RestartMaster;
import dev.mainstay.cluster.objects.AdminAccess;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.pipeline.AddonWork;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A plan, together with the cluster file, the facts and the bundle that it was made from. */
public final class Changes {
  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Bundle bundle;

  /** The network manifests and the digests of the charts. */
  private final List<String> inputs;

  private final Plan<Action> plan;
  private final List<Problem> problems;

  /** What the plan is limited to, if it only prepares the nodes for another plan. */
  private final Optional<String> limit;

  private final List<Loss> losses;

  Changes(
      ClusterSpec spec,
      ClusterFacts facts,
      Bundle bundle,
      List<String> inputs,
      Plan<Action> plan,
      List<Problem> problems,
      Optional<String> limit,
      List<Loss> losses) {
    this.limit = limit;
    this.losses = List.copyOf(losses);
    this.spec = spec;
    this.facts = facts;
    this.bundle = bundle;
    this.inputs = List.copyOf(inputs);
    this.plan = plan;
    this.problems = List.copyOf(problems);
  }

  static Changes of(PlanInput input, Plan<Action> plan, List<Problem> warnings) {
    List<String> inputs = new ArrayList<>(input.get(ClusterDescription.class).networkManifests());
    inputs.addAll(AddonWork.of(input).contents());
    return new Changes(
        input.spec(),
        input.facts(),
        input.bundle(),
        inputs,
        plan,
        warnings,
        Optional.empty(),
        Stream.concat(
                Protections.dropped(input.cluster()).stream(), AdminAccess.losses(plan).stream())
            .toList());
  }

  /** The same with steps added or left out. */
  public Changes with(Plan<Action> other) {
    return new Changes(spec, facts, bundle, inputs, other, problems, limit, losses);
  }

  /** The same with the losses that the features declare for its steps. */
  public Changes withLosses(Hosts hosts, ApplyContext context) throws InterruptedException {
    Set<Loss> found = new LinkedHashSet<>();
    losses.stream().filter(loss -> loss.kind() == Loss.Kind.PROTECTION).forEach(found::add);
    for (Feature feature : Features.with(context.features())) {
      found.addAll(feature.losses(hosts, new ClusterState(spec, spec, facts), plan));
    }
    List<Problem> warnings = new ArrayList<>(problems);
    found.stream().map(Loss::warning).filter(one -> !problems.contains(one)).forEach(warnings::add);
    return new Changes(spec, facts, bundle, inputs, plan, warnings, limit, List.copyOf(found));
  }

  List<Loss> losses() {
    return losses;
  }

  /**
   * The sentence that names the data and the protections that the plan loses; empty if there is
   * none.
   */
  public Optional<String> danger() {
    return Loss.danger(losses);
  }

  /** Marks a plan that contains only {@code part}, and leaves the rest to another plan. */
  Changes limitedTo(String part) {
    return new Changes(spec, facts, bundle, inputs, plan, problems, Optional.of(part), losses);
  }

  /**
   * Whether the cluster may still differ from the file after this plan has succeeded: the plan was
   * made while no API server responded, it only repairs certificates or images, an adoption
   * continues, or kubelets need their certificates before the API servers can verify them. Plan
   * again then.
   */
  public boolean isPartial() {
    return whyPartial().isPresent();
  }

  /** Whether the nodes need no further plan to match {@code file}. */
  public boolean completes(ClusterSpec file) {
    return !isPartial() && spec.kubernetes().equals(file.kubernetes());
  }

  Set<NodeName> nodesWith(StepReason reason) {
    return plan.steps().stream()
        .filter(step -> step.reason() == reason && !step.node().isEmpty())
        .map(step -> new NodeName(step.node()))
        .collect(Collectors.toSet());
  }

  private Optional<String> whyPartial() {
    if (limit.isPresent()) {
      return limit.map("this plan contains only "::concat);
    }
    if (facts.isApiDown(spec)) {
      return Optional.of("no API server responds, so this plan may be incomplete");
    }
    if (EffectiveSpec.postponesKubeletVerification(spec)) {
      return Optional.of(
          "the API servers can verify the kubelets only after this plan has given the kubelets"
              + " their serving certificates");
    }
    return postponesAdoptedMasters()
        ? Optional.of(
            "the adopted masters restart only after all masters have joined and are healthy")
        : Optional.empty();
  }

  private boolean postponesAdoptedMasters() {
    return !plan.isEmpty()
        && facts.anyHost(NodeDrift::awaitsFirstRestart)
        && plan.steps().stream().noneMatch(step -> step.action() instanceof RestartMaster);
  }

  /** Whether the plan only prepares the nodes for another plan. It removes and replaces none. */
  boolean isPreparatory() {
    return limit.isPresent();
  }

  /**
   * Whether the plan has steps that need facts from the API, which could not be queried. While the
   * API is known to be down, that applies only to the start of an upgrade or a reboot. An
   * interrupted upgrade must be finished in any case.
   */
  boolean dependsOnUnknownApi() {
    if (facts.api().isPresent() || limit.isPresent() || facts.isInUpgrade()) {
      return false;
    }
    if (!facts.readyMasters(spec).isEmpty()) {
      return StepsWithoutApi.of(plan).steps().size() < plan.steps().size();
    }
    return facts.isApiDown(spec)
        && plan.steps().stream()
            .anyMatch(step ->
                step.reason() == StepReason.VERSION_DIFFERS
                    || step.reason() == StepReason.REBOOT_ASKED
                    || step.reason() == StepReason.OS_UPDATE_ASKED);
  }

  /** The part that needs no facts from the API. Throws {@link Failure.Failed} if there is none. */
  Changes withoutApi() {
    Plan<Action> safe = StepsWithoutApi.of(plan);
    if (safe.isEmpty()) {
      throw new Failure.Failed(
          QueryError.OBSERVATION_FAILED,
          "could not query the API and etcd on any master, and the pending changes depend on their"
              + " state",
          Message.of(
              "Run %s to find the cause, then run the same command again.", mainstay("status")));
    }
    return with(safe).limitedTo("the changes that are safe while the API cannot be queried");
  }

  public ClusterSpec spec() {
    return spec;
  }

  ClusterFacts facts() {
    return facts;
  }

  Bundle bundle() {
    return bundle;
  }

  /**
   * The content that the steps install, apart from the text of the cluster file: the digest of the
   * bundle, the network manifests, the charts and the API server's files.
   */
  public List<String> contents() {
    List<String> contents = new ArrayList<>(List.of(bundle.digest()));
    contents.addAll(inputs);
    contents.addAll(new TreeMap<>(spec.settings().apiServerFiles()).values());
    return contents;
  }

  /**
   * Identifies the stored configuration; empty if it is already {@code file} at this plan's
   * version. A step can revert another apply without a change in its description.
   */
  public String replacedDigest(ClusterSpec file) {
    String stored = facts.api().map(ClusterApi::description).orElse("");
    return ClusterDescription.hasFile(
            stored,
            EffectiveSpec.toStore(
                EffectiveSpec.withStoredAdministrators(file, facts).with(spec.kubernetes()),
                spec,
                facts.clusterId().orElse("")))
        ? ""
        : HostFile.sha256(stored);
  }

  public Plan<Action> plan() {
    return plan;
  }

  /** How the plan changes the files on {@code hosts}, which are read for the comparison. */
  public List<FileDiff> fileDiffs(Hosts hosts) throws InterruptedException {
    return new FindFileDiffs(hosts, spec, facts, bundle).find(plan);
  }

  /** Whether a master gets another address than kubeconfigs have that were made before. */
  public boolean movesMasters() {
    return facts
        .recorded()
        .map(recorded ->
            spec.masters().stream()
                .anyMatch(master ->
                    recorded
                        .node(master.name())
                        .filter(before -> !before.address().equals(master.address()))
                        .isPresent()))
        // where all masters moved none answers
        .orElseGet(() ->
            plan.steps().stream().anyMatch(step -> step.reason() == StepReason.ADDRESS_CHANGED));
  }

  /** Whether nodes have files that somebody changed by hand, as the warnings say. */
  public boolean leavesChangesByHand() {
    return facts.anyHost(host -> !host.changedByHand(spec).isEmpty());
  }

  /**
   * Whether the plan is empty, although its warnings say that a component of the cluster is broken.
   */
  public boolean leavesBrokenComponents() {
    return plan.isEmpty()
        && !NodeStartup.blocksPods(spec, facts)
        && (problems.stream().anyMatch(problem -> FinalCheck.concerns(spec, problem))
            || !FinalCheck.failedControllers(spec, problems).isEmpty());
  }

  /**
   * Whether a controller is down, or a certificate cannot be reissued. Only the status can judge
   * these.
   */
  boolean needsDiagnosis() {
    return facts.anyHost(host -> !host.runtime().staticPods().stopped().isEmpty())
        || problems.stream().anyMatch(problem -> problem.code() == CertificateError.CA_KEY_MISSING);
  }

  /** Whether nothing is to be done but to wait until a cluster is well that was not. */
  boolean onlyWaits() {
    return !plan.isEmpty()
        && plan.steps().stream().allMatch(step -> step.reason() == StepReason.CLUSTER_NOT_WELL);
  }

  /**
   * The same, but of the plan only what stands in some phases. The look at the whole belongs to no
   * part.
   *
   * @param phases their paths or the first parts of them: {@code hosts}, {@code masters/join};
   *     none: all of it
   * @throws Failure.Refused if a step of theirs waits for one of another phase
   */
  public Changes only(List<String> phases) {
    if (phases.isEmpty()) {
      return this;
    }
    Set<Step<Action>> part = new LinkedHashSet<>();
    for (Phase<Action> phase : plan.phases()) {
      if (!phase.path().equals(VerifyCluster.ID) && phases.stream().anyMatch(phase::isIn)) {
        part.addAll(phase.steps());
      }
    }
    Set<String> ids = part.stream().map(Step::id).collect(Collectors.toSet());
    for (Step<Action> step : part) {
      step.after().stream()
          .filter(first -> !ids.contains(first))
          .sorted()
          .findFirst()
          .ifPresent(first -> {
            throw new Failure.Refused(
                ChangeError.REQUIRED_PHASE_SKIPPED,
                "--only %s: step %s depends on %s, which would be skipped"
                    .formatted(String.join(", ", phases), step.id(), first),
                Message.of(
                    "Nothing was changed. Add `--only %s` to include the skipped step, or omit"
                        + " `--only`. Run %s to see all phases.",
                    plan.phases().stream()
                        .filter(its -> its.steps().stream().anyMatch(one -> one.id().equals(first)))
                        .map(Phase::path)
                        .findFirst()
                        .orElse("PHASE"),
                    mainstay("plan")));
          });
    }
    return new Changes(spec, facts, bundle, inputs, plan.only(part), problems, limit, losses);
  }

  /** What is worth knowing and stops nothing. */
  public List<Problem> warnings() {
    if (!isPartial()) {
      return problems;
    }
    Problem partial =
        Problem.warning(
            ChangeError.PLAN_INCOMPLETE,
            spec.name().value(),
            whyPartial().orElseThrow(),
            Message.of("After these steps, %s plans the remaining changes.", mainstay("apply")));
    return Stream.concat(problems.stream(), Stream.of(partial)).toList();
  }

  /** The nodes that the cluster has and the file has not, which the plan takes out, sorted. */
  public List<NodeName> removed() {
    return facts.removals().stream()
        .filter(removal -> removal.cause() == NodeRemoval.Cause.REMOVED)
        .map(removal -> removal.node().name())
        .sorted()
        .toList();
  }

  /** The add-ons that the plan removes. */
  public List<String> removedAddons() {
    return plan.steps().stream().flatMap(step -> step.action().removesAddon().stream()).toList();
  }

  /** The hosts that could not be looked at and that the plan therefore leaves out, and why. */
  public Map<NodeName, Failure> unreachable() {
    return facts.unreachable();
  }
}
