package dev.mainstay.controller.acme;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

final class AttemptsTest {
  private static final long START = Instant.parse("2027-01-04T00:00:00Z").getEpochSecond();

  /**
   * The times of the orders in two days, all of which fail, with an agent that runs every 30
   * seconds.
   */
  private static List<Long> orders(LongPredicate isRouted, String error) {
    List<Long> times = new ArrayList<>();
    Attempts attempts = Attempts.NONE;
    for (long time = 0; time < 2 * 86_400; time += 30) {
      long now = START + time;
      if (attempts.mayTest(now)) {
        boolean routed = isRouted.test(time);
        if (attempts.mayOrder(now, routed)) {
          times.add(time);
          attempts = attempts.ordering(now, routed).failed(error);
        } else {
          attempts = attempts.notRouted(now, "no route");
        }
      }
    }
    return times;
  }

  @Test
  void theWaitDoublesUpToEightHours() {
    assertThat(orders(_ -> true, "refused"))
        .startsWith(0L, 900L, 2700L, 6300L, 13_500L, 27_900L, 56_700L, 85_500L);
  }

  @Test
  void aDomainIsOrderedAsSoonAsItReachesTheCluster() {
    assertThat(orders(time -> time >= 300, "refused")).startsWith(300L);
    assertThat(orders(time -> time >= 3000, "refused")).startsWith(900L, 1800L, 3000L);
  }

  @Test
  void aDomainThatTheMastersCannotReachIsStillOrdered() {
    assertThat(orders(_ -> false, "refused")).startsWith(900L, 1800L, 3600L);
  }

  @Test
  void noFlappingRouteCausesFiveOrdersInAnHour() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      double share = random.nextDouble();
      List<Long> times = orders(_ -> random.nextDouble() < share, "refused");
      for (int i = 4; i < times.size(); i++) {
        assertThat(times.get(i) - times.get(i - 4)).as("seed %d", seed).isGreaterThan(3600);
      }
    }
  }

  @Test
  void aRateLimitHoldsEvenIfTheRouteAppears() {
    String limited =
        "rateLimited :: too many certificates, retry after 2027-01-05 01:00:00 UTC: see the docs";
    assertThat(orders(time -> time >= 1000, limited)).startsWith(900L, 90_000L);
  }

  @Test
  void aDateInAnErrorNeitherEndsNorProlongsTheWaitWithoutBounds() {
    Attempts ordering = Attempts.NONE.ordering(START, true);
    String date = " :: retry after 2099-01-01 00:00:00";
    assertThat(ordering.failed("unauthorized" + date).next()).isEqualTo(ordering.next());
    Attempts limited = ordering.failed("rateLimited" + date);
    assertThat(limited.mayOrder(START + 86_400, true)).isFalse();
    assertThat(limited.mayOrder(START + 8 * 86_400, true)).isTrue();
  }

  @Test
  void ordersThatAreKilledBecomeAnError() {
    assertThat(Attempts.NONE.ordering(START, true).ordering(START + 900, true).error())
        .isEqualTo("an order was interrupted");
  }

  @Test
  void aTimeFromAWrongClockDoesNotStopRenewals() {
    assertThat(Attempts.NONE.ordering(START + 400 * 86_400, true).mayOrder(START, true)).isTrue();
  }

  @Test
  void aCertificateIsDueWhenAThirdIsLeft() {
    assertThat(new IssuedCertificate(0, 90).isDue(59)).isFalse();
    assertThat(new IssuedCertificate(0, 90).isDue(60)).isTrue();
  }

  @Test
  void theErrorOfLegoIsItsCause() {
    assertThat(
            Lego.error(
                """
                2027/01/04 08:00:00 [INFO] [a.example] acme: Trying to solve HTTP-01
                2027/01/04 08:00:05 Could not obtain certificates:
                \terror: one or more domains had a problem:
                [a.example] acme: error: 403 :: urn:ietf:params:acme:error:unauthorized :: got \033[2J
                """))
        .isEqualTo("unauthorized :: got  [2J");
    assertThat(Lego.error("2027/01/04 08:00:05 Could not create client: no route\n"))
        .isEqualTo("Could not create client: no route");
  }
}
