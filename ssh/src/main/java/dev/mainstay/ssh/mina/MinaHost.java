package dev.mainstay.ssh.mina;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Channel;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.SshError;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.sshd.client.channel.ChannelExec;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.channel.exception.SshChannelOpenException;
import org.apache.sshd.core.CoreModuleProperties;
import org.jspecify.annotations.Nullable;

/**
 * Mutable: the login to one host. If the connection is lost, it reconnects before the next command.
 */
final class MinaHost implements Host {
  private static final Duration OPEN_DEADLINE = Duration.ofSeconds(15);
  // what images for clouds tell root
  private static final Pattern OTHER_ACCOUNT =
      Pattern.compile("login as the user \"?([a-z_][a-z0-9_-]*)");
  private static final int ENDED_BY_SIGNAL = 128;

  /** sshd opens 10 at once on one connection, unless its MaxSessions says otherwise. */
  private static final int SESSIONS = 8;

  /** How long it may have no room for one more, though another connection was tried. */
  private static final Duration FULL_DEADLINE = Duration.ofMinutes(5);

  /** How long a connection may have no room for its only session. */
  private static final Duration CLOSED_DEADLINE = Duration.ofSeconds(5);

  private static final Duration FULL_PAUSE = Duration.ofMillis(200);

  private final NodeSpec node;
  private final Connections connections;
  private final Optional<Secret> sudoPassword;
  private final Semaphore sessions = new Semaphore(SESSIONS, true);
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable Privilege privilege;
  private @Nullable QuerySession queries;

  MinaHost(NodeSpec node, Connections.Opener opener, Optional<Secret> sudoPassword) {
    this.node = node;
    this.connections = new Connections(opener);
    this.sudoPassword = sudoPassword;
  }

  @Override
  public NodeSpec node() {
    return node;
  }

  @Override
  public String fingerprint() {
    return connections
        .fingerprint()
        .orElseThrow(() -> new IllegalStateException(label() + " was never logged in to"));
  }

  @Override
  public List<String> acceptedKeys() {
    return connections.acceptedKeys();
  }

  /** A connection to it, which is made now where there is none. */
  ClientSession session() throws InterruptedException {
    return connections.any();
  }

  @Override
  public Output run(RemoteCommand command) throws InterruptedException {
    ByteArrayOutputStream stdout = new ByteArrayOutputStream();
    Output output = run(command, stdout);
    return new Output(output.exit(), stdout.toString(StandardCharsets.UTF_8), output.stderr());
  }

  @Override
  public Output run(RemoteCommand command, OutputStream stdout) throws InterruptedException {
    Privilege how = privilege();
    OwnOutput own = new OwnOutput(stdout);
    Output output =
        execute(
            how.asRoot(ScriptInput.COMMAND_LINE),
            how == Privilege.SUDO_WITH_PASSWORD ? sudoPassword : Optional.empty(),
            command.withStdin(ScriptInput.of(command)),
            own);
    if (!own.hasBegun() && output.exit() != ENDED_BY_SIGNAL) {
      throw notRun(new Output(output.exit(), own.before(), output.stderr()));
    }
    return output;
  }

  @Override
  public Output query(RemoteCommand command) throws InterruptedException {
    // A new login may prompt the user, so it must not count against the deadline.
    session();
    try {
      privilege();
      Optional<Output> shared = queries().run(command);
      return shared.isPresent() ? shared.get() : run(command);
    } catch (Failure.Unreachable failure) {
      if (failure.code() != SshError.SSH_CONNECTION_LOST) {
        throw failure;
      }
      return run(command);
    }
  }

  private synchronized QuerySession queries() {
    if (queries == null || queries.isOver()) {
      queries = new QuerySession(this, QuerySession.CACHE);
    }
    return queries;
  }

  static Failure timedOut(Host host, RemoteCommand command) {
    return new Failure.Failed(
        SshError.REMOTE_COMMAND_TIMEOUT,
        host.label(),
        "the command did not finish within " + command.deadline().toSeconds() + " s",
        "Check the host. The command may still be running there.");
  }

  /** As of an account that may not log in, or that another command is forced upon. */
  private Failure notRun(Output instead) {
    String said = instead.tail(3);
    Matcher other = OTHER_ACCOUNT.matcher(said);
    return new Failure.Unreachable(
        SshError.SSH_COMMANDS_BLOCKED,
        label(),
        "%s can log in but cannot run commands: %s"
            .formatted(connections.user(), said.isEmpty() ? "exit status " + instead.exit() : said),
        "In the cluster file, specify an account that can run commands: `ssh: {user: %s}`."
            .formatted(other.find() ? other.group(1) : "NAME"),
        false);
  }

  @Override
  public Channel open(int port, Duration deadline) throws InterruptedException {
    ClientSession session = session();
    try {
      return MinaChannel.open(session, port, deadline);
    } catch (IllegalStateException closed) {
      throw lost("the connection was lost: " + LoginFailure.reason(closed));
    } catch (IOException broken) {
      throwIfInterrupted(broken);
      Optional<SshChannelOpenException> refused = refusal(broken);
      if (refused.isPresent()) {
        throw refusal(refused.get(), port);
      }
      throw lost(LoginFailure.reason(broken));
    }
  }

  private Failure refusal(SshChannelOpenException refused, int port) {
    return switch (refused.getReasonCode()) {
      case SshConstants.SSH_OPEN_ADMINISTRATIVELY_PROHIBITED ->
          new Failure.Unreachable(
              SshError.SSH_FORWARDING_DISABLED,
              label(),
              "its SSH server does not allow forwarding to 127.0.0.1:" + port,
              "Set `AllowTcpForwarding local` and `PermitOpen 127.0.0.1:"
                  + port
                  + "` in the host's sshd_config.",
              false);
      case SshConstants.SSH_OPEN_CONNECT_FAILED ->
          new Failure.Unreachable(
              SshError.FORWARDED_PORT_CLOSED,
              label(),
              "nothing is listening on 127.0.0.1:" + port + " on the host",
              Message.of("Run %s to check the node.", mainstay("status")),
              true);
      default ->
          lost("cannot open an SSH tunnel to 127.0.0.1:" + port + ": " + refused.getMessage());
    };
  }

  private Privilege privilege() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      if (privilege == null) {
        privilege = connections.user().equals("root") ? Privilege.IS_ROOT : findSudo();
      }
      return privilege;
    } finally {
      lock.unlock();
    }
  }

  private Privilege findSudo() throws InterruptedException {
    String user = connections.user();
    RemoteCommand probe = RemoteCommand.of("");
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    Output plain = execute(Privilege.SUDO.asRoot("true"), Optional.empty(), probe, said);
    if (plain.isSuccess()) {
      return Privilege.SUDO;
    }
    if (plain.stderr().isBlank()) {
      // sudo, and a shell that does not find it, say why
      throw notRun(new Output(plain.exit(), said.toString(StandardCharsets.UTF_8), ""));
    }
    Privilege.requirePasswordToHelp(label(), user, plain);
    if (sudoPassword.isEmpty()) {
      throw Privilege.denied(label(), user + " is not root, and sudo requires a password", plain);
    }
    Output asked =
        execute(
            Privilege.SUDO_WITH_PASSWORD.asRoot("true"),
            sudoPassword,
            probe,
            OutputStream.nullOutputStream());
    if (!asked.isSuccess()) {
      Privilege.requirePasswordToHelp(label(), user, asked);
      throw Privilege.wrongPassword(label(), user, asked);
    }
    return Privilege.SUDO_WITH_PASSWORD;
  }

  private Output execute(
      String line, Optional<Secret> password, RemoteCommand command, OutputStream stdout)
      throws InterruptedException {
    ByteArrayOutputStream stderr = new ByteArrayOutputStream();
    AtomicReference<Optional<Exception>> unread = new AtomicReference<>(Optional.empty());
    sessions.acquire();
    try (ChannelExec channel = open(line, stdout, stderr, command.deadline())) {
      Thread feeder = Thread.ofVirtual().start(() -> feed(channel, password, command, unread));
      boolean closed = awaitClosed(channel, command.deadline());
      if (unread.get().isPresent()) {
        throw inputFailed(unread.get().get());
      }
      if (!closed) {
        feeder.interrupt();
        throw timedOut(this, command);
      }
      Integer exit = channel.getExitStatus();
      if (exit != null) {
        return new Output(exit, "", stderr.toString(StandardCharsets.UTF_8));
      }
      if (channel.getExitSignal() != null) {
        return new Output(
            ENDED_BY_SIGNAL, "", stderr.toString(StandardCharsets.UTF_8) + channel.getExitSignal());
      }
      connections.retire(channel.getClientSession());
      throw lost("the connection was lost while a command was running");
    } catch (IllegalStateException closed) {
      // what MINA says of a session that was closed since it was looked at
      throw lost("the connection was lost: " + LoginFailure.reason(closed));
    } catch (IOException broken) {
      throwIfInterrupted(broken);
      throw lost(LoginFailure.reason(broken));
    } finally {
      sessions.release();
    }
  }

  /**
   * Opens a session, on another connection where the server opens no more on those that are there.
   */
  private ChannelExec open(String line, OutputStream stdout, OutputStream stderr, Duration deadline)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (true) {
      Optional<Connections.Connection> free = connections.withRoom();
      Duration patience = free.isPresent() ? CLOSED_DEADLINE : FULL_DEADLINE;
      if (free.isPresent()) {
        Optional<ChannelExec> channel = tryOpen(free.get(), line, stdout, stderr, deadline);
        if (channel.isPresent()) {
          return channel.get();
        }
        if (free.get().isInUse()) {
          continue;
        }
      }
      if (System.nanoTime() - began > Math.min(patience.toNanos(), deadline.toNanos())) {
        throw new Failure.Unreachable(
            SshError.SSH_SESSION_LIMIT,
            label(),
            "its SSH server refuses to open a session for a command",
            "Increase MaxSessions in the host's sshd_config, and check what is using the other"
                + " sessions.",
            false);
      }
      Thread.sleep(FULL_PAUSE);
    }
  }

  /** A session on {@code connection}, released when it closes; empty where the server has none. */
  private Optional<ChannelExec> tryOpen(
      Connections.Connection connection,
      String line,
      OutputStream stdout,
      OutputStream stderr,
      Duration deadline)
      throws IOException {
    boolean opened = false;
    try {
      ChannelExec channel = connection.session().createExecChannel(line);
      // a step that waits for another reads nothing meanwhile
      CoreModuleProperties.WAIT_FOR_SPACE_TIMEOUT.set(channel, deadline);
      channel.setOut(new NotClosed(stdout));
      channel.setErr(stderr);
      try {
        channel.open().verify(OPEN_DEADLINE);
        opened = true;
        channel.addCloseFutureListener(_ -> connection.release());
        return Optional.of(channel);
      } catch (IOException failed) {
        channel.close(true);
        if (refusal(failed).isEmpty()) {
          connections.retire(connection.session());
          throw failed;
        }
        connection.full();
        return Optional.empty();
      }
    } finally {
      if (!opened) {
        connection.release();
      }
    }
  }

  /**
   * Keeps the caller's stream open, so that it can be reused after the server refuses a channel.
   */
  private static final class NotClosed extends FilterOutputStream {
    NotClosed(OutputStream out) {
      super(out);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      out.write(bytes, from, length);
    }

    @Override
    public void close() throws IOException {
      flush();
    }
  }

  /** The server's own word that it does not open a channel; empty for any other failure. */
  static Optional<SshChannelOpenException> refusal(IOException failed) {
    for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
      if (cause instanceof SshChannelOpenException refused) {
        return Optional.of(refused);
      }
    }
    return Optional.empty();
  }

  /**
   * Whether it closed in time. Not by the channel's own {@code waitFor}: that one cannot be
   * interrupted.
   */
  private static boolean awaitClosed(ChannelExec channel, Duration most)
      throws InterruptedException {
    CountDownLatch closed = new CountDownLatch(1);
    channel.addCloseFutureListener(_ -> closed.countDown());
    return closed.await(most.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** MINA says in its own way that the thread was told to stop. */
  static void throwIfInterrupted(IOException broken) throws InterruptedException {
    if (broken instanceof InterruptedIOException || Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Writes all that the command reads; what keeps it from being read goes to {@code unread}. */
  private static void feed(
      ChannelExec channel,
      Optional<Secret> password,
      RemoteCommand command,
      AtomicReference<Optional<Exception>> unread) {
    try (CommandInput stdin = new CommandInput(channel.getInvertedIn())) {
      try {
        if (password.isPresent()) {
          stdin.write(password.get().reveal());
          stdin.write('\n');
        }
        command.stdin().writeTo(stdin);
      } catch (IOException | RuntimeException broken) {
        // before the input ends and with it the command, whose exit status would be believed
        if (!stdin.hasEnded) {
          unread.set(Optional.of(broken));
        }
      }
    } catch (IOException closed) {
      // the command ended without reading all of it: its exit status tells
    }
  }

  /** Mutable: the standard input of a command, which may exit before it has read everything. */
  private static final class CommandInput extends FilterOutputStream {
    boolean hasEnded;

    CommandInput(OutputStream out) {
      super(out);
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      try {
        out.write(bytes, from, length);
      } catch (IOException | RuntimeException ended) {
        hasEnded = true;
        throw ended;
      }
    }

    @Override
    public void flush() throws IOException {
      try {
        out.flush();
      } catch (IOException | RuntimeException ended) {
        hasEnded = true;
        throw ended;
      }
    }
  }

  private Failure inputFailed(Exception unread) {
    if (unread instanceof Failure failure) {
      return failure;
    }
    Failure failure =
        new Failure.Failed(
            SshError.UPLOAD_SOURCE_UNREADABLE,
            label(),
            "cannot read the data to send to the host: " + LoginFailure.reason(unread),
            "The host may have received part of the data. Check the disk of the control machine,"
                + " then run the same command again.");
    failure.initCause(unread);
    return failure;
  }

  private Failure lost(String why) {
    return new Failure.Unreachable(
        SshError.SSH_CONNECTION_LOST,
        label(),
        why,
        "Check that the host is running, then run the same command again.",
        true);
  }

  void close() {
    connections.close();
  }
}
