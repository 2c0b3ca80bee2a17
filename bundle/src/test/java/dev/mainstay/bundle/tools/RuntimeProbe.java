package dev.mainstay.bundle.tools;

import dev.mainstay.controller.volumes.bucket.Sha256;
import dev.mainstay.controller.volumes.restic.KeyFile;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.spi.FileSystemProvider;
import java.security.KeyStore;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.TrustManagerFactory;
import tools.jackson.databind.json.JsonMapper;

/** Does on the masters' runtime what the controller needs, and prints a line for each part. */
final class RuntimeProbe {
  static final String PASSWORD = "changeit";

  record Lease(String holder, Instant renewed, List<Integer> votes) {}

  private RuntimeProbe() {}

  /** The arguments are a program that prints a line, and key stores. */
  public static void main(String[] arguments) throws Exception {
    Process child = new ProcessBuilder(arguments[0], "--version").start();
    System.out.println("child " + child.inputReader(StandardCharsets.UTF_8).readLine());
    for (int i = 1; i < arguments.length; i++) {
      System.out.println("https " + requestFromItself(Path.of(arguments[i])));
    }
    JsonMapper json = JsonMapper.shared();
    String text = json.writeValueAsString(new Lease("m1", Instant.EPOCH, List.of(1)));
    System.out.println("json " + json.readValue(text, Lease.class));
    try (InputStream in = RuntimeProbe.class.getResourceAsStream("restic-key.json")) {
      byte[] content = Objects.requireNonNull(in).readAllBytes();
      KeyFile key = KeyFile.parse("keys/" + Sha256.of(content), content).orElseThrow();
      System.out.println("key " + key.hasPassword("secret".getBytes(StandardCharsets.UTF_8)));
    }

    // These load service providers from other modules than java.base.
    System.getLogger("probe").log(System.Logger.Level.INFO, "logged");
    System.out.printf(
        "providers %.1f %s %s %s%n",
        1.0,
        DateTimeFormatter.ofPattern("MMM zzz").format(Instant.EPOCH.atZone(ZoneId.of("CET"))),
        Charset.isSupported("unknown"),
        FileSystemProvider.installedProviders().size());
  }

  private static int requestFromItself(Path keyStore) throws Exception {
    KeyStore store = KeyStore.getInstance(keyStore.toFile(), PASSWORD.toCharArray());
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, PASSWORD.toCharArray());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        SSLServerSocket server =
            (SSLServerSocket)
                tls.getServerSocketFactory()
                    .createServerSocket(0, 1, InetAddress.getLoopbackAddress());
        HttpClient client = HttpClient.newBuilder().sslContext(tls).build()) {
      server.setNeedClientAuth(true);
      Future<Integer> served =
          threads.submit(() -> {
            try (var socket = server.accept()) {
              int read = socket.getInputStream().read(new byte[4096]);
              String response = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
              socket.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
              return read;
            }
          });
      URI uri = URI.create("https://127.0.0.1:" + server.getLocalPort());
      int status =
          client
              .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
              .statusCode();
      return served.get() > 0 ? status : 0;
    }
  }
}
