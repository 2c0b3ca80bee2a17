package dev.mainstay.cluster.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class UpkeepReportTest {
  private static final ClusterSpec SPEC = Fixture.spec(1, 0);

  private static List<String> problems(String output) {
    return UpkeepReport.of(HostReport.parse(output)).problems(SPEC, "m1").stream()
        .map(Problem::what)
        .toList();
  }

  @Test
  void readsTheLastRunAmongOtherLines() {
    assertThat(
            UpkeepReport.of(HostReport.parse("backup 1 5\nrenewal 12 ok\nrenewed 600\n")).renewal())
        .contains(
            new RenewalRun(
                Duration.ofSeconds(12),
                RenewalRun.Result.OK,
                "",
                Optional.of(Duration.ofMinutes(10))));
    assertThat(UpkeepReport.of(HostReport.parse("renewal soon\nrepair-conflict other\n")))
        .isEqualTo(UpkeepReport.NONE);
  }

  @Test
  void reportsARenewalThatFailsWaitsOrHasStopped() {
    assertThat(problems("renewal 12 ok\n")).isEmpty();
    assertThat(problems("renewal 12 failed no key\n"))
        .containsExactly("automatic certificate renewal failed: no key");
    assertThat(problems("renewal -3 waiting m2 is down\n"))
        .containsExactly("automatic certificate renewal is waiting: m2 is down");
    assertThat(problems("renewal 7300 ok\n"))
        .containsExactly("automatic certificate renewal has not run for 2h");
  }

  @Test
  void aConflictIsAnError() {
    assertThat(
            UpkeepReport.of(HostReport.parse("repair-conflict hosts\nrepair-conflict proxy\n"))
                .problems(SPEC, "m1"))
        .hasSize(2)
        .allMatch(Problem::isError);
  }
}
