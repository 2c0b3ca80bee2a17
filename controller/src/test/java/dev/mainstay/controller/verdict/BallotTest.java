package dev.mainstay.controller.verdict;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Lease;
import dev.mainstay.controller.verdict.Ballot.Action;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BallotTest {
  @ParameterizedTest
  @CsvSource({
    // state, outdated, suspected, voted, others, masters, unsteady, quiet, overdue, action
    "NONE, true, false, false, 2, 3, false, 99, true, NONE",
    "NONE, true, true, false, 0, 3, false, 0, false, VOTE",
    "NONE, true, true, false, 0, 1, false, 99, true, VOTE",
    "NONE, true, true, true, 0, 1, false, 99, true, NONE",
    "NONE, true, true, false, 1, 3, false, 0, false, PRONOUNCE",
    "NONE, true, true, false, 1, 4, false, 0, false, VOTE",
    "NONE, true, true, true, 2, 5, false, 0, false, PRONOUNCE",
    "NONE, true, false, true, 1, 3, false, 0, false, WITHDRAW",
    "RETURNED, true, true, false, 1, 3, true, 24, false, NONE",
    "RETURNED, true, true, false, 1, 3, true, 25, false, PRONOUNCE",
    "DEAD, false, true, true, 1, 3, false, 99, false, ISOLATE",
    "DEAD, false, true, true, 1, 3, false, 14, true, ISOLATE",
    "DEAD, false, true, true, 1, 3, false, 15, true, EVACUATE",
    "DEAD, false, true, true, 0, 3, false, 99, true, NONE",
    "FENCED, true, true, false, 0, 3, false, 99, true, REVERT"
  })
  void followsTheProtocol(
      State state,
      boolean outdated,
      boolean suspected,
      boolean voted,
      int others,
      int masters,
      boolean unsteady,
      long quiet,
      boolean overdue,
      Action action) {
    assertThat(
            new Ballot(
                    state,
                    outdated,
                    suspected,
                    voted,
                    others,
                    masters,
                    unsteady,
                    quiet * 1000,
                    overdue)
                .action())
        .isEqualTo(action);
  }

  @Test
  void aLeaseYieldsOnlyCurrentVotesAndPlainValues() {
    String json =
        """
        {"metadata":{"labels":{"@/state":"odd"},"annotations":{"@/returns":"a[$(reboot)] 1800000000 1700000000",
        "@/no-fence-until":"x","vote.@/m1":"2","vote.@/m2":"1"}},"spec":{"renewTime":"2"}}
        """;
    NodeRecord record =
        new NodeRecord(
            GoJson.read(json.replace("@", "failover.mainstay.dev").getBytes(UTF_8), Lease.class));
    Instant now = Instant.ofEpochSecond(1_800_000_010);
    assertThat(Stream.of("m1", "m2", "m3").filter(record::hasVoteOf)).containsExactly("m1");
    assertThat(record.recentReturns(now)).containsExactly(1_800_000_000L);
    assertThat(record.heldSeconds(now)).isZero();
    assertThat(record.state()).isEqualTo(State.NONE);
  }
}
