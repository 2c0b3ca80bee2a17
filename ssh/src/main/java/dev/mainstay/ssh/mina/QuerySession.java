package dev.mainstay.ssh.mina;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.mainstay.model.Failure;
import dev.mainstay.model.ResourceText;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Mutable: runs any number of queries through one SSH command. That saves a channel, a login shell
 * and sudo for each query. The host keeps the scripts by their digests, so each is sent once after
 * a boot.
 *
 * <p>A request is the line {@code ID DIGEST SCRIPT_BYTES ARGUMENT_BYTES INPUT_BYTES}, followed by
 * these three parts. The script is empty if the host has it. A message from the host is the line
 * {@code ID KIND BYTES}, followed by its text:
 *
 * <ul>
 *   <li>{@code scripts}: the digests that the host has. It is the first message.
 *   <li>{@code started}: the request has arrived.
 *   <li>{@code output}: the standard output, a space and the exit status.
 *   <li>{@code errors}: the standard error. It ends the query.
 * </ul>
 *
 * <p>A query has no result if the session cannot run it. The caller then sends a command of its
 * own, which is safe because queries change nothing.
 */
final class QuerySession {
  static final String CACHE = "/run/mainstay/scripts";

  private static final Duration IDLE = Duration.ofSeconds(30);
  private static final Duration ACKNOWLEDGEMENT = Duration.ofSeconds(10);
  private static final Duration LIFETIME = Duration.ofDays(1);

  /** The script is not on the host, because somebody has deleted it. */
  private static final int NO_SCRIPT = 125;

  private static final Pattern NUMBER = Pattern.compile("\\d{1,3}");
  private static final Pattern HEADER =
      Pattern.compile("(\\d{1,9}) (scripts|started|output|errors) (\\d{1,9})");
  private static final String PROGRAM = ResourceText.of(QuerySession.class, "queries.sh");
  private static final Map<String, String> DIGESTS = new ConcurrentHashMap<>();

  /** Mutable: what has arrived for one query. */
  private static final class Query {
    final CountDownLatch started = new CountDownLatch(1);
    final CountDownLatch finished = new CountDownLatch(1);
    volatile String output = "";
    volatile Optional<Output> result = Optional.empty();
  }

  private final Host host;
  private final Thread command;
  private final long began = System.nanoTime();
  private final CountDownLatch greeted = new CountDownLatch(1);
  private final Set<String> scripts = ConcurrentHashMap.newKeySet();
  private final Map<Integer, Query> queries = new ConcurrentHashMap<>();
  private final BlockingQueue<byte[]> requests = new LinkedBlockingQueue<>();
  private int lastId;
  private volatile boolean hasWorked;
  private volatile boolean isClosed;
  private volatile Optional<Failure> failure = Optional.empty();

  /** Starts the command, which ends when it has been idle for a while. */
  QuerySession(Host host, String cache) {
    this.host = host;
    this.command = Thread.ofVirtual().name("queries").unstarted(() -> serve(cache));
    command.start();
  }

  /** Whether a new session may do better. A host that could not run this one gets a pause. */
  boolean isOver() {
    return isClosed
        && (hasWorked || failure.isPresent() || System.nanoTime() - began > IDLE.toNanos());
  }

  /**
   * The output of {@code query}, without NUL characters; empty if the session could not run it.
   *
   * @throws Failure as {@link Host#run} does
   */
  Optional<Output> run(RemoteCommand query) throws InterruptedException {
    // The first wait includes the opening of the channel, which has a longer timeout of its own.
    if (!greeted.await(
        Math.max(query.deadline().toMillis(), 2 * ACKNOWLEDGEMENT.toMillis()), MILLISECONDS)) {
      close();
      throw MinaHost.timedOut(host, query);
    }
    Query sent = new Query();
    int id = send(query, sent);
    try {
      if (id != 0 && !sent.started.await(ACKNOWLEDGEMENT.toMillis(), MILLISECONDS)) {
        close();
      }
      if (id != 0 && !sent.finished.await(query.deadline().toMillis(), MILLISECONDS)) {
        throw MinaHost.timedOut(host, query);
      }
    } finally {
      queries.remove(id);
    }
    if (sent.result.isEmpty() && failure.isPresent()) {
      throw failure.get();
    }
    if (sent.result.filter(output -> output.exit() == NO_SCRIPT).isPresent()) {
      close();
      return Optional.empty();
    }
    return sent.result;
  }

  /** Returns the ID of the query, or 0 if it was not sent. */
  private synchronized int send(RemoteCommand query, Query sent) {
    ByteArrayOutputStream input = new ByteArrayOutputStream();
    try {
      query.stdin().writeTo(input);
    } catch (IOException unreadable) {
      return 0;
    }
    // Bash cannot hold a NUL character in a variable.
    if (isClosed || query.script().isEmpty() || input.toString(ISO_8859_1).indexOf(0) >= 0) {
      return 0;
    }
    byte[] arguments = ScriptInput.arguments(query).getBytes(UTF_8);
    String digest = DIGESTS.computeIfAbsent(query.script(), QuerySession::digest);
    byte[] script = scripts.add(digest) ? query.script().getBytes(UTF_8) : new byte[0];
    lastId++;
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.writeBytes(
        (lastId
                + " "
                + digest
                + " "
                + script.length
                + " "
                + arguments.length
                + " "
                + input.size()
                + "\n")
            .getBytes(UTF_8));
    request.writeBytes(script);
    request.writeBytes(arguments);
    request.writeBytes(input.toByteArray());
    queries.put(lastId, sent);
    requests.add(request.toByteArray());
    return lastId;
  }

  private void serve(String cache) {
    try {
      host.run(new RemoteCommand(PROGRAM, List.of(cache), this::feed, LIFETIME), new Messages());
    } catch (Failure failed) {
      if (!isClosed) {
        failure = Optional.of(failed);
      }
    } catch (InterruptedException closed) {
      // That is how close() ends the command.
    } finally {
      close();
    }
  }

  private void feed(OutputStream out) throws IOException {
    try {
      while (!isClosed) {
        byte[] request = requests.poll(IDLE.toMillis(), MILLISECONDS);
        if (request == null) {
          closeIfIdle();
        } else {
          out.write(request);
          if (requests.isEmpty()) {
            out.flush();
          }
        }
      }
    } catch (InterruptedException ended) {
      // The command has timed out.
    }
  }

  private synchronized void closeIfIdle() {
    if (queries.isEmpty()) {
      close();
    }
  }

  /** The queries that are still running get no result. */
  private synchronized void close() {
    isClosed = true;
    command.interrupt();
    requests.add(new byte[0]);
    greeted.countDown();
    for (Query query : queries.values()) {
      query.started.countDown();
      query.finished.countDown();
    }
  }

  private void receive(int id, String kind, String text) {
    Query query = queries.getOrDefault(id, new Query());
    switch (kind) {
      case "scripts" -> {
        scripts.addAll(List.of(text.split(" ", -1)));
        hasWorked = true;
        greeted.countDown();
      }
      case "started" -> query.started.countDown();
      case "output" -> query.output = text;
      default -> {
        // The output is missing if the process that collects it was killed.
        int space = query.output.lastIndexOf(' ');
        String exit = query.output.substring(space + 1);
        if (space >= 0 && NUMBER.matcher(exit).matches()) {
          query.result =
              Optional.of(
                  new Output(Integer.parseInt(exit), query.output.substring(0, space), text));
        }
        query.finished.countDown();
      }
    }
  }

  /** Mutable: splits the output of the command into messages. */
  private final class Messages extends OutputStream {
    private static final int LONGEST_HEADER = 40;

    private final ByteArrayOutputStream part = new ByteArrayOutputStream();
    private int id;
    private String kind = "";
    private int length;

    @Override
    public void write(int b) {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) {
      int at = from;
      while (at < from + count && !isClosed) {
        if (kind.isEmpty()) {
          readHeader(bytes[at++]);
        } else {
          int taken = Math.min(length - part.size(), from + count - at);
          part.write(bytes, at, taken);
          at += taken;
        }
        if (!kind.isEmpty() && part.size() == length) {
          receive(id, kind, part.toString(UTF_8));
          kind = "";
          part.reset();
        }
      }
    }

    private void readHeader(byte next) {
      if (next != '\n' && part.size() < LONGEST_HEADER) {
        part.write(next);
        return;
      }
      Matcher header = HEADER.matcher(part.toString(UTF_8));
      part.reset();
      if (header.matches()) {
        id = Integer.parseInt(header.group(1));
        kind = header.group(2);
        length = Integer.parseInt(header.group(3));
      } else {
        QuerySession.this.close();
      }
    }
  }

  private static String digest(String script) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(script.getBytes(UTF_8)), 0, 16);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
