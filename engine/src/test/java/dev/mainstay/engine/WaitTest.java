package dev.mainstay.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WaitTest {
  private final List<String> reported = new ArrayList<>();
  private Duration now = Duration.ZERO;
  private int checks;

  private final Wait wait =
      Wait.upTo(Duration.ofSeconds(5))
          .every(Duration.ofSeconds(2))
          .reporting(reported::add)
          .on(
              new Wait.Timer() {
                @Override
                public Duration now() {
                  return now;
                }

                @Override
                public void sleep(Duration time) {
                  now = now.plus(time);
                }
              });

  private static Failure failure(String why) {
    return new Failure.Failed(GeneralError.LOCAL_IO, "gave up: " + why, "");
  }

  @Test
  void returnsTheValueAsSoonAsTheCheckSucceeds() throws Exception {
    Wait.Result<String> result =
        wait.until(() -> ++checks < 3 ? Wait.pending("try " + checks) : Wait.done("ready"));
    assertThat(result.orThrow(WaitTest::failure)).isEqualTo("ready");
    assertThat(reported).containsExactly("try 1", "try 2");
    assertThat(now).hasSeconds(4);
  }

  @Test
  void aTimeoutHasTheReasonOfTheLastCheck() throws Exception {
    Wait.Result<String> result = wait.until(() -> Wait.pending("try " + ++checks));
    assertThat(result.state()).isEqualTo(Wait.State.PENDING);
    assertThatThrownBy(() -> result.orThrow(WaitTest::failure)).hasMessage("gave up: try 4");
  }

  @Test
  void aHopelessCheckIsNotRepeated() throws Exception {
    Wait.Result<String> result = wait.until(() -> Wait.hopeless("forbidden"));
    assertThatThrownBy(() -> result.orThrow(WaitTest::failure)).hasMessage("gave up: forbidden");
    assertThat(now).isZero();
  }

  @Test
  void aStopEndsAPendingWaitAsAnInterruption() throws Exception {
    Wait.Result<String> result =
        wait.stoppedBy(() -> checks == 2).until(() -> Wait.pending("try " + ++checks));
    assertThatThrownBy(() -> result.orThrow(WaitTest::failure))
        .isInstanceOfSatisfying(
            Failure.class,
            stopped -> assertThat(stopped.code()).isEqualTo(GeneralError.INTERRUPTED))
        .hasMessageContaining("try 2");
  }

  @Test
  void aCheckThatSucceedsOutranksAStopAndADeadline() throws Exception {
    assertThat(Wait.upTo(Duration.ZERO).stoppedBy(() -> true).untilTrue(() -> true).isDone())
        .isTrue();
  }

  @Test
  void aWaitWithoutALimitDoesNotOverflow() throws Exception {
    assertThat(Wait.forever().on(wait.timer()).untilTrue(() -> ++checks == 1000).isDone()).isTrue();
  }
}
