package dev.mainstay.cluster.remote;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.engine.StopSignal;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Runs the {@link Scripts} on hosts and turns their errors into failures with a code and advice.
 */
public final class RemoteScripts {
  // what a script ends with that protects quorum or data
  private static final int REFUSED = 6;
  private static final int LINES_SHOWN = 12;
  private static final Duration TRY = Duration.ofSeconds(30);

  private final Hosts hosts;
  private final StopSignal stop;

  /** Steps that nothing forbids to go on. */
  public RemoteScripts(Hosts hosts) {
    this(hosts, new StopSignal());
  }

  /**
   * Steps under a guard.
   *
   * @param stop asked before each script, not only before each step: a step may wait for minutes
   *     between two, and whoever has lost the cluster's lock meanwhile changes nothing more
   */
  public RemoteScripts(Hosts hosts, StopSignal stop) {
    this.hosts = hosts;
    this.stop = stop;
  }

  /**
   * Runs {@code script} to its good end.
   *
   * @param doing what is being done, for the message: {@code "joining the control plane"}
   * @return what it printed
   */
  public String run(
      NodeSpec node,
      String doing,
      String script,
      List<String> arguments,
      Stdin stdin,
      Duration deadline)
      throws InterruptedException {
    return stdout(node, doing, tryRun(node, script, arguments, stdin, deadline));
  }

  /** The same for a script without input. */
  public String run(
      NodeSpec node, String doing, String script, List<String> arguments, Duration deadline)
      throws InterruptedException {
    return run(node, doing, script, arguments, Stdin.EMPTY, deadline);
  }

  /** The same for a script that changes nothing; see {@link #look}. */
  public String read(
      NodeSpec node, String doing, String script, List<String> arguments, Duration deadline)
      throws InterruptedException {
    return stdout(node, doing, look(node, script, arguments, deadline));
  }

  /** The same for a script whose output is written to {@code out}. It is never repeated. */
  public void stream(
      NodeSpec node,
      String doing,
      String script,
      List<String> arguments,
      OutputStream out,
      Duration deadline)
      throws InterruptedException {
    stdout(
        node,
        doing,
        hosts
            .login(node)
            .run(new RemoteCommand(Scripts.script(script), arguments, Stdin.EMPTY, deadline), out));
  }

  private static String stdout(NodeSpec node, String doing, Output output) {
    if (!output.isSuccess()) {
      throw failure(node, doing, output);
    }
    return output.stdout();
  }

  /**
   * Runs a script that takes its input whole or not at all: the input's sha256 is its first
   * argument.
   *
   * @param arguments those after the first one
   */
  public String feed(
      NodeSpec node,
      String doing,
      String script,
      Secret input,
      List<String> arguments,
      Duration deadline)
      throws InterruptedException {
    List<String> all = new ArrayList<>();
    all.add(HostFile.sha256(input.reveal()));
    all.addAll(arguments);
    return run(node, doing, script, all, Stdin.of(input), deadline);
  }

  /**
   * Runs {@code script} and returns its output whatever its exit status.
   *
   * @throws Failure.Locked or what else the guard says, where it forbids to go on
   */
  public Output tryRun(
      NodeSpec node, String script, List<String> arguments, Stdin stdin, Duration deadline)
      throws InterruptedException {
    Failure.throwIfPresent(stop.forbids());
    return hosts
        .login(node)
        .run(new RemoteCommand(Scripts.script(script), arguments, stdin, deadline));
  }

  /** The same for a script without input. */
  public Output tryRun(NodeSpec node, String script, List<String> arguments, Duration deadline)
      throws InterruptedException {
    return tryRun(node, script, arguments, Stdin.EMPTY, deadline);
  }

  /**
   * Runs a health check, and returns why it failed. Only the loss of the cluster lock is thrown.
   *
   * @param lines how many lines of the output to quote
   */
  public Optional<String> whyUnhealthy(NodeSpec node, String script, int lines, Duration deadline)
      throws InterruptedException {
    try {
      Output output = tryRun(node, script, List.of(), deadline);
      return output.isSuccess()
          ? Optional.empty()
          : Optional.of(node.name() + ": " + output.tail(lines));
    } catch (Failure.Locked lost) {
      throw lost;
    } catch (Failure unreachable) {
      return Optional.of(String.valueOf(unreachable.getMessage()));
    }
  }

  /**
   * The same of a script that changes nothing: the guard is not asked, and the script is repeated
   * if it loses its channel.
   */
  public Output look(NodeSpec node, String script, List<String> arguments, Duration deadline)
      throws InterruptedException {
    return look(node, script, arguments, Stdin.EMPTY, deadline);
  }

  /** The same with an input that can be sent twice. */
  public Output look(
      NodeSpec node, String script, List<String> arguments, Stdin stdin, Duration deadline)
      throws InterruptedException {
    return hosts
        .login(node)
        .query(new RemoteCommand(Scripts.script(script), arguments, stdin, deadline));
  }

  /**
   * Runs {@code script}, which takes no arguments and changes nothing, until it succeeds, for
   * {@code most} or a little longer.
   *
   * @param told each output that is no success
   * @return the last output: one that is no success where all tries were in vain
   * @throws Failure.Failed if a stop was asked for meanwhile
   */
  public Output until(
      NodeSpec node, String script, Duration most, Duration pause, Consumer<Output> told)
      throws InterruptedException {
    AtomicReference<Output> last = new AtomicReference<>(new Output(1, "", ""));
    waitUpTo(most)
        .every(pause)
        .reporting(_ -> told.accept(Objects.requireNonNull(last.get())))
        .until(() -> {
          Output output = tryRun(node, script, List.of(), Stdin.EMPTY, TRY);
          last.set(output);
          return output.isSuccess() ? Wait.done() : Wait.pending(message(output, 2));
        })
        .unlessStopped();
    return Objects.requireNonNull(last.get());
  }

  /** A wait that ends when the run is stopped. */
  public Wait waitUpTo(Duration limit) {
    return Wait.upTo(limit).stoppedBy(stop::endsWaits);
  }

  /** Whether to wait on for what somebody else must bring about is in vain. */
  public boolean endsWaits() {
    return stop.endsWaits();
  }

  /** The last {@code lines} lines that a failed script printed, as the user should see them. */
  public static String message(Output output, int lines) {
    return Diagnosis.message(output, lines);
  }

  /** Whether the script failed by reporting {@code code}. */
  public static boolean reports(Output output, ScriptError code) {
    return Diagnosis.reported(output).equals(Optional.of(code));
  }

  /** The failure of a script that was {@code doing} something on the host of {@code node}. */
  public static Failure failure(NodeSpec node, String doing, Output output) {
    String message = message(output, LINES_SHOWN);
    ScriptError code = Diagnosis.code(output, LINES_SHOWN);
    Message advice = code.advice(node.name());
    String host = "%s (%s)".formatted(node.name(), node.address());
    if (output.exit() == REFUSED) {
      return new Failure.Refused(code, host, "stopped while " + doing + ": " + message, advice);
    }
    return new Failure.Failed(
        code,
        host,
        doing + " failed: " + (message.isEmpty() ? "exit status " + output.exit() : message),
        advice);
  }

  /**
   * Why none of the masters did what they were asked for one after the other: unreachable where
   * none could be reached, else what they say, each difference once.
   *
   * @param what has not been done: {@code "no master's API signed"}
   * @param failures one a master
   */
  public static Failure noMaster(ErrorCode code, String what, List<Failure> failures) {
    if (failures.stream().allMatch(Failure.Unreachable.class::isInstance)) {
      return failures.getFirst();
    }
    return new Failure.Failed(
        code,
        failures.stream()
            .map(Failure::getMessage)
            .distinct()
            .collect(Collectors.joining("\n", what + ":\n", "")),
        Message.of("Run %s to check the masters.", mainstay("status")));
  }
}
