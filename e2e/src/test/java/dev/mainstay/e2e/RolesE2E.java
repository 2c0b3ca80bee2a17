package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Moves a node between workers and masters. */
@ExtendWith(SharedCluster.class)
@Order(SharedCluster.ORDER + 4)
final class RolesE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final String NODE = "node w1." + SharedCluster.DOMAIN;
  private static final String MARKS =
      "get " + NODE + " -o jsonpath='{.metadata.labels} {.spec.taints}'";

  @Test
  void promotesAndDemotesAWorker() throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    String original = Files.readString(file);
    String line =
        original.lines().filter(one -> one.startsWith("  w1: ")).findFirst().orElseThrow() + "\n";
    CLUSTER.kubectl("label " + NODE + " example.com/rack=a");
    CLUSTER.on("w1", "mkdir -p /opt/local-path-provisioner/kept");
    Load load = Load.start(CLUSTER, "m2");

    Files.writeString(
        file,
        original
            .replace(line, "")
            .replace("  m3: ", line + "  m3: ")
            .replaceFirst("(?m)^workers:\n(?!  )", ""));
    assertThat(CLUSTER.mainstay("apply", "--yes").toString()).contains("--replace w1");
    CLUSTER.succeeds("apply", "--yes", "--replace", "w1");
    assertThat(CLUSTER.on("m1", Cluster.etcdctl("member list"))).contains("w1.");
    assertThat(CLUSTER.kubectl(MARKS)).contains("example.com/rack", "control-plane");

    Files.writeString(file, original);
    CLUSTER.succeeds("apply", "--yes", "--replace", "w1");
    assertThat(load.stop().failures()).isEmpty();
    assertThat(CLUSTER.on("m1", Cluster.etcdctl("member list"))).doesNotContain("w1.");
    assertThat(CLUSTER.kubectl(MARKS)).contains("example.com/rack").doesNotContain("control-plane");
    assertThat(
            CLUSTER.on(
                "w1",
                "find /etc/kubernetes /etc/mainstay /etc/systemd/system /var/lib/{etcd,mainstay} ||"
                    + " true"))
        .contains("kubelet.conf")
        .doesNotContain(
            "ca.key", "sa.key", "admin.conf", "etcd/member", "etcd-backup", "node-failover");
    CLUSTER.on("w1", "cd /opt && rmdir -p local-path-provisioner/kept");
    CLUSTER.kubectl("label " + NODE + " example.com/rack-");
    CLUSTER.applyTwice();
  }
}
