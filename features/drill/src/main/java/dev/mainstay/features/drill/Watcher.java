package dev.mainstay.features.drill;

import dev.mainstay.endpoint.Route;
import dev.mainstay.endpoint.Tunnel;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.drill.Sample.Kind;
import dev.mainstay.model.NodeSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * Mutable: a client of one node's local proxy that behaves like the pods and the kubelet there. It
 * sends a request on a persistent connection every 100 ms and one on a new connection every 250 ms,
 * and it watches an object that changes continuously.
 *
 * <p>It runs on the control machine and connects through SSH to the node's 127.0.0.1, so hosts need
 * no extra program. Its timings include the SSH round trip.
 */
final class Watcher implements AutoCloseable {
  private static final Duration KEPT_PERIOD = Duration.ofMillis(100);
  private static final Duration NEW_PERIOD = Duration.ofMillis(250);
  private static final Duration AGAIN = Duration.ofMillis(20);
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final SSLContext tls;
  private final Stopwatch stopwatch;
  private final Tunnel tunnel;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpClient keeping;
  private final HttpClient watching;
  private final List<Sample> samples = Collections.synchronizedList(new ArrayList<>());
  private final Map<Kind, CountDownLatch> first = new EnumMap<>(Kind.class);
  private volatile boolean closed;
  private volatile Duration lastEvent = Duration.ZERO;

  private Watcher(SSLContext tls, Tunnel tunnel, Stopwatch stopwatch, Kind... kinds) {
    this.tls = tls;
    this.tunnel = tunnel;

    this.stopwatch = stopwatch;
    this.keeping = client(HttpClient.Version.HTTP_2);
    this.watching = client(HttpClient.Version.HTTP_2);
    for (Kind kind : kinds) {
      first.put(kind, new CountDownLatch(1));
    }
  }

  /**
   * Begins to watch.
   *
   * @param route to the nodes' local proxies
   * @param tls the cluster's authority and a client certificate
   * @throws IOException if this machine has no port to give
   */
  static Watcher start(NodeSpec node, Route route, SSLContext tls, Stopwatch stopwatch)
      throws IOException {
    Watcher watcher = new Watcher(tls, Tunnel.open(node, route), stopwatch, Kind.values());
    watcher.threads.execute(() -> watcher.every(KEPT_PERIOD, watcher::kept));
    watcher.threads.execute(() -> watcher.every(NEW_PERIOD, watcher::fresh));
    watcher.threads.execute(watcher::watch);
    return watcher;
  }

  /**
   * Sends only the requests on new connections, and does not wait for one before it sends the next.
   * Without a local proxy, nothing ends a request to a lost master before its timeout.
   */
  static Watcher ofNewConnections(NodeSpec node, Route route, SSLContext tls, Stopwatch stopwatch)
      throws IOException {
    Watcher watcher = new Watcher(tls, Tunnel.open(node, route), stopwatch, Kind.NEW);
    watcher.threads.execute(() -> watcher.every(NEW_PERIOD, watcher::freshInBackground));
    return watcher;
  }

  private void freshInBackground() {
    try {
      threads.execute(this::fresh);
    } catch (RejectedExecutionException stopped) {
      closed = true;
    }
  }

  private HttpClient client(HttpClient.Version version) {
    return HttpClient.newBuilder()
        .sslContext(tls)
        .version(version)
        .connectTimeout(PATIENCE)
        .executor(threads)
        .build();
  }

  /**
   * Waits until everything that it does went well once.
   *
   * @return whether it did within {@code most}
   */
  boolean awaitFirst(Duration most) throws InterruptedException {
    long deadline = System.nanoTime() + most.toNanos();
    for (CountDownLatch latch : first.values()) {
      if (!latch.await(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS)) {
        return false;
      }
    }
    return true;
  }

  /** What was seen so far, in the order in which it ended. */
  List<Sample> samples() {

    return List.copyOf(samples);
  }

  private void add(Kind kind, Duration began, String failure) {
    if (closed) {
      return; // cut by our own end
    }
    Duration now = stopwatch.now();

    samples.add(new Sample(kind, now, now.minus(began), failure));
    if (failure.isEmpty()) {
      first.getOrDefault(kind, new CountDownLatch(0)).countDown();
    }
  }

  private void every(Duration period, Runnable work) {
    while (!closed) {
      long began = System.nanoTime();
      work.run();
      pause(period.minusNanos(System.nanoTime() - began));
    }
  }

  private void pause(Duration pause) {
    try {
      if (pause.isPositive() && !closed) {
        Wait.Timer.SYSTEM.sleep(pause);
      }
    } catch (InterruptedException stopped) {
      closed = true;
    }
  }

  private HttpRequest get(String resource) {
    return HttpRequest.newBuilder(
            URI.create("https://127.0.0.1:" + tunnel.port() + Beacon.CONFIG_MAPS + resource))
        .timeout(PATIENCE)
        .build();
  }

  private void kept() {
    request(Kind.KEPT, keeping);
  }

  private void fresh() {
    HttpClient own = client(HttpClient.Version.HTTP_1_1);
    try {
      request(Kind.NEW, own);
    } finally {
      own.shutdownNow();
    }
  }

  private void request(Kind kind, HttpClient client) {
    Duration began = stopwatch.now();
    try {
      int status =
          client.send(get("/" + Beacon.NAME), HttpResponse.BodyHandlers.discarding()).statusCode();
      add(kind, began, status == HttpURLConnection.HTTP_OK ? "" : "status " + status);
    } catch (IOException failed) {
      add(kind, began, reason(failed));
    } catch (InterruptedException stopped) {
      closed = true;
    }
  }

  private void watch() {
    String resource = "?watch=1&timeoutSeconds=7200&fieldSelector=metadata.name%3D" + Beacon.NAME;
    while (!closed) {
      try {
        HttpResponse<Stream<String>> response =
            watching.send(get(resource), HttpResponse.BodyHandlers.ofLines());
        try (Stream<String> lines = response.body()) {
          if (response.statusCode() == HttpURLConnection.HTTP_OK) {
            Iterator<String> events = lines.iterator();
            while (events.hasNext()) {
              events.next();
              event("");
            }
            event("the watch ended");
          }
        }
      } catch (IOException notBegun) {
        // what does not begin cannot end: that there is no event is what counts
      } catch (UncheckedIOException failed) {
        event(reason(failed));
      } catch (InterruptedException stopped) {
        closed = true;
      }
      pause(AGAIN);
    }
  }

  private void event(String failure) {
    Duration since = lastEvent;
    if (failure.isEmpty()) {
      lastEvent = stopwatch.now();
    }
    add(Kind.EVENT, since.isZero() ? stopwatch.now() : since, failure);
  }

  private static String reason(Throwable failed) {
    String message = String.valueOf(failed.getMessage());
    return message.equals("null") ? failed.getClass().getSimpleName() : message;
  }

  @Override
  public void close() {
    closed = true;
    keeping.shutdownNow();
    watching.shutdownNow();
    tunnel.close();
    threads.shutdownNow();
  }
}
