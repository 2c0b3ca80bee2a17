package dev.mainstay.cluster.changes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.addons.helm.PlanCharts;
import dev.mainstay.cluster.autopilot.AutopilotFeature;
import dev.mainstay.cluster.autopilot.logbook.LogbookCache;
import dev.mainstay.cluster.autopilot.logbook.OutdatedFile;
import dev.mainstay.cluster.hosts.ClusterIds;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.network.wireguard.StartEncrypting;
import dev.mainstay.cluster.nodes.gate.AnnouncedLosses;
import dev.mainstay.cluster.nodes.gate.Consent;
import dev.mainstay.cluster.nodes.gate.LossGate;
import dev.mainstay.cluster.nodes.gate.Removal;
import dev.mainstay.cluster.nodes.gate.RemovalGate;
import dev.mainstay.cluster.nodes.remove.KnownLogins;
import dev.mainstay.cluster.nodes.upgrade.UpgradePath;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.servers.ServersFeature;
import dev.mainstay.cluster.servers.removal.ServerRemovalFeature;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.cluster.volumes.VolumeHandling;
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
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    this.hosts = hosts;
    this.home = home;
    this.owner = owner;
    this.clock = clock;
  }

  /**
   * The options of a run that are not part of the cluster file.
   *
   * @param removable the names of the nodes and add-ons that may be removed even if the plan is not
   *     shown
   * @param planIsShown whether a person sees and confirms the plan before it runs
   * @param only the phases to run, as in {@link Changes#only}; empty for all phases
   */
  public record Request(
      PlanChanges.Wishes wishes, Set<NodeName> removable, boolean planIsShown, List<String> only) {
    /** What the file says and nothing else; no node is taken out. */
    public static final Request PLAIN =
        new Request(PlanChanges.Wishes.NONE, Set.of(), false, List.of());

    public Request {
      removable = Set.copyOf(removable);
      only = List.copyOf(only);
    }

    /** The arguments of the command that makes this request. */
    public String arguments() {
      Duration timeout = wishes.drainTimeout();
      return "apply"
          + options("--replace", wishes.replaced())
          + options("--reboot", wishes.rebooted())
          + (wishes.rebootsRequired() ? " --reboot-required" : "")
          + (wishes.updatesEveryOs() ? " --update-os" : options("--update-os", wishes.osUpdated()))
          + options("--remove", removable)
          + wishes.volumes().option()
          + LossGate.options(wishes.acceptedLosses())
          + only.stream().map(phase -> " --only " + phase).collect(Collectors.joining())
          + (timeout.equals(PlanChanges.Wishes.NONE.drainTimeout())
              ? ""
              : " --drain-timeout " + GoDuration.text(timeout));
    }

    private static String options(String option, Set<NodeName> names) {
      return names.stream()
          .sorted()
          .map(name -> " " + option + " " + name)
          .collect(Collectors.joining());
    }

    private Consent consent() {
      return new Consent(
          planIsShown ? Consent.Level.REVIEWED : Consent.Level.NONE,
          Stream.concat(removable.stream(), wishes.replaced().stream()).collect(Collectors.toSet()),
          wishes.acceptedLosses(),
          wishes.volumes() == VolumeHandling.ABANDON);
    }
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
  public Changes plan(ClusterSpec spec, PlanChanges.BundleSource bundle, Request request)
      throws InterruptedException {
    OutdatedFile.refuseIfLost(hosts, spec, home);
    boolean includesAddons =
        request.only().isEmpty()
            || request.only().stream()
                .anyMatch(phase ->
                    Phase.isIn(PlanCharts.INSTALL, phase) || Phase.isIn(PlanCharts.REMOVE, phase));
    Changes changes =
        new PlanChanges(hosts, clock, ClusterIds::generate, new KnownLogins(home.logins()).all())
            .plan(
                spec,
                bundle,
                includesAddons ? request.wishes() : request.wishes().inspectingAddons(false))
            .only(request.only())
            .withLosses(hosts);
    if (request.only().isEmpty() && !isFinal(spec, changes, request)) {
      // A blocked port would fail this plan, and so prevent the plans that follow it.
      changes =
          changes.with(changes.plan().without(step -> step.action() instanceof StartEncrypting));
    }
    if (changes.onlyWaits() && spec.get(AutopilotFeature.OWN_CHANGES).isEmpty()) {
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
    request.wishes().ensureKnown(spec);
    for (NodeName name : request.removable()) {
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
      Changes changes = plan(spec, bundle, request);
      lock.requireMajority();
      if (isFinal(spec, changes, request)
          && (changes.leavesBrokenComponents()
              || (changes.plan().isEmpty() && changes.needsDiagnosis()))) {
        new FinalCheck(hosts, spec, clock).await(Wait.upTo(FinalCheck.WITHOUT_STEPS));
        // The problem has passed.
        changes = plan(spec, bundle, request);
      }
      refuseUnconfirmed(changes, request);
      refuseEarlyReboot(spec, changes, request);
      if (request.only().isEmpty()) {
        // a way that is begun is to be gone to its end
        for (KubernetesVersion later :
            UpgradePath.after(changes.spec().kubernetes(), spec.kubernetes(), Bundle.versions())) {
          bundle.forAll(later, changes.facts().hosts().values());
        }
      }
      logins.remember(spec, request.wishes().replaced());
      boolean isFinal = isFinal(spec, changes, request);
      return new Run(changes, request, lock, logins, Optional.of(spec).filter(_ -> isFinal));
    } catch (RuntimeException | InterruptedException refused) {
      lock.close();
      throw refused;
    }
  }

  /** A run under a lock that the caller took before planning, and releases itself. */
  public Run under(ClusterLock lock, Changes changes, Request request) {
    return new Run(changes, request, lock, new KnownLogins(home.logins()), Optional.empty());
  }

  /**
   * Whether the success of this plan would mean that the cluster matches {@code spec}. Autopilot
   * judges its own runs.
   */
  private static boolean isFinal(ClusterSpec spec, Changes changes, Request request) {
    return request.only().isEmpty()
        && request.wishes().backup().isEmpty()
        && !changes.isPartial()
        && changes.unreachable().isEmpty()
        && changes.spec().kubernetes().equals(spec.kubernetes())
        && !spec.get(ServersFeature.FINDINGS).isPending()
        && spec.get(AutopilotFeature.OWN_CHANGES).isEmpty();
  }

  /** Reboots come last, and a part of a plan does not go on with the next version. */
  private static void refuseEarlyReboot(ClusterSpec spec, Changes changes, Request request) {
    if (!request.only().isEmpty()
        && (!request.wishes().rebooted().isEmpty()
            || request.wishes().rebootsRequired()
            || request.wishes().updatesAnyOs())
        && !changes.spec().kubernetes().equals(spec.kubernetes())) {
      throw new Failure.Refused(
          ChangeError.REBOOT_NEEDS_UPGRADE,
          "reboots and operating system updates run after the upgrade to %s, but `--only` skips that upgrade"
              .formatted(spec.kubernetes()),
          "Nothing was changed. Run the command without `--only`, or set the version in the cluster"
              + " file to the one that the cluster runs.");
    }
  }

  /** Throws {@link Failure.Refused} if the plan removes something that nobody has confirmed. */
  public static void refuseUnconfirmed(Changes changes, Request request) {
    refuseUnnamed(changes, request);
    refuseUnnamedRoleChanges(changes, request);
    refuseLosses(changes, request);
  }

  /** Throws {@link Failure.Refused} if the plan loses data, and nobody has accepted that. */
  public static void refuseLosses(Changes changes, Request request) {
    String command =
        changes
            .spec()
            .get(ServerRemovalFeature.PERMIT)
            .map(ServerRemovalFeature.Permit::command)
            .orElseGet(request::arguments);
    new LossGate(request.consent())
        .refusal(changes.losses(), command)
        .ifPresent(refusal -> {
          throw refusal;
        });
  }

  /** Nobody loses a node or an add-on because a line was lost from a file. */
  private static void refuseUnnamed(Changes changes, Request request) {
    // These have passed the gate with all its rules.
    Set<NodeName> permitted = ServerRemovalFeature.permitted(changes.spec());
    List<NodeName> nodes =
        changes.removed().stream().filter(name -> !permitted.contains(name)).toList();
    List<String> removed =
        Stream.concat(nodes.stream().map(NodeName::value), changes.removedAddons().stream())
            .distinct()
            .toList();
    Set<String> named =
        request.removable().stream().map(NodeName::value).collect(Collectors.toSet());
    List<String> unnamed =
        Stream.concat(
                unconfirmed(nodes, request.removable(), request).map(NodeName::value),
                changes.removedAddons().stream()
                    .filter(name -> !named.contains(name) && !request.planIsShown()))
            .distinct()
            .toList();
    if (!unnamed.isEmpty()) {
      String kinds =
          changes.removedAddons().isEmpty()
              ? "nodes"
              : nodes.isEmpty() ? "add-ons" : "nodes and add-ons";
      throw new Failure.Refused(
          ChangeError.REMOVAL_NOT_CONFIRMED,
          String.join(", ", unnamed) + ": in the cluster but not in the cluster file",
          Message.of(
              "Nothing was changed. With `--yes` or without a terminal, Mainstay removes only the"
                  + " %s that you name. To remove these %s, run %s. To keep them, add them"
                  + " back to the cluster file.",
              kinds,
              kinds,
              mainstay(
                  removed.stream()
                      .map(name -> "--remove " + name)
                      .collect(
                          Collectors.joining(
                              " ",
                              "apply ",
                              request.wishes().volumes().option()
                                  + LossGate.options(request.wishes().acceptedLosses())
                                  + " --yes")))));
    }
  }

  private static Stream<NodeName> unconfirmed(
      List<NodeName> nodes, Set<NodeName> named, Request request) {
    Consent.Level level = request.planIsShown() ? Consent.Level.REVIEWED : Consent.Level.NONE;
    RemovalGate gate = new RemovalGate(new Consent(level, named), false, false);
    return nodes.stream()
        .filter(node -> !gate.allows(new Removal(node, Removal.Cause.UNLISTED, true, List.of())));
  }

  static void refuseUnnamedRoleChanges(Changes changes, Request request) {
    List<NodeName> names =
        changes.spec().nodes().stream()
            .filter(changes.facts()::changesRole)
            .map(NodeSpec::name)
            .toList();
    if (unconfirmed(names, request.wishes().replaced(), request).findAny().isPresent()) {
      throw new Failure.Refused(
          ChangeError.REMOVAL_NOT_CONFIRMED,
          "a change of the role drains the node and resets its host: "
              + names.stream().map(NodeName::value).collect(Collectors.joining(", ")),
          Message.of(
              "Nothing was changed. With `--yes` or without a terminal, Mainstay changes only the"
                  + " roles of the nodes that you name. To confirm, run %s.",
              mainstay(
                  names.stream()
                      .map(name -> "--replace " + name)
                      .collect(
                          Collectors.joining(
                              " ",
                              "apply ",
                              request.wishes().volumes().option()
                                  + LossGate.options(request.wishes().acceptedLosses())
                                  + " --yes")))));
    }
  }

  /** Mutable: a planned run. It holds the cluster lock until it is closed. */
  public final class Run implements AutoCloseable {
    private final Changes changes;
    private final Request request;
    private final ClusterLock lock;
    private final KnownLogins logins;
    private final StopSignal stop;

    /** The cluster file that the end of this run is judged by; empty if another plan follows. */
    private final Optional<ClusterSpec> goal;

    private Run(
        Changes changes,
        Request request,
        ClusterLock lock,
        KnownLogins logins,
        Optional<ClusterSpec> goal) {
      this.goal = goal;
      this.changes = changes;
      this.request = request;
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

    /**
     * The part of the request that this run's plan does not fulfil: what to begin the next run with
     * after a plan that {@linkplain Changes#isPartial is partial}.
     */
    public Request remaining() {
      PlanChanges.Wishes wishes = request.wishes();
      Set<NodeName> replaced = new HashSet<>(wishes.replaced());
      Set<NodeName> rebooted = new HashSet<>(wishes.rebooted());
      Set<NodeName> removable = new HashSet<>(request.removable());
      for (Step<Action> step : changes.plan().steps()) {
        if (step.reason() == StepReason.REBOOT_ASKED) {
          rebooted.removeIf(name -> name.value().equals(step.node()));
        } else if (step.reason() == StepReason.OS_UPDATE_ASKED) {
          wishes = wishes.updatingOs(Set.of()).updatingEveryOs(false);
        } else if (step.reason() == StepReason.NODE_UNWANTED) {
          removable.removeIf(name -> name.value().equals(step.node()));
        }
      }
      removable.removeIf(name -> changes.removedAddons().contains(name.value()));
      if (!changes.isPreparatory()) {
        replaced.clear();
      }
      return new Request(
          wishes.remaining(replaced, rebooted), removable, request.planIsShown(), request.only());
    }

    /** Nodes that the request would remove, and that are neither in the file nor in the cluster. */
    public List<NodeName> unknown() {
      return request.removable().stream()
          .filter(name -> !ServerRemovalFeature.permitted(changes.spec()).contains(name))
          .filter(name ->
              !changes.removed().contains(name) && !changes.removedAddons().contains(name.value()))
          .sorted()
          .toList();
    }

    /**
     * Carries out all of the plan that can be; what fails is in the result.
     *
     * @throws Failure.Locked if the lock was lost before anything was begun
     */
    public Result carryOut(List<RunListener<Action>> listeners) throws InterruptedException {
      lock.ensureHeld();
      refuseLosses(changes, request);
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
          && request.only().isEmpty()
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
            request.only().isEmpty()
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
