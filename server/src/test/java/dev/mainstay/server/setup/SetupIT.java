package dev.mainstay.server.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.ApiClient;
import dev.mainstay.server.FormClient;
import dev.mainstay.server.MovableClock;
import dev.mainstay.server.RunningServer;
import dev.mainstay.server.clusters.Allowances;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Vault;
import dev.mainstay.server.work.Jobs;
import dev.mainstay.ssh.GeneratedKey;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.SshServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Uses the guide with an SSH server that runs no commands. It has the host key of the server's own
 * machine.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SetupIT {
  private final SshServer sshd = SshServer.setUpDefaultServer();
  private final Set<String> authorized = ConcurrentHashMap.newKeySet();
  private RunningServer running;
  private FormClient browser;
  private Setups setups;
  private String fingerprint;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException, GeneralSecurityException {
    KeyPair hostKey = KeyUtils.generateKeyPair("ssh-ed25519", 256);
    fingerprint = "ssh-ed25519 " + KeyUtils.getFingerPrint(hostKey.getPublic());
    Files.writeString(
        directory.resolve("ssh_host_ed25519_key.pub"),
        PublicKeyEntry.toString(hostKey.getPublic()));
    sshd.setHost("127.0.0.1");
    sshd.setKeyPairProvider(KeyPairProvider.wrap(hostKey));
    sshd.setPublickeyAuthenticator(
        (_, key, _) -> authorized.contains(PublicKeyEntry.toString(key)));
    sshd.start();
    running =
        new RunningServer(
            RunningServer.storage(directory, Optional.empty()),
            Optional.empty(),
            new MovableClock(),
            new Allowances(List.of(), Optional.of(directory)));
    browser = running.browser;
    Database database = Database.sqlite(directory.resolve("data/mainstay.db"));
    setups = new Setups(database, Vault.open(directory.resolve("key"), database));
  }

  @AfterAll
  void stop() throws IOException {
    sshd.stop(true);
    setups.database().close();
    running.close();
  }

  @Test
  void rejectsInvalidValuesWithoutStoringThem() {
    assertThat(browser.get("/add-cluster/create").body()).contains("Addresses of the workers");
    assertThat(hosts(Setup.PATH, "masters", "192.0.2.300").body())
        .contains("is not an IP address or a DNS name");
    assertThat(hosts(Setup.PATH, "masters", " , ").body())
        .contains("the address of a master is missing");
    for (List<String> field :
        List.of(
            List.of("name", "My: cluster"),
            List.of("pods", "many"),
            List.of("workers", "127.0.0.1"),
            List.of("port", "70000"))) {
      assertThat(hosts(Setup.PATH, field.getFirst(), field.getLast()).body())
          .contains("some values are not valid", field.getLast())
          .doesNotContain("cluster.yaml:");
    }
    assertThat(setups.list()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"false", "true"})
  void explainsEachMistakeAndKeepsTheKeyWhileItIsCorrected(String adopts) {
    String path =
        location(
                hosts(
                    Setup.PATH,
                    "adopts",
                    adopts,
                    "port",
                    String.valueOf(RunningServer.freePort()),
                    "sudoPassword",
                    "open sesame"))
            .replace("/ssh-key", "");
    String page = browser.get(path + "/ssh-key").body();
    assertThat(
            page
                + browser.get(path + "/hosts").body()
                + setups.database().list("SELECT value FROM settings", row -> row.text("value")))
        .doesNotContain("PRIVATE", "open sesame");
    assertThat(browser.get(Setup.PATH).body()).contains(path + "/ssh-key");
    assertThat(next(path + "/checks"))
        .contains("was refused", "Check the address and the SSH port");

    location(hosts(path + "/hosts", "adopts", adopts));
    assertThat(next(path + "/checks"))
        .contains(fingerprint, "Confirm and check")
        .doesNotContain("--accept");
    assertThat(next(path + "/host-keys", "trust.127.0.0.1", "ssh-ed25519 SHA256:earlier"))
        .contains("Confirm and check");
    assertThat(next(path + "/host-keys", "trust.127.0.0.1", fingerprint))
        .contains("no key was accepted", "Install the public key");

    authorized.add(page.replaceFirst("(?s).*?(ssh-ed25519 \\S+).*", "$1"));
    assertThat(next(path + "/checks")).contains("node-is-the-server");
    assertThat(location(browser.get(path + "/addons"))).isEqualTo(path + "/checks");
    assertThat(browser.submit(path + "/addons").statusCode()).isEqualTo(409);
    running.api.fails("resource-not-found", "GET", "/clusters/demo");
    location(browser.submit(path + "/delete"));
    assertThat(browser.get(path + "/checks").body()).contains("finished or discarded");
  }

  @Test
  void aCheckedSetupBecomesAClusterThatIsMonitoredOnlyAfterItsFirstRun()
      throws InterruptedException {
    String id = location(hosts(Setup.PATH, "name", "first")).split("/", -1)[3];
    String path = setups.change(id, SetupIT::passed).path();
    assertThat(browser.get(path + "/checks").body()).contains("Passed", "Choose add-ons");
    assertThat(browser.get(path + "/addons").body()).contains("metrics-server");
    assertThat(
            browser
                .submit(path + "/addons", "addons", "load-balancer", "addresses", "some")
                .statusCode())
        .isEqualTo(422);
    assertThat(
            location(
                browser.submit(
                    path + "/addons",
                    "addons",
                    "ingress",
                    "addons",
                    "load-balancer",
                    "addresses",
                    "192.0.2.100-192.0.2.120")))
        .isEqualTo("/clusters/first/runs/1");

    ApiClient api = running.api;
    assertThat(api.get("/clusters/first/revisions/1").toString())
        .contains("ingress: {}", "192.0.2.100-192.0.2.120", "taints: []");
    assertThat(api.get("/clusters/first/secrets").findValuesAsString("name"))
        .containsExactly("ssh-key");
    assertThat(api.get("/clusters/first/host-keys").findValuesAsString("node"))
        .containsExactly("m1");
    assertThat(setups.list()).isEmpty();
    assertThat(hosts(Setup.PATH, "name", "first").statusCode()).isEqualTo(409);

    api.settled(api.get("/clusters/first/runs/1").path("run"), "plan-failed");
    setups.database().update("UPDATE runs SET finished_at = 0");
    setups.database().update("DELETE FROM state_files");
    new FirstRuns(setups.database(), running.clock).expect("first");
    Jobs.Worker check =
        new FirstRuns(setups.database(), running.clock).postponing(_ -> Optional.empty());
    assertThat(check.run("first")).as("the time to which it is postponed").isPresent();
    setups.database().update("UPDATE runs SET finished_at = 1");
    assertThat(check.run("first")).isEmpty();
  }

  private static Setup passed(Setup setup) {
    return setup.withReport(
        new HostsReport(
            Instant.EPOCH,
            Map.of(),
            true,
            List.of(new HostsReport.HostResult("m1", List.of())),
            List.of(),
            Optional.of(
                new HostsReport.ClusterDraft(
                    setup.hosts().files(),
                    "m1 " + GeneratedKey.create().publicKey(),
                    List.of(),
                    List.of()))));
  }

  /** Sends the first form. {@code fields} replace valid values. */
  private HttpResponse<String> hosts(String path, String... fields) {
    return browser.submit(
        path,
        Stream.concat(
                Stream.of(fields),
                Stream.of(
                    "name",
                    "demo",
                    "masters",
                    "127.0.0.1",
                    "user",
                    "root",
                    "port",
                    String.valueOf(sshd.getPort())))
            .toArray(String[]::new));
  }

  /** The page that follows a form. */
  private String next(String path, String... fields) {
    return browser.get(location(browser.submit(path, fields))).body();
  }

  private static String location(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(303);
    return response.headers().firstValue("Location").orElseThrow();
  }
}
