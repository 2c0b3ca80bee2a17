package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.server.accounts.Oidc;
import dev.mainstay.server.clusters.Allowances;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Exposure;
import dev.mainstay.server.http.Route;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import no.nav.security.mock.oauth2.token.DefaultOAuth2TokenCallback;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ways into the server, and what guards them. */
final class SignInIT {
  @TempDir private Path directory = Path.of("");

  private static HttpResponse<String> signIn(
      FormClient browser, String user, String password, String next) {
    return browser.post(
        "/login", FormClient.encoded("user", user, "password", password, "next", next));
  }

  private static String location(HttpResponse<String> response) {
    return response.headers().firstValue("Location").orElse("none: " + response.body());
  }

  @Test
  void linksPasswordsAndSessionsExpireAndGuessesAreLimited() {
    try (RunningServer running = new RunningServer(directory)) {
      String link = running.server.firstSignInLink().orElseThrow();
      FormClient earlier = FormClient.of(link);
      FormClient browser = new FormClient(running.server.url());
      assertThat(browser.get(link).statusCode()).isEqualTo(401);
      assertThat(signIn(browser, "admin", "", "/").statusCode())
          .as("an account without a password")
          .isEqualTo(401);

      assertThat(running.browser.submit("/account/password", "password", "short").statusCode())
          .isEqualTo(400);
      running.browser.submit("/account/password", "password", RunningServer.PASSWORD);
      assertThat(location(earlier.get("/account"))).isEqualTo("/login?next=%2Faccount");
      assertThat(running.server.firstSignInLink()).isEmpty();
      HttpResponse<String> signedIn =
          signIn(browser, "admin", RunningServer.PASSWORD, "//elsewhere.example");
      assertThat(location(signedIn)).isEqualTo("/");
      assertThat(signedIn.headers().firstValue("Set-Cookie").orElse(""))
          .contains("HttpOnly", "SameSite=Lax");

      for (int i = 0; i < 5; i++) {
        assertThat(signIn(browser, "admin", "wrong", "/").statusCode()).isEqualTo(401);
      }
      assertThat(signIn(browser, "admin", RunningServer.PASSWORD, "/").statusCode()).isEqualTo(429);
      String late = running.storage.signInLink("admin", running.clock);
      running.clock.advance(Duration.ofHours(13));
      assertThat(browser.get(late).statusCode()).isEqualTo(401);
      assertThat(browser.get("/").statusCode()).isEqualTo(303);
      assertThat(location(signIn(browser, "admin", RunningServer.PASSWORD, "/admin")))
          .isEqualTo("/admin");
      running.clock.advance(Duration.ofDays(90));
      running.api.fails("sign-in-required", "GET", "/account");
    }
  }

  @Test
  void forgedMalformedAndOversizedRequestsAreRejected() {
    try (RunningServer running = new RunningServer(directory)) {
      FormClient browser = running.browser;
      for (Route route : running.server.routes()) {
        if (route.method().equals("POST")
            && route.contract().isEmpty()
            && route.access() != Access.PUBLIC
            && !route.path().contains("{cluster}")) {
          assertThat(browser.post(route.path().replaceAll("\\{\\w+}", "1"), "csrf=wrong").body())
              .as(route.path())
              .contains("cross-site-request");
        }
      }
      String form = "csrf=" + browser.csrfToken();
      assertThat(browser.post("/logout", form, "Origin", "https://elsewhere.example").statusCode())
          .isEqualTo(403);
      assertThat(browser.post("/login", "user=admin", "Sec-Fetch-Site", "same-site").statusCode())
          .isEqualTo(403);
      assertThat(browser.get("/api/v1/account").statusCode())
          .as("the API accepts no cookie")
          .isEqualTo(401);
      assertThat(browser.post("/login", "user=" + "x".repeat(70_000)).statusCode()).isEqualTo(413);
      assertThat(browser.post("/login", "user=%zz").statusCode()).isEqualTo(400);
      for (String body :
          List.of(
              "{",
              "[]",
              "{\"nmae\": \"x\"}",
              "{\"name\": 1}",
              "{\"name\": \"a\\u0000\"}",
              "{\"name\": \"A B\"}")) {
        assertThat(running.api.send("POST", "/api/v1/users", body).statusCode())
            .as(body)
            .isEqualTo(400);
      }
    }
  }

  @Test
  void aUserFromOpenIdConnectGetsTheRolesOfTheGroups() throws IOException {
    MockOAuth2Server provider = new MockOAuth2Server();
    provider.start(InetAddress.getLoopbackAddress(), 0);
    // Its first response loads many classes. On a busy machine, that exceeds the console's timeout.
    try (InputStream first = provider.wellKnownUrl("test").url().openStream()) {
      assertThat(first.readAllBytes()).isNotEmpty();
    }
    Oidc.Settings oidc =
        new Oidc.Settings(
            provider.issuerUrl("test").toString(),
            "mainstay",
            Optional.of("secret"),
            Optional.empty(),
            "groups");
    try (RunningServer running =
        new RunningServer(RunningServer.storage(directory, Optional.empty()), Optional.of(oidc))) {
      running.api.call("PUT", "/grants", "subject", "group:sre", "role", "operator");
      Map<String, Object> claims =
          Map.of("email", "ann@example.com", "email_verified", true, "groups", List.of("sre"));
      FormClient browser = new FormClient(running.server.url());
      provider.enqueueCallback(
          new DefaultOAuth2TokenCallback("test", "ann", "JWT", null, claims, 60));
      String callback = location(browser.get(location(browser.get("/login/oidc?next=/account"))));
      assertThat(new FormClient(running.server.url()).get(callback).statusCode())
          .as("in another browser")
          .isEqualTo(401);
      assertThat(browser.get(callback.replaceFirst("state=", "state=x")).statusCode())
          .isEqualTo(401);
      assertThat(location(browser.get(callback))).isEqualTo("/account");
      ApiClient api = browser.api();
      assertThat(api.get("/account").toString())
          .isEqualTo("{\"name\":\"oidc:ann@example.com\",\"roles\":{\"*\":\"operator\"}}");

      provider.enqueueCallback(
          new DefaultOAuth2TokenCallback("test", "mallory", "JWT", null, claims, 60));
      assertThat(browser.get(location(browser.get(location(browser.get("/login/oidc"))))).body())
          .contains("belongs to another identity");
      provider.enqueueCallback(
          new DefaultOAuth2TokenCallback(
              "test", "ann", "JWT", null, Map.of("nonce", "replayed"), 60));
      assertThat(browser.get(location(browser.get(location(browser.get("/login/oidc"))))).body())
          .contains("Unexpected JWT nonce");
      running.clock.advance(Duration.ofDays(8));
      assertThat(api.get("/account").path("roles")).isEmpty();
    } finally {
      provider.shutdown();
    }
  }

  private Server start(Exposure exposure) {
    Server server =
        new Server(
            new ServerSettings(
                RunningServer.storage(directory, Optional.empty()),
                exposure,
                Optional.empty(),
                Optional.empty(),
                new Allowances(List.of(), Optional.empty()),
                Clock.systemUTC(),
                _ -> {}));
    server.start();
    return server;
  }

  @Test
  @Tag("openssl")
  void anotherAddressThanLoopbackNeedsTlsOrAProxy() throws Exception {
    assertThatThrownBy(() ->
            new Exposure(new Address("0.0.0.0"), 0, Optional.empty(), List.of(), Optional.empty()))
        .hasMessageContaining("without TLS");

    Address loopback = RunningServer.LOOPBACK.address();
    int port = RunningServer.freePort();
    FormClient direct = new FormClient("http://127.0.0.1:" + port);
    Optional<String> url = Optional.of("https://mainstay.example.com");
    try (Server _ =
        start(
            new Exposure(
                loopback,
                port,
                Optional.empty(),
                List.of(Cidr.parse("192.0.2.0/24").orElseThrow()),
                url))) {
      assertThat(direct.get("/login").body()).contains("only from its proxy");
    }
    try (Server _ =
        start(
            new Exposure(loopback, port, Optional.empty(), List.of(new Cidr(loopback, 32)), url))) {
      for (int i = 0; i < 6; i++) {
        assertThat(
                direct
                    .post(
                        "/login",
                        "user=admin",
                        "X-Forwarded-For",
                        "198.51.100." + i + ", 203.0.113.1")
                    .statusCode())
            .isEqualTo(i < 5 ? 401 : 429);
      }
      assertThat(direct.post("/login", "user=admin", "X-Forwarded-For", "203.0.113.2").statusCode())
          .isEqualTo(401);
    }

    String openssl =
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out"
            + " tls.crt -subj /CN=test -addext subjectAltName=IP:127.0.0.1";
    assertThat(
            new ProcessBuilder(openssl.split(" ", -1))
                .directory(directory.toFile())
                .start()
                .waitFor())
        .isZero();
    Exposure.TlsFiles files =
        new Exposure.TlsFiles(directory.resolve("tls.crt"), directory.resolve("tls.key"));
    try (Server server =
        start(new Exposure(loopback, 0, Optional.of(files), List.of(), Optional.empty()))) {
      HttpClient client = HttpClient.newBuilder().sslContext(trusting(files.certificate())).build();
      HttpResponse<String> response =
          FormClient.send(
              client,
              HttpRequest.newBuilder(URI.create(server.firstSignInLink().orElseThrow())).build());
      assertThat(response.headers().firstValue("Set-Cookie").orElse("")).endsWith("; Secure");
    }
  }

  private static SSLContext trusting(Path certificate)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry(
        "test",
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(certificate))));
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
