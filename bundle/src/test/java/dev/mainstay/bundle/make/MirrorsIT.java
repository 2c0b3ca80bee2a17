package dev.mainstay.bundle.make;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.Network;
import dev.mainstay.model.Failure;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.UpstreamSpec;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Mirrors with credentials, private CAs and rate limits. */
final class MirrorsIT extends FetchTestBase {
  private static final String BASIC =
      "Basic " + Base64.getEncoder().encodeToString(FakeUpstream.utf8("ann:sesame"));

  private void logInWith(Map<String, String> environment) {
    server.protect("/proxy", BASIC);
    upstream =
        server.upstream(
            "/proxy",
            Optional.of(
                new UpstreamSpec.Login("ann", new SecretSource.FromEnvironment("PASSWORD"))),
            environment);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void logsInToFileMirrorsAndRegistries(boolean hasTokens) {
    logInWith(Map.of("PASSWORD", "sesame"));
    if (!hasTokens) {
      server.withoutTokens();
    }

    assertThat(fetch(PINS).verify()).isEmpty();
    assertThat(server.requests("/token").isEmpty()).isEqualTo(!hasTokens);
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1"})
  void sendsNoCredentialsAfterARedirectOutOfTheMirror(String host) {
    logInWith(Map.of("PASSWORD", "sesame"));
    server.replace("/storage/kubeadm", server.content("/proxy" + KUBEADM));
    server.fault(
        "/proxy" + KUBEADM,
        (exchange, _) -> {
          exchange.getResponseHeaders().set("Location", server.address(host) + "/storage/kubeadm");
          FakeUpstream.send(exchange, 302, new byte[0]);
          return true;
        });

    fetch(PINS);

    assertThat(server.requests("/storage/kubeadm").getFirst().authorization()).isEmpty();
  }

  @Test
  void namesTheKeyOfAWrongPasswordButNotThePassword() {
    logInWith(Map.of("PASSWORD", "barley"));

    assertThatThrownBy(() -> fetch(PINS))
        .hasMessageContaining("HTTP 401")
        .hasMessageContaining(
            "Check the username and password of the mirror set in `upstream.mirrors` for dl.k8s.io")
        .hasMessageNotContaining("barley");
  }

  @Test
  void reportsAMissingPasswordBeforeTheFirstRequest() {
    logInWith(Map.of());

    assertThatThrownBy(() -> fetch(PINS))
        .isInstanceOf(Failure.InvalidFile.class)
        .hasMessageContaining("upstream.mirrors.dl.k8s.io.password: the environment variable");
    assertThat(server.requests()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "https://a.example, https://a.example/v2",
    "https://a.example:8443/project, https://a.example:8443/v2/project",
    "https://a.example/repository/docker/v2, https://a.example/repository/docker/v2"
  })
  void findsTheApiOfARegistryMirror(URI mirror, URI api) {
    UpstreamSpec spec =
        new UpstreamSpec(
            Map.of(), Map.of("ghcr.io", new UpstreamSpec.Mirror(mirror, Optional.empty())));

    assertThat(new Upstream(spec, Map.of()).registry("ghcr.io")).isEqualTo(api);
    assertThat(new Upstream(spec, Map.of()).registry("registry.k8s.io"))
        .hasToString("https://registry.k8s.io/v2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SSL_CERT_FILE", "SSL_CERT_DIR"})
  void trustsTheCasThatTheEnvironmentNames(String variable) throws Exception {
    Path cas = Files.createDirectory(directory.resolve("cas"));
    Path file =
        Files.writeString(
            cas.resolve("private.pem"),
            "# a comment\n-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
                + "-----BEGIN CERTIFICATE-----\n"
                + Base64.getMimeEncoder().encodeToString(keys.getCertificate("server").getEncoded())
                + "\n-----END CERTIFICATE-----\n");
    network = Network.of(Map.of(variable, (variable.endsWith("DIR") ? cas : file).toString()));

    assertThat(fetch(PINS).verify()).isEmpty();
  }

  @Test
  void refusesACaFileWithoutCertificates() {
    assertThatThrownBy(() -> Network.of(Map.of("SSL_CERT_FILE", directory + "/missing.pem")))
        .isInstanceOf(BundleException.class)
        .hasMessageContaining("missing.pem cannot be read or contains no PEM certificate");
  }

  private void limitRate(int responses) {
    server.fault(
        KUBEADM,
        (exchange, _) -> {
          if (server.requests(KUBEADM).size() > responses) {
            return false;
          }
          FakeUpstream.send(exchange, 429, FakeUpstream.utf8("slow down"));
          return true;
        });
  }

  @Test
  void waitsOutARateLimitAndSaysSo() {
    limitRate(7);

    assertThat(fetch(PINS).verify()).isEmpty();
    assertThat(notes)
        .hasSize(7)
        .last()
        .asString()
        .contains("rate limited (HTTP 429); retry 7 of 7");
  }

  @Test
  void givesUpOnARateLimitThatDoesNotEnd() {
    limitRate(Integer.MAX_VALUE);

    assertThatThrownBy(() -> fetch(PINS))
        .hasMessageContaining("failed 8 times in a row")
        .hasMessageContaining("Wait until the rate limit resets");
  }
}
