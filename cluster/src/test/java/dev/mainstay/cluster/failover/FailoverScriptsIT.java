package dev.mainstay.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.failover.FailoverSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The failover scripts, and their nftables rules on a real kernel. */
final class FailoverScriptsIT extends ScriptSandbox {
  private String run(String prelude, String script, String input) throws Exception {
    Result result =
        sandbox(
            installed(Scripts.assemble("# Needs: failover/" + prelude + "\n" + script))
                + " < "
                + input(input));
    assertThat(result.err()).isEmpty();
    return result.out().strip();
  }

  @ParameterizedTest
  @CsvSource({"192.0.2., 4", "2001:db8::, 6"})
  void theServiceReachesOnlyTheGivenMaster(String network, String family) throws Exception {
    assertThat(
            run(
                "steer",
                """
                read -r net family
                service=${net}1
                for host in 1 2; do ip address add $net$host dev lo nodad 2> /dev/null; done
                socat TCP$family-LISTEN:6443,fork SYSTEM:'echo $SOCAT_SOCKADDR' &
                until ss -Hltn | grep -q 6443; do :; done
                steer_to ${net}2
                cat < /dev/tcp/$service/443 | tr -d ']' | tail -c 2
                steer_to
                nft list ruleset
                """,
                network + " " + family + "\n"))
        .isEqualTo("2");
  }

  @Test
  void aLeaseYieldsOnlyPlainValues() throws Exception {
    String lease =
        """
        {"metadata":{"annotations":{"@/no-fence-until":"a[$(reboot)]","@/verdict":"2"}},"spec":{"renewTime":"2"}}
        """;
    assertThat(
            run(
                "lease",
                "read -r response; parse_lease; echo $verdict $no_fence_until",
                lease.replace("@", "failover.mainstay.dev")))
        .isEqualTo("2");
  }

  @Test
  void theServiceOfAnEarlierReleaseGivesEvidenceOnlyWhileItChecksTheNode() throws Exception {
    ClusterSpec spec = Fixture.spec(3, 2);
    Result result =
        sandbox(
            """
            printf '#!/bin/sh\\necho %s\\n' $$ > /usr/local/bin/systemctl
            touch /etc/mainstay/node-failover.sh
            now=$(cut -d. -f1 /proc/uptime)000
            printf '%s.demo.internal %s %s\\n' w1 $((now - 900000)) $now w2 $((now - 900000)) $((now - 20000)) > /run/mainstay-dead-nodes
            """
                + script("failover/report"));
    ControllerReports.Controller earlier =
        ControllerReports.parse(spec, result.out()).orElseThrow();
    ControllerReports reports =
        new ControllerReports(Map.of(new NodeName("m1"), earlier, new NodeName("m2"), earlier));
    assertThat(reports.untilAbsentFor(Duration.ofSeconds(910), new NodeName("w1"), 3))
        .contains(Duration.ofSeconds(10));
    assertThat(reports.untilAbsentFor(Duration.ofSeconds(30), new NodeName("w2"), 3)).isEmpty();
  }

  @Test
  void aSecretOfTheFenceScriptStaysText() throws Exception {
    String secret = "it's $(echo no) `echo no` \\ \"x\"\nnext";
    FailoverSpec.Fence fence =
        Samples.fence(input("true"), Map.of("SECRET", new SecretSource.Literal(secret)));
    HostFile variables =
        FailoverFiles.fence(
                Samples.failoverSpec(Optional.of(true), Duration.ofSeconds(30), Optional.of(fence)),
                Map.of())
            .getLast();
    assertThat(variables.mode()).isEqualTo("600");
    assertThat(sandbox(variables.content() + "printenv SECRET").out()).isEqualTo(secret + "\n");
  }
}
