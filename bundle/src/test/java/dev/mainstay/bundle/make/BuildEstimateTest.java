package dev.mainstay.bundle.make;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.go.GoComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class BuildEstimateTest {
  /** The reports of a build in which everything except Kubernetes is cached. */
  private static List<String> notes(int packages, Duration each) {
    AtomicLong now = new AtomicLong();
    List<String> notes = new ArrayList<>();
    BuildEstimate estimate = new BuildEstimate(now::get, notes::add);
    EnumSet.complementOf(EnumSet.of(GoComponent.KUBERNETES)).forEach(estimate::finished);
    for (int i = 0; i < packages; i++) {
      now.addAndGet(each.toNanos());
      estimate.compiling(GoComponent.KUBERNETES);
    }
    return notes;
  }

  @Test
  void theEstimateFollowsTheSpeedOfTheMachine() {
    assertThat(notes(1200, Duration.ofMillis(100)))
        .hasSize(4)
        .last()
        .asString()
        .endsWith(" 2 min left");
    assertThat(notes(1200, Duration.ofMillis(200)))
        .hasSize(8)
        .last()
        .asString()
        .endsWith(" 4 min left");
  }

  @Test
  void aSlowDownloadBeforeTheFirstPackageGivesNoEstimate() {
    assertThat(notes(1, Duration.ofMinutes(1))).singleElement().asString().endsWith("% compiled");
  }

  @Test
  void aVersionWithMorePackagesIsNotReportedAsFinished() {
    assertThat(notes(6000, Duration.ofMillis(100))).endsWith("99% compiled, about 1 min left");
  }
}
