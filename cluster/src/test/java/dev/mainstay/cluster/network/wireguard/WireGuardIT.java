package dev.mainstay.cluster.network.wireguard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The scripts with real tunnels between two network namespaces, whose reverse path filters are
 * strict.
 */
@Tag("wireguard")
final class WireGuardIT extends ScriptSandbox {

  private static final String ENCRYPTED = "passes, no clear text";
  private static final String PLAIN = "passes, clear text";
  private static final String CLOSED = "blocked, no clear text";

  private List<String> run(int family, boolean isRequired, String lines) throws Exception {
    ClusterSpec spec =
        family == 4
            ? Fixture.spec(1, 1)
            : WireGuardFeatureTest.parse("masters: {m1: '2001:db8::1'}");
    Path files = folder.resolve("files");
    for (HostFile file :
        Stream.concat(TunnelFiles.of(spec).stream(), Stream.of(TunnelFiles.firstMode(isRequired)))
            .toList()) {
      if (!file.isAbsent()) {
        Path path = Path.of(files + file.path());
        Files.createDirectories(path.getParent());
        Files.writeString(path, file.content());
      }
    }
    Result result =
        sandbox(
            """
            files=%s ip=%d identity='%s' peers='%s' mode='%s' probe='%s' check='%s' call='%s'
            . src/test/resources/sandbox-tunnels.sh
            """
                    .formatted(
                        files,
                        family,
                        script("network/wireguard/identity"),
                        script("network/wireguard/peers"),
                        script("network/wireguard/mode"),
                        script("network/wireguard/probe"),
                        script("network/wireguard/check"),
                        installed(
                            Scripts.assemble(
                                "# Needs: network/wireguard/report\nset +e\n\"$@\"\n")))
                + lines);
    assertThat(result.err()).as(result.out()).isEmpty();
    return result.out().lines().toList();
  }

  @ParameterizedTest
  @CsvSource({"4, 1450, 1390", "6, 1430, 1350"})
  void podsReachEachOtherInEveryStepOfTheChangeAndBack(int family, int plain, int encrypted)
      throws Exception {
    assertThat(
            run(
                family,
                false,
                """
                connect
                hears() { on 2 $probe "$(node 2)" > /dev/null; on 1 $probe "$(node 1)" | grep -x "heard $(node 2)"; }
                await hears; traffic; pod_mtu
                on 1 $mode send; traffic
                on 2 $mode send; traffic; pod_mtu
                on 1 $mode require; on 2 $mode require; traffic
                report 1 'down|silent|mode'
                on 1 $mode send down; on 2 $mode send down; on 1 $mode standby down; traffic
                on 2 $mode standby down; stop 1; on 1 $mode absent; traffic; pod_mtu
                on 1 bash -c 'nft list tables; ip -$0 rule | grep -v ^0 | grep -v ^3276; ip -$0 route show table 7447; ls /etc/mainstay /run/mainstay/wireg*' $ip 2> /dev/null
                """))
        .containsExactly(
            PLAIN,
            "mtu " + plain,
            PLAIN,
            ENCRYPTED,
            "mtu " + encrypted,
            ENCRYPTED,
            "wireguard-mode require",
            PLAIN,
            PLAIN,
            "mtu " + plain,
            "/etc/mainstay:");
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 6})
  void eitherGuardAloneKeepsClearTextOffTheWire(int family) throws Exception {
    assertThat(
            run(
                family,
                true,
                """
                connect; traffic
                stop 1; on 1 ip link del flannel.wg 2> /dev/null; traffic 0.3; report 1 down
                on 1 nft flush ruleset; traffic 0.3
                load 1; on 1 ip -$ip rule del priority 47; traffic 0.3
                start 1; await passes 1; traffic; report 1 down
                """))
        .containsExactly(ENCRYPTED, CLOSED, "wireguard-down 1", CLOSED, CLOSED, ENCRYPTED);
  }

  @ParameterizedTest
  @CsvSource({"4, ip, 10.244.2.0/24", "6, ip6, fd00:10:244:2::/64"})
  void packetsForAPodDoNotFollowTheDefaultRoute(int family, String protocol, String network)
      throws Exception {
    assertThat(
            run(
                family,
                true,
                """
                connect; passes
                on 1 ip route del %2$s; on 1 ip route add default via "$(node 2)"
                nft 'add rule bridge wire passed %1$s daddr %2$s counter'
                leaks() { passes 0.3; nft list table bridge wire | grep -q 'packets 0 ' && echo no || echo yes; }
                leaks; on 1 $mode standby down; leaks
                """
                    .formatted(protocol, network)))
        .containsExactly("no", "yes");
  }

  @Test
  void plainPacketsOfAnotherHostAreDropped() throws Exception {
    assertThat(
            run(
                4,
                true,
                """
                connect; traffic
                on 1 $mode standby down; traffic 0.5
                """))
        .containsExactly(ENCRYPTED, "blocked, clear text");
  }

  @Test
  void aRemovedPeerLosesItsAccessAndIsNamedByTheOtherEnd() throws Exception {
    assertThat(
            run(
                4,
                true,
                """
                connect; traffic
                give 2 "$(grep -v ^n1 <<< "$list")"; traffic 0.3
                stop 1; await on 1 test ! -e /sys/class/net/flannel.wg -o -d /sys/module/wireguard
                on 1 ip link del flannel.wg 2> /dev/null; start 1; peer 1 > /dev/null; report 1 'down|silent'
                """))
        .containsExactly(ENCRYPTED, CLOSED, "wireguard-silent n2");
  }

  @Test
  void aHostTakesOnlyANewerListFromTheApi() throws Exception {
    assertThat(
            run(
                4,
                true,
                """
                connect
                printf '#!/bin/sh\\ncat /run/stored && echo >> /run/queries\\n' > /usr/local/bin/kubectl
                touch /etc/kubernetes/kubelet.conf
                # The service pauses after it has handled the response.
                boot() {
                  stop 1; on 1 tee /run/stored <<< "$1" > /dev/null; on 1 rm -f /run/queries
                  await on 1 test ! -e /sys/class/net/flannel.wg -o -d /sys/module/wireguard
                  start 1; await on 1 test -e /run/queries; await on 1 pgrep -s "${services[1]}" -x sleep
                  report 1 generation
                }
                boot 'generation 4'; traffic
                boot 'generation 6'; traffic 0.3
                boot 'nonsense'
                boot "${list/generation 5/generation 7}"; traffic
                """))
        .containsExactly(
            "wireguard-generation 5",
            ENCRYPTED,
            "wireguard-generation 6",
            CLOSED,
            "wireguard-generation 6",
            "wireguard-generation 7",
            ENCRYPTED);
  }

  @Test
  void deletedFilesDoNotInterruptTheTunnelAndTheKeyIsPrivate() throws Exception {
    assertThat(
            run(
                4,
                true,
                """
                connect; before=$(peer 1)
                on 1 rm /etc/mainstay/wireguard{.key,-peers}; load 1; traffic
                [ "$(peer 1)" = "$before" ] && on 1 stat -c %a /etc/mainstay/wireguard.key
                key=$(on 1 cat /etc/mainstay/wireguard.key)
                { on 1 $call report_wireguard; on 1 $identity -; on 1 grep -r '' /run/mainstay; } | grep -cF "$key"
                """))
        .containsExactly(ENCRYPTED, "600", "0");
  }

  @Test
  void aKernelWithoutIpv6CanReportItsRules() throws Exception {
    assertThat(
            run(
                4,
                true,
                """
                connect
                on 1 sed -i "s|^networks=.*|networks='10.244.0.0/16 fd00:244::/56'|" /etc/mainstay/wireguard.env
                printf '#!/bin/sh\\necho "no family $1"; [ "$1" = -4 ]\\n' > /usr/local/bin/ip; chmod 755 /usr/local/bin/ip
                on 1 $call eval 'set -e; list_wireguard; echo listed' | grep -E 'family -6|listed'
                """))
        .containsExactly("no family -6", "listed");
  }

  @Test
  void aHostThatHasLostItsScriptStillReportsItsMode() throws Exception {
    assertThat(
            run(
                4,
                true,
                """
                on 1 rm /etc/mainstay/wireguard.sh; report 1 mode || echo none
                on 1 install -D /dev/null /etc/systemd/system/mainstay-wireguard.service; report 1 mode
                """))
        .containsExactly("none", "wireguard-mode require");
  }

  @Test
  void theMtuIsLoweredAgainAfterFlannelRestarts() throws Exception {
    assertThat(
            run(
                4,
                true,
                """
                connect
                on 1 bash -c 'echo FLANNEL_MTU=1450 > /run/flannel/subnet.env; ip link set veth1 mtu 1450'; in_pod 1 ip link set eth0 mtu 1450
                load 1; pod_mtu; on 1 cat /run/flannel/subnet.env /sys/class/net/flannel.wg/mtu
                """))
        .containsExactly("mtu 1390", "FLANNEL_MTU=1390", "1440");
  }

  @Test
  void theProbeFindsAFirewallThatAdmitsFlannelOnOnlyOneInterface() throws Exception {
    assertThat(
            run(
                4,
                false,
                """
                on 1 nft 'add table ip own; add chain ip own in { type filter hook input priority 0; }; add rule ip own in iifname != host0 udp dport 8472 drop'
                connect
                hears() { on 1 $probe 192.0.2.1 > /dev/null; on 2 $probe 192.0.2.2 | grep '^heard'; }
                await hears; hears; on 1 $probe 192.0.2.1 | grep -cE 'heard|silent'
                """))
        .containsExactly("heard 192.0.2.1", "0");
  }

  @Test
  void theCheckFindsWhatTheTunnelWouldDisturb() throws Exception {
    assertThat(
            run(
                4,
                false,
                """
                on 1 $check 10.244.0.0/16 | grep -v no-module; echo
                on 1 ip link add own type vxlan id 7 dstport 8472
                on 1 ip route add 10.244.9.0/24 via 192.0.2.9
                on 1 socat -u UDP-RECV:7447 /dev/null 2> /dev/null &
                await on 1 grep :1D17 /proc/net/udp
                on 1 $check 10.244.0.0/16 | grep -v no-module
                """))
        .containsExactly(
            "flannel flannel.1",
            "",
            "port-in-use -",
            "flannel flannel.1",
            "other-vxlan own",
            "direct-route 10.244.9.0/24");
  }
}
