package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.Program.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Rotates the CAs under the load of a client that trusts only the first CA. */
@Tag("long")
@Order(SharedCluster.ORDER + 4)
@ExtendWith(SharedCluster.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RotationE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;

  private static Result rotate(String... options) {
    return CLUSTER.succeeds(
        Stream.concat(Stream.of("certs", "rotate-ca", "--yes"), Stream.of(options))
            .toArray(String[]::new));
  }

  /** Every CA and service account file of every node, one per line. */
  private static List<String> authorities() {
    return SharedCluster.NODES.stream()
        .flatMap(node ->
            CLUSTER
                .on(
                    node,
                    "cd /etc/kubernetes/pki; shopt -s nullglob; sha256sum ca.* etcd/ca.*"
                        + " front-proxy-ca.* sa.*")
                .lines())
        .distinct()
        .toList();
  }

  private static String workloads() {
    return CLUSTER.kubectl(
        "get pods -A -l '!tier' -o jsonpath='{.items[*].status.containerStatuses[*].containerID}'");
  }

  @Test
  @Order(1)
  void podsKeepWorkingAndTheOldCasAreNoLongerTrusted() {
    List<String> before = authorities();
    Result unconfirmed = CLUSTER.mainstay("certs", "rotate-ca");
    assertThat(unconfirmed.err()).as(unconfirmed.toString()).contains("[not-confirmed]");
    Path user = CLUSTER.playground.clusterFile().resolveSibling("ada.conf");
    CLUSTER.succeeds("kubeconfig", "--user", "ada", "--out", user.toString());
    CLUSTER.on("m2", "mkdir /run/old; cp -r /etc/kubernetes/{pki,admin.conf} /run/old");
    String workloads = workloads();
    Load load = Load.withToken(CLUSTER, "w1");

    Result rotation = rotate();

    Load.Tally tally = load.stop();
    System.out.printf(
        "e2e: CAs rotated in %d s, %d requests, %d failed%n",
        rotation.elapsed().toSeconds(), tally.sent(), tally.failed());
    assertThat(tally.failed()).isZero();
    assertThat(rotation.err()).contains("the kubeconfig of CN=ada");
    assertThat(workloads()).isNotBlank().isEqualTo(workloads);
    assertThat(authorities())
        .hasSameSizeAs(before)
        .filteredOn(before::contains)
        .hasSize(2)
        .allMatch(line -> line.contains(" sa."));
    assertThat(CLUSTER.tryOn("m2", "kubectl --kubeconfig /run/old/admin.conf get nodes").stderr())
        .containsAnyOf("Unauthorized", "provide credentials");
    String etcd = Cluster.etcdctl("endpoint health --command-timeout 2s");
    CLUSTER.on("m2", etcd);
    assertThat(
            CLUSTER
                .tryOn(
                    "m2",
                    etcd.replace("/etc/kubernetes/pki/etcd/server", "/run/old/pki/etcd/server"))
                .exit())
        .isNotZero();
    assertThat(
            CLUSTER.kubectl(
                "-n kube-system get cm extension-apiserver-authentication -o"
                    + " jsonpath='{.data.client-ca-file}{.data.requestheader-client-ca-file}'"))
        .isEqualTo(CLUSTER.on("m1", "cat /etc/kubernetes/pki/{ca,front-proxy-ca}.crt"));
    oldPodsReachTheApi("10.96.9.1");
    CLUSTER.isHealthy();
    CLUSTER.applyChangesNothing();
  }

  /**
   * kube-proxy has run since before the rotation, and learns of a new Service only from the API.
   */
  private static void oldPodsReachTheApi(String serviceAddress) {
    CLUSTER.kubectl(
        "create service clusterip after-rotation --tcp 80 --clusterip " + serviceAddress);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> CLUSTER.on("w1", "iptables-save; nft list ruleset").contains(serviceAddress));
    CLUSTER.kubectl("delete service after-rotation");
  }

  @Test
  @Order(2)
  void aPausedRotationCanBeRolledBack() throws IOException {
    List<String> before = authorities();
    Load load = Load.withToken(CLUSTER, "w1");
    rotate("--keep-old-ca");
    assertThat(CLUSTER.isHealthy().path("problems").toString()).contains("ca-rotation-unfinished");
    CLUSTER.applyChangesNothing();
    rotate("--roll-back");
    assertThat(load.stop().failed()).isZero();
    assertThat(authorities()).isEqualTo(before);
    assertThat(CLUSTER.isHealthy().path("problems").toString()).doesNotContain("ca-rotation");
  }

  @Test
  @Order(3)
  void aKilledRotationWithTheServiceAccountKeyResumesAndNodesJoinAfterIt() throws IOException {
    List<String> before = authorities();
    String workloads = workloads();
    String token = CLUSTER.kubectl("create token default").strip();
    Running rotation =
        CLUSTER.program.start(CLUSTER.with("certs", "rotate-ca", "--service-account-key", "--yes"));
    await()
        .atMost(Duration.ofMinutes(5))
        .until(() ->
            CLUSTER.tryOn("m2", "grep -q new /var/lib/mainstay/ca-rotation/signer").exit() == 0);
    rotation.kill();
    rotate();
    assertThat(authorities()).hasSameSizeAs(before).doesNotContainAnyElementsOf(before);
    assertThat(
            CLUSTER
                .tryOn(
                    "m1",
                    "kubectl --server https://127.0.0.1:6443 --certificate-authority"
                        + " /etc/kubernetes/pki/ca.crt --kubeconfig /dev/null --token "
                        + token
                        + " get --raw /api")
                .stderr())
        .containsAnyOf("Unauthorized", "provide credentials");
    // a renewal must keep the cross-signed certificates
    CLUSTER.succeeds("certs", "renew", "--all", "--yes");
    CLUSTER.on(
        "m2",
        "openssl s_client -connect 127.0.0.1:6443 -verify_return_error -CAfile /run/old/pki/ca.crt"
            + " < /dev/null");
    oldPodsReachTheApi("10.96.9.2");
    assertThat(workloads()).isEqualTo(workloads);
    SharedCluster.withSecondWorker();
    CLUSTER.isHealthy();
    // the next classes expect one worker
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(file, Files.readString(file).replaceFirst("(?m)^  w2: .*\n", ""));
    CLUSTER.succeeds("apply", "--yes", "--remove", "w2");
  }
}
