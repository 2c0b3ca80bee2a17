package dev.mainstay.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.failover.FailoverSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The observations of the failover services, and their nftables rules on a real kernel. */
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
  @ValueSource(strings = {"192.0.2.", "2001:db8::"})
  void aRefusedConnectionCountsAsAPacket(String network) throws Exception {
    assertThat(
            run(
                    "silence",
                    """
                    read -r net
                    ip address add ${net}1 dev lo nodad 2> /dev/null
                    record_packets "${net}1, ${net}2, "
                    { : > /dev/tcp/${net}1/9; } 2> /dev/null || true
                    record_packets "${net}2, ${net}1, "
                    with_silence "a ${net}1 down"$'\\n'"b ${net}2 down" | awk '{print $1, $3, $4 < 50000}' | xargs
                    nft flush ruleset
                    with_silence "a ${net}1 down" || echo lost
                    record_packets "${net}2, ${net}1, "
                    with_silence "a ${net}1 down" | cut -d" " -f3
                    """,
                    network + "\n")
                .lines())
        .containsExactly("a down 1 b unknown 0", "lost", "unknown");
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

  private static String slice(String name, String service, String... endpoints) {
    return """
    {"metadata":{"name":"%s","namespace":"shop","labels":{"kubernetes.io/service-name":"%s"},\
    "annotations":{"note":"{\\"addresses\\":[\\"ready\\":true"}},"addressType":"IPv4","endpoints":[%s],"ports":[{"name":"http"}]},\
    """
        .formatted(name, service, String.join(",", endpoints));
  }

  private static String endpoint(String pod, String node, boolean isReady) {
    return """
    {"addresses":["192.0.2.1"],"conditions":{"ready":%3$s,"serving":%3$s},\
    "targetRef":{"kind":"Pod","namespace":"shop","name":"%1$s","uid":"uid-%1$s"},"nodeName":"%2$s"}\
    """
        .formatted(pod, node, isReady);
  }

  @Test
  void aServiceKeepsItsLastEndpoint() throws Exception {
    String slices =
        slice("web-1", "web", endpoint("shared", "w1", true), endpoint("web-a", "w1", true))
            + slice("web-2", "web", endpoint("web-b", "w10", true))
            + slice("admin-1", "admin", endpoint("shared", "w1", true))
            + slice(
                "slow-1", "slow", endpoint("slow-a", "w1", true), endpoint("slow-b", "w3", false))
            + slice(
                "both-1", "both", endpoint("both-a", "w1", true), endpoint("both-b", "w2", true));
    assertThat(run("workloads", "node=w1; removable_endpoints w2", slices))
        .isEqualTo("shop web-a uid-web-a web-1 1 0");
  }

  @Test
  void onlyStatelessPodsWithoutALongerTolerationAreEvicted() throws Exception {
    String pods =
        """
        default||ReplicaSet|| gpu= @not-ready=300 @unreachable=300\s
        shorter||Job|| @unreachable=10 @not-ready=300\s
        own||ReplicaSet|| @unreachable=300 @not-ready=300\s
        longer||ReplicaSet|| @not-ready=300 @unreachable=3000\s
        forever||ReplicaSet|| @unreachable= @not-ready=300\s
        stateful||StatefulSet|| @not-ready=300 @unreachable=300\s
        claim||ReplicaSet|data| @not-ready=300 @unreachable=300\s
        bare|||| @not-ready=300 @unreachable=300\s
        deleted|2026-01-01T00:00:00Z|ReplicaSet|| @not-ready=300 @unreachable=300\s
        """;
    assertThat(
            run("workloads", "evictable_pods 30", pods.replace("@", "node.kubernetes.io/")).lines())
        .containsExactly("default", "shorter");
  }

  @Test
  void aLeaseYieldsOnlyCurrentVotesAndPlainValues() throws Exception {
    String lease =
        """
        {"metadata":{"annotations":{"@/returns":"a[$(reboot)]","@/no-fence-until":"x","vote.@/m1":"2","vote.@/m2":"1","vote.@/m3":"2"}},"spec":{"renewTime":"2"}}
        """;
    assertThat(
            run(
                "lease",
                "read -r response; parse_lease; echo ${voters[*]} $returns $no_fence_until",
                lease.replace("@", "failover.mainstay.dev")))
        .isEqualTo("m1 m3");
  }

  @Test
  void aSecretOfTheFenceScriptStaysText() throws Exception {
    String secret = "it's $(echo no) `echo no` \\ \"x\"\nnext";
    FailoverSpec.Fence fence =
        new FailoverSpec.Fence(input("true"), Map.of("SECRET", new SecretSource.Literal(secret)));
    HostFile variables =
        FailoverFiles.fence(
                new FailoverSpec(Optional.of(true), Duration.ofSeconds(30), Optional.of(fence)),
                Map.of())
            .getLast();
    assertThat(variables.mode()).isEqualTo("600");
    assertThat(sandbox(variables.content() + "printenv SECRET").out()).isEqualTo(secret + "\n");
  }
}
