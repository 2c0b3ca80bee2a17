package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** The security defaults of a cluster, and changes of the encryption of its Secrets. */
@Order(SharedCluster.ORDER + 3)
@ExtendWith(SharedCluster.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SecurityE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final Path FILE = CLUSTER.playground.clusterFile();
  private static final Secrets SECRETS = new Secrets(CLUSTER);
  private static final String PLAIN = "secrets: {encrypt: false}\n";

  /** Runs a command, during which no request to the API may fail. */
  private static Result underLoad(String... arguments) {
    Load load = Load.start(CLUSTER, "w1");
    Result result = CLUSTER.mainstay(arguments);
    Load.Tally tally = load.stop();
    assertThat(result.exit()).as(result.toString()).isZero();
    System.out.printf(
        "e2e: %s took %.1f s, %d requests, %d failed%n",
        String.join(" ", arguments),
        result.elapsed().toMillis() / 1000.0,
        tally.sent(),
        tally.failed());
    assertThat(tally.failed()).isZero();
    return result;
  }

  @Test
  @Order(0)
  void aNewClusterHasTheBaselineProfile() {
    for (String master : SharedCluster.MASTERS) {
      assertThat(
              CLUSTER
                  .on(master, "ps -ww -o args= -C kube-apiserver,kube-controller,kube-scheduler")
                  .lines())
          .hasSize(3)
          .allMatch(command -> command.contains("--profiling=false"))
          .anyMatch(command -> command.contains("--kubelet-certificate-authority="));
    }
    assertThat(CLUSTER.on("w1", "stat -c %a /var/lib/kubelet/config.yaml")).isEqualTo("600\n");
    assertThat(CLUSTER.kubectl("get --raw /api/v1/nodes/w1.shared.internal/proxy/healthz"))
        .isEqualTo("ok");
  }

  @Test
  @Order(0)
  void aNewClusterEncryptsSecrets() {
    SECRETS.create("first");
    SECRETS.areEncrypted(SharedCluster.MASTERS);
  }

  @Test
  @Tag("long")
  @Order(1)
  void oneApplyDecryptsTheSecretsAndOneEncryptsThemAgain() throws IOException {
    String original = Files.readString(FILE);
    Files.writeString(FILE, original + PLAIN);
    CLUSTER.applyTwice();
    SECRETS.isReadable("first", SharedCluster.MASTERS);
    SECRETS.create("early");
    assertThat(SECRETS.storedWith()).containsExactly(Secrets.PLAIN);
    Files.writeString(FILE, original);
    Result apply = underLoad("apply", "--yes", "-v");
    SECRETS.areEncrypted(SharedCluster.MASTERS);
    SECRETS.keyIsOnlyOnMasters(apply);
    SECRETS.isReadable("early", SharedCluster.MASTERS);
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Tag("long")
  @Order(2)
  void theKeyIsRotatedWithoutAFailedRequest() throws IOException {
    String first = SECRETS.areEncrypted(SharedCluster.MASTERS);
    Result rotation = underLoad("secrets", "rotate-key", "--yes", "-v");
    assertThat(SECRETS.areEncrypted(SharedCluster.MASTERS)).isNotEqualTo(first);
    SECRETS.keyIsOnlyOnMasters(rotation);
    SECRETS.isReadable("early", SharedCluster.MASTERS);
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Tag("long")
  @Order(2)
  void aDamagedKeyFileIsReportedAndRepaired() {
    CLUSTER.on("m2", "truncate -s 200 " + Secrets.KEY_FILE);
    Result status = CLUSTER.mainstay("status");
    assertThat(status.exit()).as(status.toString()).isEqualTo(11);
    assertThat(status.out()).contains("is missing or damaged");
    CLUSTER.applyTwice();
    SECRETS.areEncrypted(SharedCluster.MASTERS);
  }

  @Test
  @Tag("long")
  @Order(3)
  void aRotationThatIsKilledResumes() throws IOException {
    String before = SECRETS.areEncrypted(SharedCluster.MASTERS);
    int runs = CLUSTER.runs().size();
    Program.Running rotation =
        CLUSTER.program.start(CLUSTER.with("secrets", "rotate-key", "--yes"));
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() ->
            CLUSTER.runs().size() > runs
                && CLUSTER
                        .journalOfLastRun()
                        .split("\"started\",\"step\":\"secrets/encryption/switch/", -1)
                        .length
                    > 2);
    rotation.kill();
    assertThat(CLUSTER.mainstay("status").out())
        .contains("a rotation of the encryption key has not finished");
    Result resumed = CLUSTER.mainstay("secrets", "rotate-key", "--yes");
    assertThat(resumed.exit()).as(resumed.toString()).isZero();
    assertThat(resumed.out() + resumed.err()).contains("Resuming an unfinished rotation");
    assertThat(SECRETS.areEncrypted(SharedCluster.MASTERS)).isNotEqualTo(before);
    CLUSTER.applyChangesNothing();
  }
}
