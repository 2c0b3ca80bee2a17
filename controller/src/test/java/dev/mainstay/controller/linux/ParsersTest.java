package dev.mainstay.controller.linux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.host.Peer;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ParsersTest {
  @Test
  void theAgeOfAPacketIsADayMinusItsExpiry() {
    String set =
        """
        table inet mainstay-node-failover {
        \tset heard {
        \t\ttimeout 1d
        \t\telements = { 192.0.2.1 timeout 1d expires 23h59m59s920ms, 2001:db8::2 expires 1d,
        \t\t\t     192.0.2.3 expires 23h58m }
        """;
    assertThat(PacketRecord.parse(set))
        .isEqualTo(Map.of("192.0.2.1", 80L, "2001:db8::2", 0L, "192.0.2.3", 120_000L));
  }

  @Test
  void onlyCheckedServersWithAnAddressArePeers() {
    String states =
        """
        1
        # be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight a b c d srv_check_state e
        7 nodes 1 m2 192.0.2.2 2 0 1 1 5 6 3 3 6 0 0 0 - 10250
        7 nodes 2 w1 192.0.2.3 0 0 1 1 5 7 2 0 6 0 0 0 - 10250
        7 nodes 3 w2 - 0 32 1 1 5 1 0 0 14 0 0 0 - 10250
        7 nodes 4 unchecked 192.0.2.4 2 0 1 1 5 1 0 0 0 0 0 0 - 10250
        """;
    assertThat(LocalProxy.parse("nodes", states))
        .containsExactly(new Peer("m2", "192.0.2.2", true), new Peer("w1", "192.0.2.3", false));
  }

  @Test
  void theShortestRoundTripCounts() {
    assertThat(
            LinuxHost.shortestRoundTrip(
                "cubic rtt:90.5/3 minrtt:41.7\n"
                    + "192.0.2.1 age 1.0sec cwnd 10 rtt 52000us rttvar 100us"))
        .isEqualTo(41);
    assertThat(LinuxHost.shortestRoundTrip("")).isZero();
  }
}
