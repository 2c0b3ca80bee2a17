package dev.mainstay.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Mutable: requests the page of the shop five times a second, and places orders as often. Each
 * request has a new connection, verifies the certificate, and is never repeated.
 */
final class Customer implements AutoCloseable {
  static final String DOMAIN = "shop.example.test";

  private static final int TIMEOUT_MILLIS = 8000;

  private final String address;
  private final SSLSocketFactory tls;
  private final Set<String> orders = ConcurrentHashMap.newKeySet();
  private final Queue<Result> results = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();

  record Response(int status, String body, X509Certificate certificate) {}

  /** {@code error} is empty after a success. */
  record Result(boolean isOrder, Instant sent, String error) {}

  /** The failed requests of one kind. */
  record Failures(int total, List<Result> failed) {
    /** Failures that are less than five seconds apart belong to one outage. */
    List<Duration> outages() {
      List<Duration> outages = new ArrayList<>();
      for (int first = 0, last = 0; last < failed.size(); last++) {
        if (last + 1 == failed.size()
            || failed.get(last).sent().plusSeconds(5).isBefore(failed.get(last + 1).sent())) {
          outages.add(
              Duration.between(failed.get(first).sent(), failed.get(last).sent())
                  .plusMillis(200)
                  .truncatedTo(ChronoUnit.MILLIS));
          first = last + 1;
        }
      }
      return outages;
    }

    @Override
    public String toString() {
      return "%d of %d failed, outages %s %s"
          .formatted(
              failed.size(),
              total,
              outages(),
              failed.stream()
                  .collect(
                      Collectors.groupingBy(
                          Result::error,
                          Collectors.mapping(
                              Result::sent,
                              Collectors.collectingAndThen(
                                  Collectors.toList(),
                                  times -> times.getFirst() + " to " + times.getLast())))));
    }
  }

  record Report(Failures pages, Failures orders) {}

  /** {@code trusted} are PEM files. */
  Customer(String address, Path... trusted) throws IOException, GeneralSecurityException {
    this.address = address;
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    for (Path file : trusted) {
      try (InputStream pem = Files.newInputStream(file)) {
        store.setCertificateEntry(
            file.toString(), CertificateFactory.getInstance("X.509").generateCertificate(pem));
      }
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    tls = context.getSocketFactory();
  }

  void start() {
    var _ =
        clock.scheduleAtFixedRate(
            () -> List.of(false, true).forEach(isOrder -> requests.execute(() -> request(isOrder))),
            0,
            200,
            TimeUnit.MILLISECONDS);
  }

  private void request(boolean isOrder) {
    Instant sent = Instant.now();
    String error;
    try {
      Response response = send(DOMAIN, isOrder ? "POST /orders?item=tea" : "GET /", "");
      error = response.status() == 200 ? "" : "status " + response.status();
      if (isOrder && error.isEmpty()) {
        orders.add(response.body().strip());
      }
    } catch (IOException failed) {
      error = failed.toString();
    }
    results.add(new Result(isOrder, sent, error));
  }

  /** {@code headers} are whole lines. */
  Response send(String domain, String request, String headers) throws IOException {
    try (Socket plain = new Socket()) {
      plain.setSoTimeout(TIMEOUT_MILLIS);
      plain.connect(new InetSocketAddress(InetAddress.ofLiteral(address), 443), TIMEOUT_MILLIS);
      try (SSLSocket socket = (SSLSocket) tls.createSocket(plain, domain, 443, true)) {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket
            .getOutputStream()
            .write(
                "%s HTTP/1.0\r\nHost: %s\r\nContent-Length: 0\r\n%s\r\n"
                    .formatted(request, domain, headers)
                    .getBytes(UTF_8));
        String[] parts =
            new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
        // A resumed session would not show the current certificate.
        socket.getSession().invalidate();
        if (parts.length < 2) {
          throw new EOFException("the response is truncated");
        }
        return new Response(
            Integer.parseInt(parts[0].substring(9, 12)),
            parts[1],
            (X509Certificate) socket.getSession().getPeerCertificates()[0]);
      }
    }
  }

  Set<String> acknowledgedOrders() {
    return Set.copyOf(orders);
  }

  /**
   * Waits until all requests have succeeded for a while, and reports those since the last report.
   */
  Report report() {
    Instant end = Instant.now();
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> {
          List<Result> later =
              results.stream().filter(result -> result.sent().isAfter(end)).toList();
          return later.size() > 100
              && later.stream()
                  .skip(later.size() - 100)
                  .allMatch(result -> result.error().isEmpty());
        });
    List<Result> all =
        Stream.generate(results::poll)
            .takeWhile(Objects::nonNull)
            .sorted(Comparator.comparing(Result::sent))
            .toList();
    return new Report(failures(all, false), failures(all, true));
  }

  private static Failures failures(List<Result> all, boolean isOrder) {
    List<Result> ofKind = all.stream().filter(result -> result.isOrder() == isOrder).toList();
    return new Failures(
        ofKind.size(), ofKind.stream().filter(result -> !result.error().isEmpty()).toList());
  }

  @Override
  public void close() {
    clock.shutdownNow();
    requests.close();
  }
}
