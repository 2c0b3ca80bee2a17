package dev.mainstay.features.drill;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.LineOutput;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Mutable: injects one fault into one host and reverts it. A timer on the host reverts the fault
 * even if the control machine fails.
 */
public final class FaultInjection {
  private static final Duration SHORT = Duration.ofMinutes(1);
  // the timer is for a control machine that is gone: ours comes first
  private static final Duration MARGIN = Duration.ofSeconds(30);
  private static final Duration TIMERS_WORK = Duration.ofSeconds(15);

  private final Hosts hosts;
  private final Request request;
  private final NodeSpec target;
  private final Stopwatch stopwatch;
  private final AtomicReference<Optional<Duration>> struck =
      new AtomicReference<>(Optional.empty());
  private final AtomicReference<Optional<Duration>> healed =
      new AtomicReference<>(Optional.empty());

  private Optional<Duration> armed = Optional.empty();

  /** The name of a fault in the script, its longest duration, and its own arguments. */
  public record Request(String fault, Duration duration, List<String> arguments) {}

  FaultInjection(Hosts hosts, Drill drill, NodeSpec target, Stopwatch stopwatch) {
    this(hosts, new Request(drill.fault().word(), drill.lasts(), List.of()), target, stopwatch);
  }

  /** Does nothing yet. */
  public FaultInjection(Hosts hosts, Request request, NodeSpec target, Stopwatch stopwatch) {
    this.hosts = hosts;
    this.request = request;
    this.target = target;
    this.stopwatch = stopwatch;
  }

  /** When it struck, as far as the host could say so; empty before. */
  public Optional<Duration> struck() {
    return struck.get();
  }

  /** When the fault was gone again; empty before. */
  public Optional<Duration> healed() {
    return healed.get();
  }

  /**
   * Puts the fault in.
   *
   * @throws Failure if it is not known to be in; some of it may be, and is to be healed
   */
  public void strike() throws InterruptedException {
    String heal = Scripts.script("drill/heal");
    // who cannot even log in has broken nothing
    Host host = hosts.login(target);
    try {
      run(
          host,
          new RemoteCommand(
              Scripts.script("drill/strike"),
              Stream.concat(
                      Stream.of(
                          HostFile.sha256(heal),
                          request.fault(),
                          String.valueOf(timer().toSeconds()),
                          String.valueOf(target.ssh().port())),
                      request.arguments().stream())
                  .toList(),
              Stdin.of(Secret.of(heal)),
              SHORT),
          new Word("striking", struck),
          request.fault());
      tellOnce(struck);
    } finally {
      armed = Optional.of(stopwatch.now());
    }
  }

  /**
   * Takes the fault out, and tries again until the host's own timer has had its time; where there
   * is no fault nothing is changed.
   *
   * @param pause between two attempts
   * @throws Failure.Failed if it could not be done, nor seen that the timer did
   */
  public void heal(Duration pause) throws InterruptedException {
    if (armed.isEmpty()) {
      return;
    }
    Duration due = armed.get().plus(timer()).plus(TIMERS_WORK);
    // A stop must not leave the fault in place.
    Wait.upTo(due.minus(stopwatch.now()))
        .every(pause)
        .on(stopwatch)
        .until(this::tryHeal)
        .orThrow(why ->
            new Failure.Failed(
                DrillError.FAULT_NOT_REVERTED,
                "%s: the fault %s could not be reverted from the control machine: %s"
                    .formatted(target.name(), request.fault(), why),
                Message.of(
                    "A timer on the host keeps trying to revert it (see `systemctl list-timers"
                        + " mainstay-drill-heal.timer`). Run %s to see when the node is healthy.",
                    mainstay("status"))));
  }

  private Wait.Result<Boolean> tryHeal() throws InterruptedException {
    try {
      run(
          hosts.login(target),
          new RemoteCommand(Scripts.script("drill/heal"), List.of(), Stdin.EMPTY, SHORT),
          new Word("healed", healed),
          "reverting the fault");
      // The script reports nothing if the timer has already reverted the fault.
      tellOnce(healed);
      return Wait.done();
    } catch (Failure lost) {
      return Wait.pending(String.valueOf(lost.getMessage()));
    }
  }

  /** Whether the injection has started, and the fault is not known to be reverted. */
  boolean mayBeActive() {
    return armed.isPresent() && healed().isEmpty();
  }

  /** From the strike until the host heals itself. */
  private Duration timer() {
    return request.duration().plus(MARGIN);
  }

  /** An expected line of script output, and the time at which it arrived. */
  private record Word(String line, AtomicReference<Optional<Duration>> moment) {}

  private void run(Host host, RemoteCommand command, Word word, String doing)
      throws InterruptedException {
    Output output =
        host.run(
            command,
            new LineOutput(line -> {
              if (line.equals(word.line())) {
                tellOnce(word.moment());
              }
            }));
    if (!output.isSuccess()) {
      throw RemoteScripts.failure(target, doing, output);
    }
  }

  private void tellOnce(AtomicReference<Optional<Duration>> moment) {
    moment.updateAndGet(told -> told.or(() -> Optional.of(stopwatch.now())));
  }
}
