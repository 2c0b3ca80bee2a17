package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The SSH keys, zones and provider IDs of a cluster that Alice creates. Logins need sudo. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ServerLoginsE2E {
  private static final Cluster CLUSTER = new Cluster("logins", Program.here());

  @TempDir static Path keys = Path.of("");

  @BeforeAll
  static void create() throws IOException {
    CLUSTER.upWithProvider(1, 0);
    for (String owner : List.of("alice", "ci", "bob", "guest")) {
      Program.local("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", owner, "-f", file(owner));
    }
    actAs("alice");
    CLUSTER.applyTwice();
  }

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  private static String file(String owner) {
    return keys.resolve(owner).toString();
  }

  private static String publicKey(String owner) throws IOException {
    return Files.readString(Path.of(file(owner) + ".pub")).strip();
  }

  private static void actAs(String owner) throws IOException {
    CLUSTER.set("ssh", "{user: ops, key: %s}".formatted(file(owner)));
  }

  private static void setKeys(String name, String... publicKeys) throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file,
        Files.readString(file)
            .replaceAll("(?m)^  " + name + ": .*\n", "")
            .replace("provider:\n", "provider:\n  %s: %s\n".formatted(name, List.of(publicKeys))));
  }

  /** What {@code command} prints after a real login; empty if the key is refused. */
  private static String ssh(String owner, String node, String command) {
    String address =
        CLUSTER.playground.hosts().stream()
            .filter(host -> host.name().equals(new NodeName(node)))
            .findFirst()
            .orElseThrow()
            .address()
            .value();
    return Program.local(
            "sh",
            "-c",
            "ssh -qnF none -o BatchMode=yes -o IdentitiesOnly=yes -o StrictHostKeyChecking=no"
                + " -o UserKnownHostsFile=/dev/null -i \"$0\" \"ops@$1\" \"$2\" || true",
            file(owner),
            address,
            command)
        .strip();
  }

  private static List<String> whoCanLogInTo(String node) {
    return Stream.of("alice", "ci", "bob", "guest")
        .filter(owner -> ssh(owner, node, "id -un").equals("ops"))
        .toList();
  }

  @Test
  @Order(1)
  void anExistingServerGetsTheListedKeys() throws IOException {
    CLUSTER.on("m1", "echo '%s' >> ~ops/.ssh/authorized_keys".formatted(publicKey("guest")));
    setKeys("sshKeys", publicKey("ci"), publicKey("bob"));
    assertThat(CLUSTER.mainstay("status").toString()).contains("SSH keys on m1 are not current");
    assertThat(CLUSTER.mainstay("plan").toString()).contains("authorized_keys: add ssh-ed25519");
    assertThat(whoCanLogInTo("m1")).containsExactly("alice", "guest");
    CLUSTER.applyTwice();
    assertThat(whoCanLogInTo("m1")).containsExactly("alice", "ci", "bob", "guest");
  }

  @Test
  @Order(2)
  void aServerFromCiAcceptsTheCreatorFromItsFirstBoot() throws IOException {
    // Release 0.2.0 has stored no administrators.
    String stored = "-n kube-system get configmap mainstay -o json";
    assertThat(CLUSTER.kubectl(stored)).contains("administrators:");
    CLUSTER.on(
        "m1",
        "export KUBECONFIG=/etc/kubernetes/admin.conf; kubectl "
            + stored
            + " | sed -E 's/  administrators:[^-]*- ssh-ed25519 [A-Za-z0-9+/]*\\\\+n//' | kubectl"
            + " replace -f -");
    assertThat(CLUSTER.kubectl(stored)).doesNotContain("administrators:");

    actAs("ci");
    CLUSTER.set("workers", "{w: {count: 1}}");
    CLUSTER.succeeds("apply", "--yes", "--only", "servers/create");
    assertThat(whoCanLogInTo("w1")).containsExactly("alice", "ci", "bob");
    actAs("alice");
    CLUSTER.applyTwice();
    actAs("ci");
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(3)
  void nodesHaveTheZoneAndTheIdOfTheirServer() {
    String query =
        "get nodes -o jsonpath='{range .items[*]}{.metadata.labels.topology\\.kubernetes\\.io/zone}"
            + " {.spec.providerID}{\"\\n\"}{end}'";
    String before = CLUSTER.kubectl(query);
    assertThat(before.lines().distinct())
        .hasSize(2)
        .allMatch(line -> line.matches("[abc] playground://.+"));
    CLUSTER.kubectl("label nodes --all topology.kubernetes.io/zone-");
    CLUSTER.applyTwice();
    assertThat(CLUSTER.kubectl(query)).isEqualTo(before);
  }

  @Test
  @Order(4)
  void onlyTheRemovedAndTheRevokedKeyLoseTheirAccess() throws IOException {
    setKeys("sshKeys", publicKey("ci"));
    setKeys("revokedKeys", publicKey("alice"), publicKey("guest"));
    assertThat(CLUSTER.succeeds("apply", "--yes").toString()).contains("Mainstay did not add it");
    CLUSTER.applyChangesNothing();
    assertThat(whoCanLogInTo("m1")).containsExactly("ci", "guest");
    assertThat(whoCanLogInTo("w1")).containsExactly("ci");
  }

  @Test
  @Order(5)
  void theSourceOfALoginIsFoundThroughSudo() {
    assertThat(
            ssh(
                "ci",
                "m1",
                "sudo -n bash -c " + Shell.quote(Scripts.script("servers/logins/source"))))
        .isEqualTo("source " + CLUSTER.ownAddress());
  }
}
