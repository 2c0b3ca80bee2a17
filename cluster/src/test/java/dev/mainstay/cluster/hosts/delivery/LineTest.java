package dev.mainstay.cluster.hosts.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LineTest {
  @ParameterizedTest
  @CsvSource({
    "20, 1, true",
    "200, 1, false",
    "200, 2, false",
    "200, 5, true",
    "350, 5, false",
    "350, 50, true",
    "1000, 500, false"
  })
  void theMoreHostsShareALineTheSoonerItIsSlow(long mbit, int hosts, boolean isSlow) {
    AtomicLong clock = new AtomicLong();
    Line line = new Line(clock::get);
    line.isSharedBy(hosts);
    line.begin();
    for (int tenth = 0; tenth < 100; tenth++) {
      clock.addAndGet(100_000_000);
      line.sent(mbit * 1_000_000 / 8 / 10);
    }
    assertThat(line.isSlow()).isEqualTo(isSlow);
    assertThat(line.isFast()).isEqualTo(!isSlow);
  }

  @Test
  void neitherASlowStartNorABusyHostMakesAFastLinkSlow() {
    AtomicLong clock = new AtomicLong();
    Line line = new Line(clock::get);
    line.isSharedBy(5);
    line.begin();
    for (int megabyte = 0; megabyte < 500; megabyte++) {
      clock.addAndGet(1_000_000_000 / (megabyte > 60 && megabyte < 100 ? 100 : 17));
      line.sent(1_000_000);
      assertThat(line.isSlow()).isFalse();
    }
    assertThat(line.isFast()).isTrue();
  }
}
