package dev.mainstay.cluster.network.wireguard;

import static dev.mainstay.cluster.network.wireguard.WireGuardFeatureTest.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.ClusterSpec;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PeerListTest {

  @Test
  void hostsWithNewKeysGetAListInTurnAfterAllOthers() {
    assertThat(PeerPublisher.rounds(List.of(3, 1, 4, 2), host -> host > 2))
        .containsExactly(List.of(1, 2), List.of(3), List.of(4));
    assertThat(PeerPublisher.rounds(List.of(1, 2), _ -> false)).containsExactly(List.of(1, 2));
    List<Integer> many = IntStream.range(0, 201).boxed().toList();
    List<List<Integer>> rounds = PeerPublisher.rounds(many, host -> host > 0);
    assertThat(rounds).hasSize(9);
    assertThat(rounds.stream().flatMap(List::stream)).containsExactlyElementsOf(many);
  }

  private static final Peer M1 = peer("m1", "192.0.2.1", "fd00::1");
  private static final Peer W1 = peer("w1", "192.0.2.2");
  private static final PeerList LIST = new PeerList(5, List.of(W1, M1));

  @Test
  void theStoredFormatIsStable() {
    String text =
        """
        generation 5
        m1 m1AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA= 192.0.2.1 fd00::1
        w1 w1AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA= 192.0.2.2
        """;
    assertThat(LIST.text()).isEqualTo(text);
    assertThat(PeerList.parse(text + "w2 short= 192.0.2.3\nw3 " + W1.key() + " 0.0.0.0/0\n"))
        .isEqualTo(LIST);
    assertThat(PeerList.parse("edited")).isEqualTo(PeerList.EMPTY);
  }

  @Test
  void aNewMachineTakesTheNameOrTheAddressOfAnOldOne() {
    Peer replacement = new Peer("w1", peer("x").key(), List.of("192.0.2.3"));
    assertThat(LIST.with(List.of(replacement)).peers()).containsExactly(M1, replacement);
    Peer heir = peer("w2", "192.0.2.2");
    assertThat(LIST.with(List.of(heir)).peers()).containsExactly(M1, heir);
  }

  @Test
  void nodesCanSwapTheirAddresses() {
    List<Peer> swapped = List.of(peer("m1", "192.0.2.2"), peer("w1", "192.0.2.1"));
    assertThat(LIST.with(swapped).peers()).isEqualTo(swapped);
  }

  @Test
  void aNodeCannotClaimTheAddressOfAnother() {
    assertThat(LIST.with(List.of(peer("a", "192.0.2.9", "192.0.2.2"), W1)).peers())
        .containsExactly(peer("a", "192.0.2.9"), M1, W1);
  }

  @Test
  void anEntryKeepsTheAddressesOfAFlannelThatIsDown() {
    assertThat(LIST.with(List.of(peer("m1", "192.0.2.1")))).isEqualTo(LIST);
  }

  @Test
  void theNextListIsNewerEvenIfTheClockIsWrong() {
    assertThat(LIST.next(Instant.EPOCH).generation()).isEqualTo(6);
    assertThat(PeerList.EMPTY.next(Instant.ofEpochSecond(900)).generation()).isEqualTo(900);
  }

  @Test
  void aHostBehindNatUsesItsOwnAddress() {
    ClusterSpec spec = Fixture.spec(1, 0);
    String output =
        "wireguard-key %s\nlocal-address 172.16.0.5\ndefault-source 172.16.0.5\ndefault-source fd00::5\n"
            .formatted(M1.key());
    assertThat(Peer.of(spec, spec.nodes().getFirst(), output)).contains(peer("m1", "172.16.0.5"));
  }
}
