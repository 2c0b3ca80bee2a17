package dev.mainstay.cluster.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DiskUsageTest {
  private static final ClusterSpec SPEC = Fixture.spec(1, 1);

  /** Each disk is {@code DIRECTORY ID MIB FREE_MIB INODES FREE_INODES}. */
  private static List<Problem> problems(String node, String... disks) {
    return DiskUsage.problems(
        Fixture.node(SPEC, node),
        Stream.of(disks)
            .map(disk ->
                DiskUsage.parse(disk.replaceFirst("^(\\S+ \\S+)", "$1 1048576")).orElseThrow())
            .toList());
  }

  @Test
  void aFullDiskIsAnErrorByBytesOrByInodes() {
    assertThat(problems("m1", "/var/lib/etcd a 20000 0 1000 900"))
        .singleElement()
        .matches(Problem::isError)
        .extracting(Problem::what)
        .isEqualTo("the file system of /var/lib/etcd is full: 0 of 20000 MiB are free");
    assertThat(problems("w1", "/var/lib/kubelet a 20000 15000 1000 0"))
        .singleElement()
        .matches(
            problem -> problem.isError() && problem.advice().contains("df -i /var/lib/kubelet"));
  }

  @Test
  void warnsWellBeforeADiskIsFull() {
    for (String sizes :
        List.of(
            "20000 3900 1000 900",
            "300 40 1000 900",
            "900000 40000 1000 900",
            "20000 15000 1000 99")) {
      assertThat(problems("m1", "/var/lib/etcd a " + sizes))
          .as(sizes)
          .singleElement()
          .matches(DiskUsage::isEarlyWarning);
    }
  }

  @Test
  void aLargeDiskWithManyFreeGigabytesAndOneWithoutInodeCountsAreFine() {
    assertThat(problems("m1", "/var/lib/etcd a 252000 30000 1000 900", "/var/log b 20000 9000 0 0"))
        .isEmpty();
  }

  @Test
  void reportsEachFileSystemOnceAndIgnoresEtcdOnWorkers() {
    assertThat(problems("m1", "/var/lib/etcd a 20000 0 1000 900", "/var/log a 20000 0 1000 900"))
        .hasSize(1);
    assertThat(problems("w1", "/var/lib/etcd a 20000 0 1000 900")).isEmpty();
  }
}
