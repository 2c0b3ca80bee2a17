package dev.mainstay.e2e;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Forwards SSH over one shared link of 20 Mbit/s with a round trip of 30 ms, for bench/provision.
 * Not every kernel has netem.
 */
final class SlowLink {
  private static final long NANOS_PER_BYTE = 400;
  private static final long DELAY = Duration.ofMillis(15).toNanos();

  private SlowLink() {}

  /** For each host's address, such as 10.77.0.11, it listens on port 2222 of 127.77.0.11. */
  public static void main(String[] hosts) throws IOException, InterruptedException {
    AtomicLong up = new AtomicLong(System.nanoTime());
    AtomicLong down = new AtomicLong(System.nanoTime());
    for (String host : hosts) {
      ServerSocket server =
          new ServerSocket(2222, 0, InetAddress.ofLiteral(host.replaceFirst("\\d+", "127")));
      start(() -> {
        while (true) {
          Socket client = server.accept();
          Socket target = new Socket(InetAddress.ofLiteral(host), 22);
          start(() -> forward(client, target, up));
          start(() -> forward(target, client, down));
        }
      });
    }
    Thread.currentThread().join();
  }

  private static void start(Callable<?> task) {
    Thread.startVirtualThread(new FutureTask<>(task));
  }

  /** {@code busy} is the time until which this direction of the link is in use. */
  private static boolean forward(Socket from, Socket to, AtomicLong busy)
      throws IOException, InterruptedException {
    BlockingQueue<Map.Entry<Long, byte[]>> inFlight = new ArrayBlockingQueue<>(16);
    to.setTcpNoDelay(true);
    start(() -> {
      try (to) {
        for (var next = inFlight.take(); next.getValue().length > 0; next = inFlight.take()) {
          Thread.sleep(Duration.ofNanos(next.getKey() - System.nanoTime()));
          to.getOutputStream().write(next.getValue());
        }
        return true;
      }
    });
    InputStream in = from.getInputStream();
    byte[] buffer = new byte[8192];
    try {
      for (int size = in.read(buffer); size > 0; size = in.read(buffer)) {
        long sent =
            busy.accumulateAndGet(
                size * NANOS_PER_BYTE, (until, time) -> Math.max(until, System.nanoTime()) + time);
        inFlight.put(Map.entry(sent + DELAY, Arrays.copyOf(buffer, size)));
      }
    } finally {
      inFlight.put(Map.entry(0L, new byte[0]));
    }
    return true;
  }
}
