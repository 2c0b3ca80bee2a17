package dev.mainstay.cluster.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;

final class ObserveNetworkIT extends ScriptSandbox {
  @Test
  void aHostWithoutIproute2ShowsItsAddressesRoutesAndPorts() throws Exception {
    Result result =
        sandbox(
            """
            ip link add wire up type veth peer name other
            ip link set other up
            ip address add 192.0.2.11/24 dev wire
            ip address add 2001:db8::11/64 dev wire nodad
            listen 127.0.0.1:7443
            %2$s
            %1$s 0 | grep -E '^(lacks|listens|local-address) |default-route'
            ip route add default dev wire
            ip -6 route add default dev wire
            %1$s 0 | grep -c default-route
            """
                .formatted(
                    script("observe/observe"),
                    without("observe/observe", "ip", "ss", "mount", "nsenter")));
    assertThat(result.out())
        .as(result.err())
        .isEqualTo(
            """
            hazard no-default-route -
            hazard no-ipv6-default-route -
            listens 7443 ?
            local-address 192.0.2.11
            local-address 2001:db8::11
            0
            """);
  }

  @Test
  void aNodeShowsItsListenersOnlyIfOneHasAPortOfTheIngress() throws Exception {
    Result result =
        sandbox(
            """
            mkdir -p /etc/mainstay
            echo provisioned > /etc/mainstay/stage
            listen 127.0.0.1:7443
            %1$s 0 | grep -c '^listens ' || true
            listen 127.0.0.1:80
            %1$s 0 | grep -c '^listens 80 [a-z]'
            """
                .formatted(script("observe/observe")));
    assertThat(result.out()).as(result.err()).isEqualTo("0\n1\n");
  }

  @Test
  void aNodesSecondAddressIsOneOnItsOwnInterface() throws Exception {
    Result result =
        sandbox(
            """
            ip link add public up type veth peer name private
            ip link set private up
            ip address add 192.0.2.11/24 dev public
            ip address add 2001:db8::11/64 dev public nodad
            ip address add 10.0.0.2/24 dev private
            %1$s 0 pods=ipv4,ipv6 | grep ^second-address | sort
            %1$s 0 pods=ipv4 | grep ^second-address
            """
                .formatted(script("observe/observe")));
    assertThat(result.out())
        .as(result.err())
        .isEqualTo(
            """
            second-address 10.0.0.2 -
            second-address 192.0.2.11 2001:db8::11
            second-address 2001:db8::11 192.0.2.11
            """);
  }

  @Test
  void deprecatedIpv6AddressesAreListed() throws Exception {
    Result result =
        sandbox(
            """
            ip link add wire up type veth peer name other
            ip link set other up
            ip address add 2001:db8::11/64 dev wire nodad
            ip address add 2001:db8::12/64 dev wire nodad
            %1$s 0 | grep deprecated
            ip address add 2001:db8::100/128 dev wire nodad preferred_lft 0
            %1$s 0 | grep deprecated
            """
                .formatted(script("observe/observe")));
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("hazard deprecated-addresses 2001:db8::100\n");
  }
}
