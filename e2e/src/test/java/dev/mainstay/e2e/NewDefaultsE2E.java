package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A cluster of release 0.3.0 gets the defaults for encryption while its pods keep talking. */
final class NewDefaultsE2E {

  private static final Release RELEASE = new Release("be06fdde");
  private static final Cluster CLUSTER = new Cluster("open", Program.here());

  @BeforeAll
  static void build() {
    RELEASE.build();
  }

  @AfterEach
  void delete() {
    CLUSTER.down();
  }

  private static ChattyPods create(int masters, int workers) {
    CLUSTER.down();
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT.withMasters(masters).withWorkers(workers),
        PlaygroundProgress.SILENT);
    Program.Result created = RELEASE.program().run(CLUSTER.with("apply", "--yes"));
    assertThat(created.exit()).as(created.toString()).isZero();
    ChattyPods pods = new ChattyPods(CLUSTER::kubectl);
    pods.awaitAllPairs(masters + workers);
    return pods;
  }

  private static String storedSecret() {
    return CLUSTER.on(
        "m1", Cluster.etcdctl("get /registry/secrets/default/card") + " | tr -cd '[:print:]'");
  }

  @Test
  void oneApplyEncryptsTheTrafficAndTheSecretsWithoutAFailedRequest() throws IOException {
    ChattyPods pods = create(1, 2);
    CLUSTER.kubectl("create secret generic card --from-literal number=" + ChattyPods.MARKER);
    assertThat(storedSecret()).contains(ChattyPods.MARKER);
    pods.assertMarkerOnBridge(CLUSTER, 3, true);
    String containers = "crictl ps -q --name '^chat$'";
    String before = CLUSTER.on("w1", containers);

    pods.noticeNothingOf(CLUSTER::applyTwice);

    pods.assertMarkerOnBridge(CLUSTER, 3, false);
    assertThat(CLUSTER.on("w1", containers)).isEqualTo(before);
    assertThat(storedSecret()).contains("k8s:enc:").doesNotContain(ChattyPods.MARKER);
    CLUSTER.isHealthy();

    CLUSTER.kubectl(
        "apply -f - <<< '---\n"
            + "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed},"
            + " spec: {podSelector: {}}}'");
    assertThat(CLUSTER.look("status").exit()).isEqualTo(11);
    pods.awaitAllPairs(3);
    CLUSTER.set("network", "{policies: false}");
    CLUSTER.applyTwice();
    CLUSTER.isHealthy();
  }

  @Test
  void aBlockedPortIsNamedAndChangesNothingAboutThePodNetwork() throws IOException {
    ChattyPods pods = create(1, 1);
    CLUSTER.on(
        "w1",
        "nft 'add table ip mine; add chain ip mine in { type filter hook input priority 0; }; add"
            + " rule ip mine in udp dport 7447 drop'");

    pods.noticeNothingOf(() -> {
      Program.Result blocked = CLUSTER.mainstay("apply", "--yes");
      System.out.println(blocked);
      assertThat(blocked.exit()).isEqualTo(1);
      assertThat(blocked.toString())
          .contains("has no WireGuard handshake with w1 on UDP port 7447");
    });

    pods.assertMarkerOnBridge(CLUSTER, 2, true);
    assertThat(CLUSTER.on("w1", "cat /sys/class/net/{flannel.1,cni0}/mtu"))
        .isEqualTo("1450\n1450\n");
    assertThat(CLUSTER.look("plan", "-o", "json").json().findValuesAsString("id"))
        .containsExactly("network/encrypt");
    assertThat(CLUSTER.status().findValuesAsString("code"))
        .contains("pod-traffic-unencrypted", "wireguard-blocked");

    CLUSTER.on("w1", "nft delete table ip mine");
    pods.noticeNothingOf(CLUSTER::applyTwice);
    pods.assertMarkerOnBridge(CLUSTER, 2, false);
  }
}
