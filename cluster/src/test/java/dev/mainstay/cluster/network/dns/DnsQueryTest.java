package dev.mainstay.cluster.network.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.Address;
import org.junit.jupiter.api.Test;

final class DnsQueryTest {
  @Test
  void encodesTheReverseNameWithoutANewline() {
    assertThat(DnsQuery.reverse(new Address("10.96.0.1")).replace("\\x", ""))
        .isEqualTo(
            "4d53011000010000000000000131013002393602313007696e2d61646472046172706100000c0001");
    assertThat(DnsQuery.reverse(new Address("fd00::a")))
        .doesNotContain("\\x0a")
        .contains("\\x00\\x01\\x61", "\\x01\\x64\\x01\\x66\\x03\\x69\\x70\\x36");
  }
}
