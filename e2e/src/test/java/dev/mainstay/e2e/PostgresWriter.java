package dev.mainstay.e2e;

import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Mutable: a client on this machine that inserts ten increasing numbers per second into the table
 * {@code writes}, each in its own transaction. It reaches a Service through an SSH tunnel to a
 * master, so it does not depend on any worker. It reconnects after each failure.
 */
final class PostgresWriter implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 2000;
  private static final Duration RECOVERY = Duration.ofMinutes(2);

  /**
   * What became of the writes.
   *
   * @param missing the acknowledged numbers that are not in the table, in ascending order
   * @param longestGap the longest time between two acknowledgments. It can exceed an outage by the
   *     timeout of two seconds.
   */
  record Report(int acknowledged, List<Long> missing, Duration longestGap) {}

  private record Write(long number, long nanoTime) {}

  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final ConcurrentLinkedQueue<Write> writes = new ConcurrentLinkedQueue<>();
  private final int port = freePort();
  private final ProcessBuilder ssh;
  private volatile String lastFailure = "";

  // Only the clock's thread uses these fields until it has stopped.
  private @Nullable Process tunnel;
  private Socket socket = new Socket();
  private @Nullable PostgresConnection connection;
  private long number;

  private PostgresWriter(Cluster cluster, String master, String serviceAddress) {
    ssh =
        new ProcessBuilder(
                "ssh",
                "-qN",
                "-Fnone",
                "-i" + cluster.playground.keyFile(),
                "-oBatchMode=yes",
                "-oStrictHostKeyChecking=no",
                "-oUserKnownHostsFile=/dev/null",
                "-oExitOnForwardFailure=yes",
                "-oConnectTimeout=5",
                "-oServerAliveInterval=5",
                "-L%d:[%s]:5432".formatted(port, serviceAddress),
                "root@" + cluster.playground.host(new NodeName(master)).address())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
  }

  /** Returns after the first acknowledged write. */
  static PostgresWriter start(Cluster cluster, String master, String serviceAddress) {
    PostgresWriter writer = new PostgresWriter(cluster, master, serviceAddress);
    var _ = writer.clock.scheduleWithFixedDelay(writer::write, 0, 100, TimeUnit.MILLISECONDS);
    try {
      writer.awaitWrite();
      return writer;
    } catch (RuntimeException | AssertionError failed) {
      writer.close();
      throw failed;
    }
  }

  /** The highest number that has been acknowledged. */
  long lastAcknowledged() {
    return List.copyOf(writes).getLast().number();
  }

  /** Waits up to two minutes for the next acknowledged write. */
  void awaitWrite() {
    int before = writes.size();
    await()
        .atMost(RECOVERY)
        .untilAsserted(() -> {
          if (writes.size() == before) {
            throw new AssertionError("no write was acknowledged: " + lastFailure);
          }
        });
  }

  /**
   * Waits for the next acknowledged write, so that a current outage counts in full. Then compares
   * all writes since the start with the table. The writer keeps running.
   */
  Report report() {
    awaitWrite();
    List<Write> acknowledged = List.copyOf(writes);
    Set<String> stored =
        await().atMost(RECOVERY).ignoreExceptions().until(this::storedNumbers, _ -> true);
    List<Long> missing =
        acknowledged.stream()
            .map(Write::number)
            .filter(written -> !stored.contains(written.toString()))
            .toList();
    long gap =
        IntStream.range(1, acknowledged.size())
            .mapToLong(i -> acknowledged.get(i).nanoTime() - acknowledged.get(i - 1).nanoTime())
            .max()
            .orElse(0);
    System.out.printf(
        "e2e: %d acknowledged writes, %d missing, longest gap %.1f s%n",
        acknowledged.size(), missing.size(), gap / 1e9);
    return new Report(acknowledged.size(), missing, Duration.ofNanos(gap));
  }

  @Override
  public void close() {
    clock.close();
    disconnect();
    if (tunnel != null) {
      tunnel.destroy();
    }
  }

  private void write() {
    try {
      if (connection == null) {
        connection = connect();
      }
      // A failed write may have been committed, so its number is not used again.
      number++;
      connection.query("INSERT INTO writes VALUES (" + number + ")");
      writes.add(new Write(number, System.nanoTime()));
    } catch (IOException failed) {
      lastFailure = failed.toString();
      disconnect();
    }
  }

  private PostgresConnection connect() throws IOException {
    if (tunnel == null || !tunnel.isAlive()) {
      tunnel = ssh.start();
    }
    socket = openSocket();
    PostgresConnection opened = new PostgresConnection(socket);
    // The table is missing again if the volume was discarded.
    List<String> highest =
        opened.query(
            """
            SET synchronous_commit = on;
            CREATE TABLE IF NOT EXISTS writes (n bigint PRIMARY KEY);
            SELECT coalesce(max(n), 0) FROM writes
            """);
    number = Math.max(number, Long.parseLong(highest.getFirst()));
    return opened;
  }

  private void disconnect() {
    connection = null;
    try {
      socket.close();
    } catch (IOException failed) {
      lastFailure = failed.toString();
    }
  }

  private Set<String> storedNumbers() throws IOException {
    try (Socket reader = openSocket()) {
      return new HashSet<>(new PostgresConnection(reader).query("SELECT n FROM writes"));
    }
  }

  private Socket openSocket() throws IOException {
    Socket opened = new Socket(InetAddress.getLoopbackAddress(), port);
    opened.setSoTimeout(TIMEOUT_MILLIS);
    return opened;
  }

  private static int freePort() {
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return probe.getLocalPort();
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
