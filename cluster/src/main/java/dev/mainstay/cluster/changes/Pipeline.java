package dev.mainstay.cluster.changes;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleUpdates;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.certificates.PlanRenewal;
import dev.mainstay.cluster.hosts.delivery.PlanMissingImages;
import dev.mainstay.cluster.nodes.repair.LostFiles;
import dev.mainstay.cluster.nodes.upgrade.UpgradePath;
import dev.mainstay.cluster.objects.AdminAccess;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The stages that lead from a cluster file to a plan: observe, validate, resolve artifacts, plan
 * and review. None changes a host.
 */
record Pipeline(
    Hosts hosts,
    ObserveCluster observer,
    ClusterSpec wanted,
    PlanChanges.BundleSource source,
    ApplyContext context) {
  /** Throws as {@link PlanChanges#plan} does. */
  Changes run() throws InterruptedException {
    ClusterFacts facts = observer.allHosts(wanted);
    Optional<Changes> first =
        context.options().backup().isEmpty() ? firstPlan(facts) : Optional.empty();
    if (first.isPresent()) {
      return first.get();
    }
    ObserveCluster.Result seen = observer.complete(wanted, facts, context);
    List<Problem> warnings =
        new ArrayList<>(
            new CheckHosts(hosts, observer.observe().clock()).beforePlan(seen.cluster()));

    Artifacts artifacts = Artifacts.resolve(seen.cluster(), source, context.options().scope());
    warnings.addAll(artifacts.warnings());
    PlanInput shared = seen.input(artifacts.all());

    // Other differences can be observed only after these repairs. They must not wait for disk
    // space.
    Plan<Action> repairs = repairs(shared, warnings);
    if (!repairs.isEmpty() && context.options().backup().isEmpty()) {
      Planner.validate(shared);
      return Changes.of(shared, repairs, warnings)
          .limitedTo("the repairs that all other steps need");
    }
    requireDiskSpace(shared);
    warnings.addAll(seen.warnings());
    warnings.addAll(BundleUpdates.warnings(shared.bundle(), wanted.delivery().upstream()));

    PlanInput input = artifacts.complete(observeFeatures(shared, artifacts, warnings));
    Plan<Action> plan = Planner.plan(input, Features.with(context.features()));
    warnings.addAll(Planner.warnings(input));
    warnings.addAll(new ReviewPlan(hosts, input, plan).warnings());
    return Changes.of(input, plan, warnings);
  }

  /** The steps without which nodes cannot start, or the API cannot be queried. */
  private Plan<Action> repairs(PlanInput input, List<Problem> warnings)
      throws InterruptedException {
    PlanRenewal.Renewal renewal = input.get(PlanRenewal.Renewal.class);
    warnings.addAll(renewal.problems());
    Phase<Action> files = LostFiles.plan(input.spec(), input.facts());
    List<Phase<Action>> phases = new ArrayList<>();
    if (!files.steps().isEmpty() && input.scope().includes(Scope.Work.REPAIRS)) {
      // The check of the certificates depends on these files.
      phases.add(files);
    } else if (input.facts().api().isEmpty() || renewal.replacesFiles()) {
      // A restart alone may wait for other masters, which only the full plan can repair.
      phases.addAll(renewal.repairs());
    }
    if (phases.isEmpty() && AdminAccess.isLost(hosts, input.spec(), input.facts())) {
      warnings.add(AdminAccess.problem(input.spec()).asWarning());
      phases.add(AdminAccess.repair());
    }
    phases.add(
        PlanMissingImages.plan(
            input.spec(),
            input.facts(),
            (version, host) -> source.forAll(version, List.of(host)),
            warnings));

    return new Plan<>(phases);
  }

  private void requireDiskSpace(PlanInput input) {
    int laterVersions =
        UpgradePath.after(input.spec().kubernetes(), wanted.kubernetes(), Bundle.versions()).size();
    CheckHosts.requireNoErrors(
        UpgradePath.lackingRoom(input.spec(), input.facts(), input.bundle(), laterVersions));
  }

  private PlanInput observeFeatures(PlanInput input, Artifacts artifacts, List<Problem> warnings)
      throws InterruptedException {
    Observation observation =
        new Observation(
            hosts,
            source.controlMachine().map(input::with).orElse(input),
            wanted.kubernetes(),
            Optional.of(artifacts.addons()).filter(_ -> input.scope().includes(Scope.Work.ADDONS)),
            Optional.of(artifacts.addons()));
    for (Feature feature : Features.ALL) {
      feature.observe(observation);
    }
    warnings.addAll(observation.warnings());
    return observation.input();
  }

  private Optional<Changes> firstPlan(ClusterFacts facts) throws InterruptedException {
    for (Feature feature : Features.ALL) {
      Optional<Feature.FirstPlan> first =
          feature.firstPlan(
              hosts,
              wanted,
              facts,
              observer.observe().clock(),
              version -> source.forAll(version, facts.hosts().values()));
      if (first.isPresent()) {
        return first.map(one ->
            new Changes(
                    wanted,
                    facts,
                    one.bundle(),
                    List.of(),
                    one.plan(),
                    one.warnings(),
                    Optional.empty(),
                    List.of())
                .limitedTo(one.part()));
      }
    }
    return Optional.empty();
  }
}
