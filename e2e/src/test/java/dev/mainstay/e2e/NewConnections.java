package dev.mainstay.e2e;

import static org.awaitility.Awaitility.await;

import dev.mainstay.cluster.access.ClientTls;
import dev.mainstay.cluster.access.Credentials;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Secret;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;

/**
 * Mutable: a client on this machine that opens ten new connections to an API address per second.
 */
final class NewConnections implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final SSLContext tls;
  private final HttpRequest request;
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final List<Instant> answers = new CopyOnWriteArrayList<>();

  /** Returns after the first answer at {@code hostAndPort}. */
  NewConnections(Cluster cluster, String hostAndPort) {
    JsonNode kubeconfig = cluster.look("kubeconfig", "-o", "json").json();
    tls =
        ClientTls.of(
                new Credentials(
                    Optional.empty(),
                    new NodeName("any"),
                    kubeconfig.findValue("certificate-authority-data").asString(),
                    kubeconfig.findValue("client-certificate-data").asString(),
                    Secret.of(kubeconfig.findValue("client-key-data").asString())))
            .context();
    request =
        HttpRequest.newBuilder(URI.create("https://" + hostAndPort + "/version"))
            .timeout(TIMEOUT)
            .build();
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> {
          failures.clear();
          send();
          return failures.isEmpty();
        });
    var _ =
        clock.scheduleAtFixedRate(
            () -> requests.execute(this::send), 0, 100, TimeUnit.MILLISECONDS);
  }

  private void send() {
    HttpClient client =
        HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1).build();
    try {
      int status = client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
      if (status == 200) {
        answers.add(Instant.now());
      } else {
        failures.add(Instant.now() + " status " + status);
      }
    } catch (IOException | InterruptedException failed) {
      failures.add(Instant.now() + " " + failed);
    } finally {
      client.shutdownNow();
    }
  }

  /** Waits for the next answer, and returns the longest time between two answers so far. */
  Duration longestGap() {
    int before = answers.size();
    await().atMost(Duration.ofSeconds(30)).until(() -> answers.size() > before);
    List<Instant> sorted = answers.stream().sorted().toList();
    return IntStream.range(1, sorted.size())
        .mapToObj(i -> Duration.between(sorted.get(i - 1), sorted.get(i)))
        .max(Duration::compareTo)
        .orElseThrow();
  }

  /** Stops, and returns why each failed request failed. */
  List<String> failures() {
    close();
    System.out.printf(
        "e2e: %s: %d answers, %d failures%n", request.uri(), answers.size(), failures.size());
    return List.copyOf(failures);
  }

  @Override
  public void close() {
    clock.close();
    requests.close();
  }
}
