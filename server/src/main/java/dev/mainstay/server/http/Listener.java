package dev.mainstay.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.model.Failure;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.server.work.Log;
import io.helidon.common.pki.PemReader;
import io.helidon.common.tls.Tls;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Method;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.WebServerConfig;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/** Serves routes with Helidon. Every request passes the {@link Gate}. */
public final class Listener implements AutoCloseable {
  private static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src"
              + " 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'",
          "X-Content-Type-Options",
          "nosniff",
          "Referrer-Policy",
          "same-origin",
          "Cross-Origin-Resource-Policy",
          "same-origin",
          "Cache-Control",
          "no-store");

  /** The logging library forgets the level of a logger that nothing refers to. */
  private static final Logger HELIDON = Logger.getLogger("io.helidon");

  private final Exposure exposure;
  private final Gate gate;
  private final ErrorPages errorPages;
  private final Log log;
  private final WebServer server;

  /** Shows errors to browsers. */
  @FunctionalInterface
  public interface ErrorPages {
    /** A whole page, or with {@code isPart} only the message for a form. */
    String render(ErrorBody.Cause error, boolean isPart);
  }

  /**
   * Starts to listen.
   *
   * @throws Failure.Failed if the port or the TLS files cannot be used
   */
  public Listener(
      Exposure exposure, List<Route> routes, Gate gate, ErrorPages errorPages, Log log) {
    this.exposure = exposure;
    this.gate = gate;
    this.errorPages = errorPages;
    this.log = log;
    HELIDON.setLevel(Level.OFF);
    HttpRouting.Builder routing = HttpRouting.builder();
    for (Route route : routes) {
      routing.route(
          Method.create(route.method()),
          route.path(),
          (request, response) -> send(request, response, handle(route, request)));
    }
    routing.any((request, response) ->
        send(
            request,
            response,
            failure(
                request,
                Rejected.notFound("this combination of method and path"),
                isApi(request))));
    WebServerConfig.Builder config =
        WebServer.builder()
            .host(exposure.address().value())
            .port(exposure.port())
            .shutdownHook(false)
            .shutdownGracePeriod(Duration.ofMillis(200))
            .featuresDiscoverServices(false)
            .maxTcpConnections(4096)
            .routing(routing);
    exposure.tls().ifPresent(files -> config.tls(tls(files)));
    this.server = start(config);
  }

  private WebServer start(WebServerConfig.Builder config) {
    // Helidon does not report why it cannot bind a port.
    try (ServerSocket probe =
        new ServerSocket(
            exposure.port(), 1, InetAddress.getByAddress(exposure.address().bytes()))) {
      config.port(probe.getLocalPort());
    } catch (IOException failed) {
      throw cannotListen(String.valueOf(failed.getMessage()));
    }
    WebServer started = config.build().start();
    if (!started.isRunning()) {
      throw cannotListen("the port cannot be opened");
    }
    return started;
  }

  private Failure cannotListen(String why) {
    return new Failure.Failed(
        ListenError.CANNOT_LISTEN,
        "cannot listen on " + exposure.address().withPort(exposure.port()) + ": " + why,
        "Choose another address or port with `--listen`.");
  }

  private static Tls tls(Exposure.TlsFiles files) {
    try (InputStream certificate = Files.newInputStream(files.certificate())) {
      return Tls.builder()
          .privateKeyCertChain(PemReader.readCertificates(certificate))
          .privateKey(privateKey(files.key()))
          .build();
    } catch (IOException | RuntimeException unusable) {
      throw new Failure.Failed(
          ListenError.TLS_FILES_UNUSABLE,
          "cannot use the certificate %s with the key %s: %s"
              .formatted(files.certificate(), files.key(), FileErrors.reason(unusable)),
          "Both files must exist, be readable, and be in PEM format. The key must not have a"
              + " passphrase.");
    }
  }

  private static PrivateKey privateKey(Path file) throws IOException {
    try (PEMParser parser = new PEMParser(Files.newBufferedReader(file))) {
      for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
        if ((next instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : next)
            instanceof PrivateKeyInfo key) {
          return new JcaPEMKeyConverter()
              .setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC")
              .getPrivateKey(key);
        }
      }
      throw new IOException("the file contains no private key");
    }
  }

  private Reply handle(Route route, ServerRequest request) {
    try {
      return gate.handle(route, request);
    } catch (InterruptedException closing) {
      return Reply.NO_CONTENT.withStatus(503);
    } catch (RuntimeException failed) {
      return failure(request, failed, route.contract().isPresent());
    }
  }

  private static boolean isApi(ServerRequest request) {
    return request.prologue().uriPath().path().startsWith("/api/");
  }

  private Reply failure(ServerRequest request, RuntimeException failed, boolean isApi) {
    String path = request.prologue().uriPath().rawPath();
    ErrorBody.Cause error =
        ErrorBody.causeOf(failed)
            .orElseGet(() -> {
              log.unexpected("The request for " + path, failed);
              return ErrorBody.internalCause();
            });
    if (isApi) {
      return Reply.json(new ErrorBody(error)).withStatus(error.status());
    }
    boolean isPart = Gate.isFromScript(request);
    if (error.code().equals(RequestError.SIGN_IN_REQUIRED.id())
        && request.prologue().method().equals(Method.GET)) {
      // The path of a part is not a page to return to.
      return isPart
          ? Reply.NO_CONTENT.withHeader("HX-Refresh", "true")
          : Reply.redirect("/login?next=" + URLEncoder.encode(path, UTF_8));
    }
    return Reply.html(errorPages.render(error, isPart)).withStatus(error.status());
  }

  private void send(ServerRequest request, ServerResponse response, Reply reply) {
    Map<String, String> headers = new HashMap<>(HEADERS);
    headers.putAll(reply.headers());
    int status = reply.status();
    if (status == 303 && Gate.isFromScript(request)) {
      headers.put("HX-Redirect", headers.remove("Location"));
      status = 204;
    }
    if (!reply.type().isEmpty()) {
      headers.put("Content-Type", reply.type());
    }
    if (status >= 400 && request.content().hasEntity() && !request.content().consumed()) {
      headers.put("Connection", "close");
    }
    headers.forEach(response::header);
    for (Reply.Cookie cookie : reply.cookies()) {
      response
          .headers()
          .add(
              HeaderValues.create(
                  HeaderNames.SET_COOKIE,
                  "%s=%s; Path=/; Max-Age=%s; HttpOnly; SameSite=Lax%s"
                      .formatted(
                          cookie.name(),
                          cookie.value(),
                          cookie.age().toSeconds(),
                          exposure.isEncrypted() ? "; Secure" : "")));
    }
    response.status(status);
    switch (reply.body()) {
      case Reply.Text(String text) when text.isEmpty() -> response.send();
      case Reply.Text(String text) -> response.send(text.getBytes(UTF_8));
      case Reply.Streamed body -> stream(request, body, response);
    }
  }

  /** A failure drops the connection, so that the client cannot mistake a part for the whole. */
  private void stream(ServerRequest request, Reply.Streamed body, ServerResponse response) {
    try {
      OutputStream out = new BufferedOutputStream(response.outputStream(), 64 << 10);
      body.writeTo(out);
      out.close();
    } catch (IOException | RuntimeException failed) {
      log.line(
          "The download of "
              + request.prologue().uriPath().rawPath()
              + " was interrupted: "
              + failed);
      throw new CloseConnectionException("the download was interrupted", failed);
    }
  }

  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    server.stop();
  }
}
