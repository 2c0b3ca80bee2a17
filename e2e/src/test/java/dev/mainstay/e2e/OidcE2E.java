package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/tasks/oidc.md with Dex and kubelogin. */
final class OidcE2E {
  private static final Cluster CLUSTER = new Cluster("demo-oidc", Program.here());
  private static final Path TOOLS =
      Path.of(System.getenv("XDG_CACHE_HOME"), "mainstay", "oidc", "bin");

  /** The hash is that of "password". */
  private static String dexConfig(String issuer) {
    return """
    issuer: %s
    storage: {type: memory}
    web: {https: ':5556', tlsCert: /srv/ca.pem, tlsKey: /srv/key.pem}
    expiry: {idTokens: 30s}
    oauth2: {passwordConnector: local}
    staticClients: [{id: kubernetes, name: Kubernetes, public: true}]
    enablePasswordDB: true
    staticPasswords:
      - {email: ann@example.com, hash: '$2a$10$2b2cU8CPhOTaGrs1HRQuAueS7JTT5ZHsHSzYiFPm1leZck7Mc8T4W', username: ann, userID: '1', groups: [developers, 'system:masters']}
    """
        .formatted(issuer);
  }

  @AfterEach
  void delete() {
    CLUSTER.down();
  }

  /** The code blocks of the page in {@code language}, for this cluster and its issuer. */
  private static List<String> blocks(String language, String issuer) throws IOException {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(Files.readString(Path.of("../docs/tasks/oidc.md")))
        .results()
        .map(block ->
            block
                .group(1)
                .replace("https://login.example.com", issuer)
                .replace("demo-", "demo-oidc-"))
        .toList();
  }

  @Test
  void aPersonHasTheRoleOfTheirGroupUntilTheIssuerRemovesThem(@TempDir Path scratch)
      throws IOException {
    CLUSTER.down();
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(0), PlaygroundProgress.SILENT);
    String address = CLUSTER.playground.host(new NodeName("m1")).address().value();
    String issuer = "https://" + address + ":5556";
    Path file = CLUSTER.playground.clusterFile();
    CLUSTER.copy(TOOLS.resolve("dex"), "m1", "/srv/dex");
    CLUSTER.copy(Files.writeString(scratch.resolve("dex.yaml"), dexConfig(issuer)), "m1", "/srv");
    Files.writeString(
        file.resolveSibling("ca.pem"),
        CLUSTER.on(
            "m1",
            """
            cd /srv
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=dex -addext subjectAltName=IP:%s -keyout key.pem -out ca.pem &&
              systemd-run -q -u dex /srv/dex serve /srv/dex.yaml && cat ca.pem
            """
                .formatted(address)));
    Files.writeString(
        file,
        blocks("yaml", issuer).getFirst() + "  oidc-ca-file: ca.pem\n",
        StandardOpenOption.APPEND);

    Program.script(scratch.resolve("mainstay"));
    Files.createSymbolicLink(scratch.resolve("kubectl-oidc_login"), TOOLS.resolve("kubelogin"));
    Program shell =
        new Program(
            Map.of(
                "PATH",
                scratch + ":" + Kubectl.BINARY.getParent() + ":" + System.getenv("PATH"),
                "KUBECONFIG",
                scratch.resolve("admin.conf").toString(),
                "KUBECACHEDIR",
                scratch.toString(),
                "NO_PROXY",
                address),
            _ ->
                List.of(
                    "bash", "-ec", "cd \"$0\"; eval \"$1\"", file.resolveSibling("").toString()));
    CLUSTER.succeeds("apply", "--yes");
    CLUSTER.succeeds("kubeconfig", "--out", scratch.resolve("admin.conf").toString());
    List<String> commands = blocks("sh", issuer);
    // A password takes the place of the browser.
    String headless =
        " --exec-arg={--username=ann@example.com,--password=password,--certificate-authority=$PWD/ca.pem,--token-cache-dir=$KUBECACHEDIR}";
    Program.Result prepared = shell.run(commands.get(0) + commands.get(1).strip() + headless);
    assertThat(prepared.exit()).as(prepared.toString()).isZero();
    assertThat(file.resolveSibling("team.conf")).content().doesNotContain("client-key");

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(shell.run(commands.get(2)).toString())
                .contains("oidc:ann@example.com", "oidc:developers"));
    String kubectl = "kubectl --kubeconfig team.conf get -A ";
    assertThat(shell.run(kubectl + "pods").out()).contains("coredns");
    assertThat(shell.run(kubectl + "secrets").err()).contains("Forbidden");

    CLUSTER.on("m1", "sed -i s/ann@/bob@/ /srv/dex.yaml; systemctl restart dex");
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() ->
            assertThat(shell.run(kubectl + "pods").err()).contains("Invalid username or password"));
    CLUSTER.on("m1", "systemctl stop dex");
    CLUSTER.applyChangesNothing();
  }
}
