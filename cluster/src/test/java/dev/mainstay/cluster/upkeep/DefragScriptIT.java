package dev.mainstay.cluster.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a master defragments its etcd member by itself. */
final class DefragScriptIT extends ScriptSandbox {
  @ParameterizedTest
  @CsvSource({
    "400, 100, 200, 1, Defragmented",
    "400, 300, 200, 0, ''",
    "90, 1, 200, 0, ''",
    "400, 100, 503, 0, the master m2.demo.internal is not healthy"
  })
  void needsEnoughUnusedSpaceAndHealthyMasters(
      long sizeMib, long usedMib, int otherMaster, int runs, String message) throws Exception {
    Result result =
        sandbox(
            REAL_CERTIFICATES
                + """
                mkdir -p /var/lib/etcd/member/snap
                touch /var/lib/etcd/member/snap/db
                echo '[{"Status":{"dbSize":%d,"dbSizeInUse":%d}}]' > /run/etcd-status
                listen 127.0.0.12:7444 $'HTTP/1.0 %d x\\r\\n'
                %s
                grep -c defrag /run/calls
                """
                    .formatted(
                        sizeMib << 20,
                        usedMib << 20,
                        otherMaster,
                        installed(Scripts.onHost("upkeep/defrag"))));
    assertThat(result.err()).isEmpty();
    assertThat(result.out()).contains(message).endsWith(runs + "\n");
  }
}
