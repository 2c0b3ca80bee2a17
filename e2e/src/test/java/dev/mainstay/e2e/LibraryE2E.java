package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The example of docs/library.md, compiled and run as that page says: the current one, and the one
 * that was released.
 */
@Order(SharedCluster.ORDER + 1)
@ExtendWith(SharedCluster.class)
final class LibraryE2E {
  @ParameterizedTest
  @ValueSource(strings = {"../docs/examples", "src/test/resources/ca1071bb"})
  void theExampleRepairsWhatDiffersAndSaysThatTheClusterIsHealthy(String directory) {
    Cluster cluster = SharedCluster.CLUSTER;
    cluster.on("w1", "rm /etc/crictl.yaml");
    String out =
        Program.local(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            directory + "/ApplyCluster.java",
            cluster.playground.clusterFile().toString());
    assertThat(out)
        .contains(
            "hosts/configure/w1: repair /etc/crictl.yaml",
            "hosts/configure/w1 CHANGED",
            "cluster/verify UNCHANGED")
        .endsWith("HEALTHY\n");
    cluster.on("w1", "test -s /etc/crictl.yaml");
  }
}
