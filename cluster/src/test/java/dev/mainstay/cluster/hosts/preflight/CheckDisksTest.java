package dev.mainstay.cluster.hosts.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class CheckDisksTest {
  private static final NodeSpec MASTER = Fixture.spec(1, 0).masters().getFirst();

  @Test
  void warnsOfADiskThatIsSlowForEtcd() {
    assertThat(CheckDisks.problem(MASTER, "synced 900\n")).isEmpty();
    assertThat(CheckDisks.problem(MASTER, "dd: not found\n")).isEmpty();
    assertThat(CheckDisks.problem(MASTER, "synced 31400\n").map(Problem::what))
        .hasValue("the disk is too slow for etcd: syncing a write takes 31 ms");
  }

  @Test
  @Tag("root") // it writes to /var/lib
  void measuresThisMachinesDisk() throws Exception {
    Process bash =
        new ProcessBuilder("/bin/bash", "-c", Scripts.script("hosts/preflight/sync-time")).start();
    String said = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(bash.waitFor()).isZero();
    assertThat(said).matches("synced [0-9]+\n");
  }
}
