package dev.mainstay.server.schedules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.http.Rejected;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CronTest {
  @ParameterizedTest
  @CsvSource({
    "30 2 * * *, Asia/Kolkata, 2027-01-01T00:00:00Z, 2027-01-01T21:00:00Z",
    "0 10 * * 2, Europe/Berlin, 2027-03-23T09:00:00Z, 2027-03-30T08:00:00Z",
    // 02:30 happens twice in this night, and the schedule fires once.
    "30 2 * * *, Europe/Berlin, 2027-10-31T00:30:02Z, 2027-11-01T01:30:00Z"
  })
  void findsTheNextTimeInItsZone(String expression, String zone, Instant after, Instant expected) {
    assertThat(new Cron(expression, zone).after(after)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-", "* * * *", "0 0 30 2 *", "61 * * * *"})
  void rejectsAnExpressionThatNeverMatches(String expression) {
    assertThatThrownBy(
            () -> new Cron(expression, "UTC").after(Instant.parse("2027-01-01T00:00:00Z")))
        .isInstanceOf(Rejected.class);
  }
}
