package dev.mainstay.controller.acme;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DnsAnswerTest {
  /** The name a.test is an alias of b.test, which has the address 192.0.2.1. */
  private static final String RESPONSE =
      "000784000001000200000000"
          + "016104746573740000010001"
          + "c00c000500010000003c00040162c00e"
          + "c024000100010000003c0004c0000201";

  private static Optional<DnsAnswer> parse(String hex) {
    return DnsAnswer.parse(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), (short) 7);
  }

  @Test
  void readsCompressedNames() {
    assertThat(parse(RESPONSE))
        .contains(
            new DnsAnswer(
                true, List.of(InetAddress.ofLiteral("192.0.2.1")), List.of("b.test"), List.of()));
  }

  @Test
  void ignoresATruncatedResponseALoopAndAnotherId() {
    for (int length = 0; length < RESPONSE.length(); length += 2) {
      assertThat(parse(RESPONSE.substring(0, length))).isEmpty();
    }
    assertThat(parse(RESPONSE.replace("0162c00e", "0162c024"))).isEmpty();
    assertThat(parse(RESPONSE.replaceFirst("0007", "0008"))).isEmpty();
  }
}
