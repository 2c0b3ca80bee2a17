package dev.mainstay.cluster.changes;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.gate.AnnouncedLosses;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.logbook.LogbookCache;
import dev.mainstay.cluster.logbook.OutdatedFile;
import dev.mainstay.cluster.network.wireguard.StartEncrypting;
import dev.mainstay.cluster.nodes.remove.KnownLogins;
import dev.mainstay.cluster.nodes.upgrade.UpgradePath;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.AddonWork;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Apply;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Makes the cluster match the cluster file, with the same rules for every front end.
 *
 * <pre>
 * 1. begin: takes the cluster lock, inspects the hosts and plans the changes. A node that is no
 *    longer in the file is removed only if the request names it or the user sees the plan.
 * 2. The front end shows the plan and asks for confirmation, if it can.
 * 3. carryOut: runs each step while the lock is held, then compares the certificates.
 * 4. close: releases the lock.
 * </pre>
 */
public final class ApplyChanges {

  private final Hosts hosts;
  private final ClusterHome home;
  private final String owner;
  private final Clock clock;

  /**
   * Prepares the use case.
   *
   * @param home where known host keys and logins are kept
   * @param owner who changes the cluster and since when, for whoever finds its lock taken
   */
  public ApplyChanges(Hosts hosts, ClusterHome home, String owner, Clock clock) {
    Features.requireModules();
    this.hosts = hosts;
    this.home = home;
    this.owner = owner;
    this.clock = clock;
  }

  /**
   * The consent of a program that runs single plans.
   *
   * @param removable the nodes and add-ons that may be removed even if the plan is not shown
   * @param planIsShown whether a person sees and confirms the plan before it runs
   */
  public record Request(Set<NodeName> removable, boolean planIsShown) {
    /** Applies the cluster file, and removes nothing. */
    public static final Request PLAIN = new Request(Set.of(), false);
  }

  /**
   * The outcome of a run.
   *
   * @param steps the result of each step, in plan order
   * @param certificates the comparison of certificates and keys before and after the run; empty if
   *     none existed before
   */
  public record Result(
      Map<Step<Action>, StepResult> steps, Optional<ProveCertificates.Proof> certificates) {
    /** Of a run that looked at no certificates. */
    public Result(Map<Step<Action>, StepResult> steps) {
      this(steps, Optional.empty());
    }

    /** Whether each step is done and no certificate changed that should not. */
    public boolean isDone() {
      return certificates.map(proof -> proof.violations().isEmpty()).orElse(true)
          && steps.values().stream().allMatch(StepResult::isDone);
    }
  }

  /** Plans without taking the lock, for a caller that only shows the plan. */
  public Changes plan(ClusterSpec spec, PlanChanges.BundleSource bundle, ApplyContext context)
      throws InterruptedException {
    OutdatedFile.refuseIfLost(hosts, spec, home);
    List<String> only = context.options().only();
    boolean includesAddons =
        only.isEmpty() || only.stream().anyMatch(phase -> Phase.isIn(phase, AddonWork.PHASES));
    Changes changes =
        new PlanChanges(hosts, clock, ClusterIds::generate, new KnownLogins(home.logins()).all())
            .plan(spec, bundle, includesAddons ? context : context.without(Scope.Work.ADDONS))
            .only(only)
            .withLosses(hosts, context);
    if (only.isEmpty() && !isFinal(spec, changes, context)) {
      // A blocked port would fail this plan, and so prevent the plans that follow it.
      changes =
          changes.with(changes.plan().without(step -> step.action() instanceof StartEncrypting));
    }
    if (changes.onlyWaits() && context.options().scope().includes(Scope.Work.REPAIRS)) {
      LastingProblems.refuseToWait(
          new ShowStatus(hosts, clock).look(spec, Duration.ofSeconds(10)).status(),
          clock.instant());
    }
    return changes;
  }

  /**
   * Takes the cluster's lock and plans; nothing is changed yet.
   *
   * @throws Failure.Usage if the request names a node to remove that the file has, or one to
   *     replace that it has not
   * @throws Failure.Locked if another run is changing the cluster
   * @throws Failure.Refused if nodes would be taken out that nobody named; else as {@link
   *     PlanChanges#plan}
   */
  public Run begin(ClusterSpec spec, PlanChanges.BundleSource bundle, Request request)
      throws InterruptedException {
    return begin(
        spec,
        bundle,
        ApplyContext.of(
            RunOptions.NONE.removing(request.removable()),
            request.planIsShown() ? Consent.Level.REVIEWED : Consent.Level.NONE));
  }

  /** The same for one plan of a larger run. */
  public Run begin(ClusterSpec spec, PlanChanges.BundleSource bundle, ApplyContext context)
      throws InterruptedException {
    RunOptions options = context.options();
    options.requireNodesIn(spec);
    for (NodeName name : options.removable()) {
      if (spec.node(name).isPresent()) {
        throw new Failure.Usage(
            ChangeError.REMOVED_NODE_IN_FILE,
            "--remove " + name + ": the node is still in the cluster file",
            "Delete the node from the cluster file first.");
      }
    }
    OutdatedFile.refuseIfLost(hosts, spec, home);
    ClusterLock lock = ClusterLock.take(spec, hosts, owner, clock);
    try {
      KnownLogins logins = new KnownLogins(home.logins());
      Changes changes = plan(spec, bundle, context);
      lock.requireMajority();
      if (isFinal(spec, changes, context)
          && (changes.leavesBrokenComponents()
              || (changes.plan().isEmpty() && changes.needsDiagnosis()))) {
        new FinalCheck(hosts, spec, clock).await(Wait.upTo(FinalCheck.WITHOUT_STEPS));
        // The problem has passed.
        changes = plan(spec, bundle, context);
      }
      new RequireConsent(changes, context).forAll();
      refuseEarlyReboot(spec, changes, options);
      if (options.only().isEmpty()) {
        // a way that is begun is to be gone to its end
        for (KubernetesVersion later :
            UpgradePath.after(changes.spec().kubernetes(), spec.kubernetes(), Bundle.versions())) {
          bundle.forAll(later, changes.facts().hosts().values());
        }
      }
      logins.remember(spec, options.replaced());
      boolean isFinal = isFinal(spec, changes, context);
      return new Run(changes, context, lock, logins, Optional.of(spec).filter(_ -> isFinal));
    } catch (RuntimeException | InterruptedException refused) {
      lock.close();
      throw refused;
    }
  }

  /** A run under a lock that the caller took before planning, and releases itself. */
  public Run under(ClusterLock lock, Changes changes, ApplyContext context) {
    return new Run(changes, context, lock, new KnownLogins(home.logins()), Optional.empty());
  }

  /** Whether the success of this plan would mean that the cluster matches {@code spec}. */
  private static boolean isFinal(ClusterSpec spec, Changes changes, ApplyContext context) {
    return context.isLast()
        && context.options().only().isEmpty()
        && context.options().backup().isEmpty()
        && changes.completes(spec)
        && changes.unreachable().isEmpty();
  }

  /** Reboots come last, and a part of a plan does not go on with the next version. */
  private static void refuseEarlyReboot(ClusterSpec spec, Changes changes, RunOptions options) {
    if (!options.only().isEmpty()
        && !options.equals(options.withoutMaintenance())
        && !changes.spec().kubernetes().equals(spec.kubernetes())) {
      throw new Failure.Refused(
          ChangeError.REBOOT_NEEDS_UPGRADE,
          "reboots and operating system updates run after the upgrade to %s, but `--only` skips that upgrade"
              .formatted(spec.kubernetes()),
          "Nothing was changed. Run the command without `--only`, or set the version in the cluster"
              + " file to the one that the cluster runs.");
    }
  }

  /** Mutable: a planned run. It holds the cluster lock until it is closed. */
  public final class Run implements AutoCloseable {
    private final Changes changes;
    private final ApplyContext context;
    private final ClusterLock lock;
    private final KnownLogins logins;
    private final StopSignal stop;

    /** The cluster file that the end of this run is judged by; empty if another plan follows. */
    private final Optional<ClusterSpec> goal;

    private Run(
        Changes changes,
        ApplyContext context,
        ClusterLock lock,
        KnownLogins logins,
        Optional<ClusterSpec> goal) {
      this.goal = goal;
      this.changes = changes;
      this.context = context;
      this.lock = lock;
      this.logins = logins;
      this.stop = new StopSignal(lock::lost);
    }

    public Changes changes() {
      return changes;
    }

    /** Stops this run after the steps that are running; it stops itself where the lock is lost. */
    public StopSignal stop() {
      return stop;
    }

    /** The request for the run that follows a {@linkplain Changes#isPartial partial} plan. */
    public Request remaining() {
      return new Request(context.options().removable(), context.level() == Consent.Level.REVIEWED);
    }

    /**
     * Carries out all of the plan that can be; what fails is in the result.
     *
     * @throws Failure.Locked if the lock was lost before anything was begun
     */
    public Result carryOut(List<RunListener<Action>> listeners) throws InterruptedException {
      lock.ensureHeld();
      new RequireConsent(changes, context).forLosses();
      StepContext steps =
          new StepContext(
              changes.spec(),
              changes.facts(),
              changes.bundle(),
              new RemoteScripts(hosts, stop),
              new Observe(hosts, clock),
              lock,
              ControlPlane.PATIENCE);
      steps.shared(AnnouncedLosses.class, () -> new AnnouncedLosses(changes.losses()));
      Map<Step<Action>, StepResult> results =
          new Apply<>(goal.map(spec -> withFinalCheck(steps, spec)).orElse(steps), listeners, stop)
              .run(changes.plan());
      if (!changes.isPreparatory()) {
        forgetRemoved(results);
      }
      if (!changes.isPreparatory()
          && context.options().only().isEmpty()
          && results.values().stream().allMatch(StepResult::isDone)) {
        logins.remember(changes.spec(), Set.of());
      }
      new LogbookCache(home).refresh(hosts, changes.spec());
      return new Result(results, new ProveCertificates(hosts).prove(changes));
    }

    /**
     * Makes the check a part of the last step of the verification, so that the journal records its
     * result.
     */
    private StepRunner<Action> withFinalCheck(StepContext steps, ClusterSpec spec) {
      List<Step<Action>> verification =
          changes.plan().phases().stream()
              .filter(phase -> phase.path().equals(VerifyCluster.ID))
              .flatMap(phase -> phase.steps().stream())
              .toList();
      return (step, progress) -> {
        if (!verification.contains(step)) {
          return steps.run(step, progress);
        }
        FinalCheck check = new FinalCheck(hosts, spec, clock);
        boolean hasChanged =
            step.action() instanceof Action.Verify
                ? steps.verification().await(progress, check::refuseToWait)
                : steps.run(step, progress);
        if (step.equals(verification.getLast())) {
          progress.at("checking DNS, the pod network and the controllers");
          check.await(steps.remote().waitUpTo(FinalCheck.AFTER_STEPS).reporting(progress::at));
        }
        return hasChanged;
      };
    }

    /** A machine that left as it should may come back as anything. */
    private void forgetRemoved(Map<Step<Action>, StepResult> results) {
      KnownHosts known = new KnownHosts(home.knownHosts());
      for (NodeName name : changes.removed()) {
        List<Map.Entry<Step<Action>, StepResult>> its =
            results.entrySet().stream()
                .filter(entry -> entry.getKey().node().equals(name.value()))
                .toList();
        // a part of a plan may take it out only some way
        boolean leaves =
            context.options().only().isEmpty()
                || its.stream().anyMatch(entry -> entry.getKey().action().endsNode());
        if (leaves && its.stream().allMatch(entry -> entry.getValue().isDone())) {
          if (changes.spec().spare(name).isEmpty()) {
            known.forget(name);
          }
          logins.forget(name);
        }
      }
    }

    @Override
    public void close() {
      lock.close();
    }
  }
}
