package dev.mainstay.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.sun.net.httpserver.HttpServer;
import dev.mainstay.server.accounts.Oidc;
import dev.mainstay.server.storage.Documents;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A provider whose ID token has no name and no groups. The one in {@link SignInIT} cannot leave
 * them out.
 */
final class UserInfoIT {
  private final Map<String, Object> responses = new ConcurrentHashMap<>();
  private final ECKey key;
  private final HttpServer provider;
  private final String issuer;

  UserInfoIT() throws IOException, JOSEException {
    key = new ECKeyGenerator(Curve.P_256).generate();
    provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    issuer = "http://127.0.0.1:" + provider.getAddress().getPort();
    responses.put(
        "/.well-known/openid-configuration",
        Map.of(
            "issuer",
            issuer,
            "subject_types_supported",
            List.of("public"),
            "authorization_endpoint",
            issuer + "/authorize",
            "token_endpoint",
            issuer + "/token",
            "userinfo_endpoint",
            issuer + "/user",
            "jwks_uri",
            issuer + "/keys"));
    responses.put("/keys", new JWKSet(key).toJSONObject());
    provider.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Content-Type", "application/json");
          exchange.sendResponseHeaders(200, 0);
          exchange
              .getResponseBody()
              .write(
                  Documents.write(responses.getOrDefault(exchange.getRequestURI().getPath(), ""))
                      .getBytes(UTF_8));
          exchange.close();
        });
    provider.start();
  }

  @AfterEach
  void stop() {
    provider.stop(0);
  }

  private void signIn(FormClient browser, String subjectOfUserInfo) throws JOSEException {
    String url = browser.get("/login/oidc").headers().firstValue("Location").orElseThrow();
    long now = Instant.now().getEpochSecond();
    JWSObject token =
        new JWSObject(
            new JWSHeader(JWSAlgorithm.ES256),
            new Payload(
                Map.of(
                    "iss",
                    issuer,
                    "sub",
                    "1f3a",
                    "aud",
                    "mainstay",
                    "iat",
                    now,
                    "exp",
                    now + 600,
                    "nonce",
                    url.replaceFirst(".*nonce=([^&]+).*", "$1"))));
    token.sign(new ECDSASigner(key));
    responses.put(
        "/token",
        Map.of("token_type", "Bearer", "access_token", "opaque", "id_token", token.serialize()));
    responses.put(
        "/user",
        Map.of("sub", subjectOfUserInfo, "preferred_username", "ann", "roles", List.of("sre")));
    assertThat(
            browser
                .get(
                    "/login/oidc/callback?code=1&state="
                        + url.replaceFirst(".*state=([^&]+).*", "$1"))
                .body())
        .isEmpty();
  }

  @Test
  @Tag("postgres")
  void aUserGetsAReadableNameAndKeepsRolesTokensAndAuthorship(@TempDir Path directory)
      throws JOSEException {
    Oidc.Settings oidc =
        new Oidc.Settings(
            issuer, "mainstay", Optional.empty(), Optional.of("preferred_username"), "roles");
    try (RunningServer running =
        new RunningServer(
            RunningServer.storage(directory, Engine.POSTGRES.newUrl()), Optional.of(oidc))) {
      running.addCluster("demo");
      running.api.call("PUT", "/grants", "subject", "group:sre", "role", "viewer");
      FormClient browser = new FormClient(running.server.url());
      signIn(browser, "someone else");
      running.api.call("PUT", "/clusters/demo/grants", "subject", "oidc:1f3a", "role", "operator");
      ApiClient api = browser.api();
      api.post("/clusters/demo/changes/upgrade", "version", "1.37.2");

      signIn(browser, "1f3a");
      assertThat(api.get("/account").toString())
          .contains("oidc:ann", "\"*\":\"viewer\"", "\"demo\":\"operator\"");
      for (String list : List.of("runs", "revisions")) {
        assertThat(api.get("/clusters/demo/" + list).toString())
            .contains("oidc:ann")
            .doesNotContain("1f3a");
      }
    }
  }
}
