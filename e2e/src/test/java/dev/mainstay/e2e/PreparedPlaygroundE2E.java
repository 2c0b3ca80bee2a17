package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The README's first command, whose hosts share a cached disk. */
final class PreparedPlaygroundE2E {
  private static final Cluster CLUSTER = new Cluster("cached");

  @BeforeEach
  @AfterEach
  void removeHosts() {
    CLUSTER.down();
  }

  private static String up() throws IOException {
    Program.Result up =
        CLUSTER.program.run("playground", "up", "--name=cached", "--masters=1", "--workers=1");
    assertThat(up.exit()).as(up.toString()).isZero();
    assertThat(CLUSTER.journalOfLastRun()).doesNotContain("hosts/images");
    CLUSTER.applyChangesNothing();
    return up.err();
  }

  @Test
  void damageOnAHostDoesNotReachTheNextPlayground() throws IOException {
    up();
    CLUSTER.on(
        "w1",
        ": > /usr/local/bin/kubeadm; for file in"
            + " /var/lib/containerd/*/snapshots/*/fs/usr/local/bin/kube-apiserver; do touch $file;"
            + " done");
    CLUSTER.on("m1", "test -s /usr/local/bin/kubeadm");
    // A host with a file system of its own has copies instead of links.
    boolean isShared =
        !CLUSTER.on("w1", "find /var/lib/containerd -name kube-apiserver -links +1").isBlank();
    CLUSTER.down();
    assertThat(up().contains("preparing a disk")).isEqualTo(isShared);
  }
}
