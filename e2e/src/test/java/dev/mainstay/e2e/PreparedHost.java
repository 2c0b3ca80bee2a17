package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;

/**
 * A host that has all artifacts and nothing else from Mainstay. Tests that are not about delivery
 * start from copies of it. Each test run creates its own with the program under test.
 */
final class PreparedHost {
  private static final String NAME = "prepared";
  private static final NodeName HOST = new NodeName("m1");

  /** A plain host with the artifacts. */
  static final HostOptions OPTIONS = prepare();

  /** Three masters and two workers with the artifacts. */
  static final PlaygroundSpec SPEC = PlaygroundSpec.DEFAULT.withOptions(OPTIONS);

  private PreparedHost() {}

  private static HostOptions prepare() {
    Cluster cluster = new Cluster(NAME);
    cluster.down();
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::down));
    cluster.playground.up(
        PlaygroundSpec.DEFAULT.withMasters(1).withWorkers(0), PlaygroundProgress.SILENT);
    apply(cluster, "hosts/deliver");
    cluster.on(HOST.value(), "find /etc /var/lib/mainstay | sort > /run/delivered");
    apply(cluster, "hosts");
    // containerd has to run where its images are to be seen
    cluster.on(
        HOST.value(),
        """
        # A running tunnel would restore its key, which all copies would then share.
        systemctl stop mainstay-wireguard
        find /etc /var/lib/mainstay | sort | comm -13 /run/delivered - | grep -v -e containerd -e '/imported$' | sort -r |
          while read -r path; do
            if [ -d "$path" ] && [ ! -L "$path" ]; then rmdir --ignore-fail-on-non-empty "$path"; else rm "$path"; fi
          done
        systemctl stop containerd
        sync
        """);
    cluster.playground.stop(HOST);
    return HostOptions.DEFAULT.withCopyOf(NAME, HOST);
  }

  private static void apply(Cluster cluster, String phase) {
    Result result = cluster.mainstay("apply", "--yes", "--only", phase);
    assertThat(result.exit()).as(result.toString()).isZero();
  }
}
