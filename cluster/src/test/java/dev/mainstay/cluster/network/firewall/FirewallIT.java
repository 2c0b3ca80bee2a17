package dev.mainstay.cluster.network.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules in a real kernel, with a neighbor at 192.0.2.9 in a second network namespace. */
final class FirewallIT extends ScriptSandbox {
  private static final String NETWORK =
      """
      printf 'tcp 6 TCP\\nudp 17 UDP\\n' > /etc/protocols
      ip netns add other
      ip link add own type veth peer other netns other
      ip address add 192.0.2.1/24 dev own; ip address add fd00::1/64 dev own nodad; ip link set own up
      ip -n other address add 192.0.2.9/24 dev other; ip -n other address add fd00::9/64 dev other nodad; ip -n other link set other up
      printf '# BEGIN mainstay demo generation 1\\n192.0.2.1 m1.demo m1\\nfd00::1 m2.demo m2\\nfd00::2 m3.demo m3\\n# END mainstay demo\\n' >> /etc/hosts
      load() { bash /etc/mainstay/firewall.sh load > /dev/null; }
      """;

  private List<String> run(String lines, String... allow) throws Exception {
    ClusterSpec spec = FirewallFeatureTest.enabled(Fixture.spec(3, 1), allow);
    FakeHost host = FakeHost.of(spec, "m1");
    StringBuilder script = new StringBuilder(NETWORK);
    for (HostFile file : new FirewallFeature().files(spec).of(host.node, host.facts())) {
      if (!file.isAbsent()) {
        script.append("install -D %s %s\n".formatted(input(file.content()), file.path()));
      }
    }
    Result result =
        sandbox(
            script
                + """
                %s tcp/{22,2379,6443,10250} udp/8472 > /dev/null
                closed() { ip netns exec other %s "${@/%%//listens}" | sed 's|.*/||' | xargs echo closed; }
                kubelet() { closed tcp/${1:-192.0.2.1}/10250; }
                peers() { %s "$@"; }
                table() { %s "$@"; }
                load
                """
                    .formatted(
                        script("hosts/preflight/listen"),
                        script("hosts/preflight/reach"),
                        script("network/firewall/peers"),
                        installed(Scripts.assemble("# Needs: network/firewall/remove\n\"$@\"\n")))
                + lines);
    assertThat(result.err()).isEmpty();
    return result.out().lines().toList();
  }

  @ParameterizedTest
  @CsvSource({"192.0.2.10/32, closed 2379 10250 8472", "192.0.2.8/30, closed"})
  void aNeighborReachesOnlySshAndTheApiUnlessItIsAllowed(String allow, String expected)
      throws Exception {
    assertThat(run("closed tcp/192.0.2.1/{22,2379,6443,10250} udp/192.0.2.1/8472", allow))
        .containsExactly(expected);
  }

  @Test
  void anAdmittedAddressCanBeRemovedAgain() throws Exception {
    assertThat(run("peers 192.0.2.9; kubelet; peers; kubelet"))
        .containsExactly("closed", "closed 10250");
  }

  @Test
  void anIpv6NeighborNeedsTheTrustInSubnets() throws Exception {
    assertThat(
            run("kubelet fd00::1; touch " + HostPaths.FIREWALL_SUBNETS + "; load; kubelet fd00::1"))
        .containsExactly("closed 10250", "closed");
  }

  @Test
  void followsTheCurrentPeersOfFlannel() throws Exception {
    assertThat(
            run(
                """
                ip route add 10.244.9.0/24 via 192.0.2.9; load; kubelet
                ip link add flannel.1 up type vxlan id 1 dstport 8473 nolearning
                bridge fdb add 02:00:00:00:00:09 dev flannel.1 dst 192.0.2.9 self permanent; load; kubelet
                ip neigh add 10.244.9.0 lladdr 02:00:00:00:00:09 dev flannel.1; load; kubelet
                """))
        .containsExactly("closed", "closed 10250", "closed");
  }

  @Test
  void reportsAndRestoresLostRulesAndLeavesOthersAlone() throws Exception {
    assertThat(
            run(
                """
                table report_firewall
                nft flush ruleset; nft add table inet mine; table report_firewall; load
                nft flush chain inet mainstay-firewall input; table report_firewall; load; kubelet
                table remove_firewall; nft list tables; ls /etc/mainstay
                """))
        .containsExactly(
            "hazard firewall-rules missing",
            "hazard firewall-rules changed",
            "closed 10250",
            "table inet mine");
  }

  @Test
  void keepsItsAddressesIfTheNodesCannotBeRead() throws Exception {
    assertThat(
            run(
                "sed -i s/fd00::2/192.0.2.9/ /etc/hosts; load; : > /etc/hosts; load 2> /dev/null ||"
                    + " echo failed; kubelet"))
        .containsExactly("failed", "closed");
  }

  @Test
  void aRemovalFailsIfTheTableCannotBeRead() throws Exception {
    assertThat(
            run(
                "mount --bind /bin/false $(command -v nft); table remove_firewall 2>&1 || ls"
                    + " /etc/mainstay"))
        .contains("firewall.nft")
        .anyMatch(line -> line.contains("cannot be deleted"));
  }

  @Test
  void thePortCheckFindsAFilterThatDropsOnlyVxlan() throws Exception {
    assertThat(
            run(
                """
                nft 'add table ip nsx; add chain ip nsx in { type filter hook input priority 0; }'
                nft 'add rule ip nsx in udp dport 8472 @th,64,8 8 @th,96,24 1 drop'
                closed udp/192.0.2.1/8472
                """,
                "192.0.2.9/32"))
        .containsExactly("closed 8472");
  }
}
