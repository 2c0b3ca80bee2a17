package dev.mainstay.operations.simulation;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.ApplyOperation;
import dev.mainstay.operations.WithProvider;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A directory on a control machine, in which a user runs the real apply. */
record Checkout(Path directory, World world, Bundle bundle) {
  /** How a command ended. {@code text} has its plans, warnings and failures. */
  record Ending(int exit, String code, String text) {
    boolean wasKilled() {
      return exit == 137;
    }
  }

  ManagedCluster cluster(ClusterText text) {
    Path file = directory.resolve("cluster.yaml");
    ClusterFile.Decoded decoded = ClusterFile.decode(text.text(), file, directory);
    return new ManagedCluster(
        file,
        decoded.spec().orElseThrow(() -> new AssertionError(decoded.problems())),
        _ -> new SimulatedHosts(world, bundle),
        (_, _) -> bundle,
        Clock.systemUTC());
  }

  ApplyOperation apply(Command command) {
    return WithProvider.apply(
        cluster(command.file()), new SimulatedProvider(world), command.request());
  }

  /** Runs the command, and fails if it breaks a rule. */
  Ending run(Command command) throws InterruptedException {
    world.rules.begin(command);
    Approval approval =
        switch (command.level()) {
          case NONE -> Approval.UNATTENDED;
          case YES -> Approval.AUTOMATIC;
          case REVIEWED -> new Approval.Ask(_ -> true);
        };
    RunObserver observer =
        new RunObserver() {
          @Override
          public void planned(Proposal proposal) {
            world.rules.show(text(proposal));
          }
        };

    Ending ending;
    try {
      RunResult result = apply(command).run(approval, observer, new StopSignal());
      ending = ending(result.exitCode(), result.plans().getLast().firstFailure());
    } catch (RuntimeException e) {
      if (!(e instanceof Failure) && !world.isKilled) {
        throw e;
      }
      ending =
          e instanceof Failure failure
              ? ending(failure.exitCode(), Optional.of(failure))
              : ending(1, Optional.empty());
    }
    world.isKilled = false;
    world.killsAt = _ -> false;
    world.rules.end(ending);
    return ending;
  }

  private Ending ending(int exit, Optional<Failure> failure) {
    return new Ending(
        world.isKilled ? 137 : exit,
        failure.map(one -> one.code().id()).orElse(""),
        world.rules.shown() + failure.map(Failure::text).orElse(""));
  }

  static String text(Proposal proposal) {
    return Stream.concat(
            proposal.plan().steps().stream().map(step -> step.id() + ": " + step.what()),
            proposal.warnings().stream().map(warning -> warning.report().toString()))
        .collect(Collectors.joining("\n", "", "\n"));
  }
}
