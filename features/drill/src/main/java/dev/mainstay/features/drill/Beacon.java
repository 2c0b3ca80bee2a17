package dev.mainstay.features.drill;

import dev.mainstay.endpoint.Route;
import dev.mainstay.endpoint.Tunnel;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.NodeSpec;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;

/**
 * Mutable: updates a ConfigMap continuously through one master, so that watchers receive a steady
 * stream of events. Closing it deletes the ConfigMap.
 */
final class Beacon implements AutoCloseable {
  private static final String NAMESPACE = "kube-system";
  static final String NAME = "mainstay-drill";
  static final String CONFIG_MAPS = "/api/v1/namespaces/" + NAMESPACE + "/configmaps";

  private static final Duration PERIOD = Duration.ofMillis(200);
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** Where either end is busy, the first connection takes long. */
  private static final Duration FIRST = Duration.ofSeconds(30);

  private final Tunnel tunnel;
  private final HttpClient client;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private volatile boolean closed;

  private Beacon(Tunnel tunnel, SSLContext tls) {

    this.tunnel = tunnel;
    this.client =
        HttpClient.newBuilder().sslContext(tls).connectTimeout(FIRST).executor(threads).build();
  }

  /**
   * Makes the ConfigMap and begins.
   *
   * @param route to the masters' APIs
   * @throws IOException if the master does not take it
   */
  static Beacon start(NodeSpec master, Route route, SSLContext tls)
      throws IOException, InterruptedException {
    Beacon beacon = new Beacon(Tunnel.open(master, route), tls);
    try {
      // server-side apply makes what is not there
      beacon.send("application/apply-patch+yaml", "&force=true", 0, FIRST);
    } catch (IOException refused) {
      beacon.end();
      throw refused;
    }
    beacon.threads.execute(beacon::run);
    return beacon;
  }

  private void run() {
    AtomicLong number = new AtomicLong();
    try {
      Wait.forever()
          .every(PERIOD)
          .untilTrue(() -> {
            if (closed) {
              return true;
            }
            long beat = number.incrementAndGet();
            // A write to a failed leader may hang, so the next one does not wait for it.
            threads.execute(() -> tryBeat(beat));
            return false;
          });
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void tryBeat(long number) {
    try {
      // a merge makes nothing: one that is under way when the ConfigMap goes does not bring it back
      send("application/merge-patch+json", "", number, PATIENCE);
    } catch (IOException passing) {
      // an election: the next one may be heard
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(String patch, String query, long number, Duration patience)
      throws IOException, InterruptedException {
    String body =
        """
        {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "%s", "namespace": "%s"}, "data": {"beat": "%d"}}\
        """
            .formatted(NAME, NAMESPACE, number);
    HttpResponse<String> response =
        client.send(
            request("?fieldManager=mainstay" + query)
                .header("Content-Type", patch)
                .timeout(patience)
                .method("PATCH", HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    int status = response.statusCode();
    if (status != HttpURLConnection.HTTP_OK && status != HttpURLConnection.HTTP_CREATED) {
      throw new IOException("status " + status + ": " + response.body());
    }
  }

  private HttpRequest.Builder request(String query) {
    String url = "https://127.0.0.1:" + tunnel.port() + CONFIG_MAPS + "/" + NAME + query;
    return HttpRequest.newBuilder(URI.create(url)).timeout(PATIENCE);
  }

  private void end() {
    closed = true;
    client.shutdownNow();
    tunnel.close();
    threads.shutdownNow();
  }

  @Override
  public void close() {
    closed = true;
    try {
      client.send(request("").DELETE().build(), HttpResponse.BodyHandlers.discarding());
    } catch (IOException left) {
      // a small ConfigMap stays, which the next drill takes over
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } finally {
      end();
    }
  }
}
