package dev.mainstay.cluster.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import org.junit.jupiter.api.Test;

/** The loop that restores /etc/hosts and starts the local proxy. */
final class RepairScriptIT extends ScriptSandbox {
  private Result withRepair(String lines) throws Exception {
    return sandbox(
        """
        mkdir /var/lib/mainstay
        printf '# BEGIN mainstay demo generation 1\\n10.77.0.11 m1.demo.internal m1\\n# END mainstay demo\\n' | tee /var/lib/mainstay/hosts > /etc/hosts
        echo provisioned > /etc/mainstay/stage
        mkdir -p /run/mainstay-proxy /run/mainstay/drill
        cp %s /etc/mainstay/heal-hosts.sh
        cat > /usr/local/bin/systemctl <<'END'
        #!/bin/bash
        case $1 in start) mkdir /run/mainstay-proxy ;; is-active) [ -d /run/mainstay-proxy ] && echo active || echo inactive ;; esac
        END
        %s > /run/log &
        trap 'kill $!' EXIT
        await() { until "$@"; do sleep 0.05; done; }
        """
                .formatted(
                    input(Scripts.onHost("hosts/files/heal-hosts")),
                    installed(Scripts.onHost("upkeep/repair")))
            + lines);
  }

  @Test
  void givesUpAfterThreeRepairsUntilTheFileIsIntactAgain() throws Exception {
    Result result =
        withRepair(
            """
            for round in 1 2 3; do
              echo "192.0.2.$round printer" > /etc/hosts
              await grep -q m1 /etc/hosts
            done
            head -n 1 /etc/hosts
            echo '192.0.2.4 printer' > /etc/hosts
            await grep -q Stopped /run/log
            cat /etc/hosts
            ls /run/mainstay/repair
            cat /var/lib/mainstay/hosts > /etc/hosts
            await test ! -e /run/mainstay/repair/hosts.conflict
            grep -c "Restored Mainstay's block" /run/log
            """);
    assertThat(result)
        .isEqualTo(
            new Result("192.0.2.3 printer\n192.0.2.4 printer\nhosts\nhosts.conflict\n3\n", ""));
  }

  @Test
  void doesNotPadAFileThatAnotherProgramWritesDuringTheRepair() throws Exception {
    Result result =
        withRepair(
            """
            cat > /usr/local/bin/dd <<'END'
            #!/bin/bash
            /bin/dd "$@" && rm "$0" && echo '192.0.2.2 printer' > /etc/hosts
            END
            chmod +x /usr/local/bin/dd
            echo '192.0.2.1 printer' > /etc/hosts
            await test ! -e /usr/local/bin/dd
            await grep -q Restored /run/log
            await grep -q m1 /etc/hosts
            head -n 1 /etc/hosts
            tr -cd '\\0' < /etc/hosts | wc -c
            """);
    assertThat(result).isEqualTo(new Result("192.0.2.2 printer\n0\n", ""));
  }

  @Test
  void startsTheProxyAndLeavesOtherLinesAlone() throws Exception {
    Result result =
        withRepair(
            """
            echo '192.0.2.1 printer' >> /etc/hosts
            rmdir /run/mainstay-proxy
            await test -d /run/mainstay-proxy
            cat /run/log
            tail -n 1 /etc/hosts
            """);
    assertThat(result)
        .isEqualTo(
            new Result("The local proxy was not running. Starting it.\n192.0.2.1 printer\n", ""));
  }
}
