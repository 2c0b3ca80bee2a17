package dev.mainstay.server.runs;

import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.LossGate;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Apply;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.operations.autopilot.Task;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Preview;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Mutable: a cluster that consists of kubelet settings. Its plans run through the real runner and
 * engine. Each setting puts the value that it overwrites into another part of its step.
 */
final class SimulatedCluster implements RunOperations {
  static final String IN_DESCRIPTION = "maxPods";
  static final String IN_DIFF = "podsPerCore";
  static final String IN_FILE = "eventBurst";
  static final List<String> KEYS = List.of(IN_DESCRIPTION, IN_DIFF, IN_FILE);

  final Map<String, String> live = new ConcurrentHashMap<>();
  final List<Change> executed = new CopyOnWriteArrayList<>();
  List<Change> shown = List.of();
  String secret = "";
  List<Loss> losses = List.of();
  Runnable beforeRun = () -> {};
  Consumer<RunObserver> afterRun = _ -> {};
  int stepsUntilCrash = Integer.MAX_VALUE;
  Runnable afterStep = () -> {};
  Runnable beforeAutopilot = () -> {};
  private int plans;

  record Change(String key, String from, String to, String secret) {}

  /** Ends an attempt without a result, as the death of its process does. */
  static final class Crash extends InterruptedException {}

  private record SetValue(Change change, int generated) implements Action {
    @Override
    public List<String> diff() {
      return change.key().equals(IN_DIFF)
          ? List.of("- " + change.from(), "+ token " + generated)
          : List.of();
    }

    @Override
    public List<String> signature() {
      return diff().stream().limit(1).toList();
    }

    @Override
    public List<HostFile> writtenFiles() {
      return change.key().equals(IN_FILE)
          ? List.of(
              new HostFile("/etc/merged", "644", change.from()),
              new HostFile("/etc/id", "644", "id " + generated))
          : List.of();
    }
  }

  private List<Change> changes(ClusterSpec spec) {
    return KEYS.stream()
        .map(key ->
            new Change(
                key,
                live.getOrDefault(key, ""),
                spec.settings().kubelet().getOrDefault(key, "").toString(),
                secret))
        .filter(change -> !change.from().equals(change.to()))
        .toList();
  }

  Proposal propose(ClusterSpec spec) {
    plans++;
    List<Step<Action>> steps = new ArrayList<>();
    for (Change change : changes(spec)) {
      steps.add(
          new Step<>(
              change.key(),
              "",
              StepReason.SETTINGS_DIFFER,
              change.key().equals(IN_DESCRIPTION) ? "replace " + change.from() : "configure",
              Disruption.NONE,
              steps.isEmpty() ? Set.of() : Set.of(steps.getLast().id()),
              new SetValue(change, plans)));
    }
    return new Proposal(
        spec,
        new Plan<>(List.of(new Phase<>("settings", "", steps))),
        losses.stream().map(Loss::warning).toList(),
        List.of(),
        List.of(),
        Loss.danger(losses),
        new Proposal.Wording(Message.EMPTY, SuggestedCommand.mainstay("apply")));
  }

  @Override
  public Preview plan(RunRequest request, Workspace workspace, ManagedCluster cluster) {
    shown = changes(cluster.spec());
    return new Preview(propose(cluster.spec()));
  }

  @Override
  public Operation operation(
      RunRequest request, Workspace workspace, ManagedCluster cluster, List<String> removable) {
    return operation(cluster);
  }

  @Override
  public Operation autopilot(ManagedCluster cluster, Task task) {
    beforeAutopilot.run();
    return operation(cluster);
  }

  private Operation operation(ManagedCluster cluster) {
    return new Operation() {
      @Override
      public Proposal plan() {
        return propose(cluster.spec());
      }

      @Override
      public RunResult run(Approval approval, RunObserver observer, StopSignal stop)
          throws InterruptedException {
        beforeRun.run();
        PlanRunner runner =
            new PlanRunner(
                new ManagedCluster(
                    cluster.file(),
                    cluster.spec(),
                    _ -> new NoHosts(),
                    cluster.bundles(),
                    cluster.clock()),
                approval,
                observer,
                stop);
        // Like an apply with a provider, it plans again until nothing is left, even after a
        // failure.
        PlanResult result;
        do {
          result = runner.run("apply", Set.of(), _ -> locked(gated(plan(), runner.consent())));
        } while (!stop.isRequested() && !result.steps().isEmpty());
        afterRun.accept(observer);
        return runner.result();
      }
    };
  }

  private Proposal gated(Proposal proposal, Consent.Level consent) {
    Optional<Failure> refusal =
        new LossGate(new Consent(consent, Set.of())).refusal(losses, "apply");
    if (refusal.isPresent() && !proposal.plan().isEmpty()) {
      throw refusal.get();
    }
    return proposal;
  }

  private LockedPlan locked(Proposal proposal) {
    return new LockedPlan(
        PreparedPlan.of(
            proposal,
            (listeners, stop) -> {
              Map<Step<Action>, StepResult> results =
                  new Apply<Action>(
                          (step, _) -> perform((SetValue) step.action(), stop),
                          listeners,
                          stop,
                          1,
                          System::nanoTime)
                      .run(proposal.plan());
              if (stepsUntilCrash == 0) {
                throw new Crash();
              }
              return results;
            }),
        new StopSignal(),
        () -> {});
  }

  private boolean perform(SetValue action, StopSignal stop) {
    executed.add(action.change());
    live.put(action.change().key(), action.change().to());
    afterStep.run();
    if (--stepsUntilCrash == 0) {
      stop.request();
    }
    return true;
  }

  private static final class NoHosts implements Hosts {
    @Override
    public Host login(NodeSpec node) {
      throw new AssertionError("no host is needed");
    }

    @Override
    public void close() {}
  }
}
