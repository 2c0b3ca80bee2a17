package dev.mainstay.cluster.hosts.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;

/** Probes a listener behind a packet filter that drops large packets. */
final class PathMtuIT extends ScriptSandbox {
  private String probe(int limit, String mtu) throws Exception {
    Result result =
        sandbox(
            """
            mount -t sysfs sysfs /sys
            ip link set lo mtu 1500
            nft -f - << EOF
            table inet narrow {
              chain input { type filter hook input priority 0; meta length > %d drop; }
            }
            EOF
            %s udp/8472 > /dev/null
            %s 127.0.0.1 %s udp/127.0.0.1
            """
                .formatted(
                    limit,
                    script("hosts/preflight/listen"),
                    script("hosts/preflight/path-mtu"),
                    mtu));
    assertThat(result.err()).isEmpty();
    return result.out();
  }

  @Test
  void findsTheExactSizeThatPasses() throws Exception {
    assertThat(probe(1387, "-")).isEqualTo("link-mtu 1500\npath-limit 127.0.0.1 1387 1500\n");
  }

  @Test
  void reportsNothingIfTheConfiguredSizePassesOrThePortIsClosed() throws Exception {
    assertThat(probe(1400, "1400")).isEqualTo("link-mtu 1500\n");
    assertThat(probe(0, "-")).isEqualTo("link-mtu 1500\n");
  }

  @Test
  void aRelayThatStallsFailsWhileItsConnectionIsStillOpen() throws Exception {
    Result result =
        sandbox(
            """
            trap 'kill $(jobs -p)' EXIT
            mkfifo /run/held
            printf 'echo plain 9000; echo first; cat /run/held' > /run/answer
            socat TCP-LISTEN:7446,fork,reuseaddr 'EXEC:bash /run/answer' 2> /dev/null &
            until ss -Hltn | grep -q 7446; do :; done
            %s; echo "exit $?"
            """
                .formatted(
                    fed(
                        "hosts/delivery/fetch",
                        "word\n" + "a".repeat(64) + " 9000 kubelet\n",
                        "127.0.0.1")));
    assertThat(result.out()).isEqualTo("exit 75\n");
    assertThat(result.err())
        .contains("kubelet did not arrive completely: the transfer from 127.0.0.1 stalled");
  }
}
