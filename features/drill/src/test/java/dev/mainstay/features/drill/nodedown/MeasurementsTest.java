package dev.mainstay.features.drill.nodedown;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.features.drill.nodedown.Impact.Finding;
import dev.mainstay.features.drill.nodedown.Impact.Subject;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.failover.FailoverSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MeasurementsTest {
  private static final Duration FAULT = Duration.ofSeconds(10);
  private static final String OK = "0 200 0 0.004000";

  private Measurements measurements = of("m2");
  private Duration now = Duration.ZERO;

  static NodeDownPlan plan(String target) {
    return new NodeDownPlan(
        Fixture.spec(3, 2),
        new NodeDownPlan.Choices(new NodeName(target), Optional.empty(), Optional.empty(), false),
        FailoverSpec.DEFAULT,
        List.of());
  }

  private static Measurements of(String target) {
    return new Measurements(plan(target), List.of("m2.demo.internal"));
  }

  /**
   * Reports one request per second for each row. They succeed, except as {@code results} specifies.
   */
  private void pass(int seconds, Map<String, String> results) {
    for (int i = 0; i < seconds; i++) {
      now = now.plusSeconds(1);
      for (String row : List.of("api-new", "api-open", "dns", "service")) {
        measurements.read(now, row + " 0 " + results.getOrDefault(row, OK));
      }
    }
  }

  private Impact row(Subject subject) {
    return measurements.report(Instant.EPOCH, FAULT, now).rows().stream()
        .filter(row -> row.subject() == subject)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void theBaselineNeedsAResponseFromTheTargetAndARunningPod() {
    pass(10, Map.of("api-new", "0 403 1 0.004000"));
    assertThat(measurements.notReady(now))
        .containsExactly(Subject.API_NEW, Subject.SERVICE, Subject.DEPLOYMENT);
    pass(5, Map.of("service", "0 202 1 0.001000"));
    measurements.read(now, "pod deployment m2.demo.internal Running");
    assertThat(measurements.notReady(now)).isEmpty();
  }

  @Test
  void isCompleteOnceThePodHasMovedAndRequestsAreStable() {
    pass(10, Map.of());
    pass(3, Map.of("dns", "1 0 1 0.950000"));
    measurements.read(now, "pod deployment w1.demo.internal Pending");
    pass(4, Map.of());
    measurements.read(now, "pod deployment w1.demo.internal Running");
    assertThat(measurements.isComplete(FAULT, now)).isFalse();
    assertThat(row(Subject.DNS).finding()).isEqualTo(Finding.NOT_RECOVERED);
    pass(1, Map.of());
    assertThat(measurements.isComplete(FAULT, now)).isTrue();
    assertThat(row(Subject.DNS).duration()).contains(Duration.ofMillis(2200));
    assertThat(row(Subject.SERVICE).duration()).contains(Duration.ZERO);
    assertThat(row(Subject.DEPLOYMENT).duration()).contains(Duration.ofSeconds(7));
    assertThat(row(Subject.API_OPEN).note()).isEqualTo("no connection went to m2");
    assertThat(row(Subject.STATEFULSET).finding()).isEqualTo(Finding.NOT_MEASURED);
  }

  @Test
  void aHangingConnectionIsAnOutageEvenIfItsRequestSucceeds() {
    pass(10, Map.of());
    pass(20, Map.of("api-open", ""));
    assertThat(row(Subject.API_OPEN).finding()).isEqualTo(Finding.NOT_RECOVERED);
    pass(1, Map.of("api-open", "0 200 1 20.000000"));
    pass(5, Map.of());
    assertThat(row(Subject.API_OPEN).duration()).contains(Duration.ofMillis(19_250));
  }

  @Test
  void rowsInWhichTheTargetHadNoPartAreNotExercised() {
    measurements = of("w2");
    measurements.read(now, "pod deployment w1.demo.internal Running");
    pass(20, Map.of());
    assertThat(List.of(Subject.API_NEW, Subject.API_OPEN, Subject.DNS, Subject.DEPLOYMENT))
        .map(subject -> row(subject).finding())
        .containsOnly(Finding.NOT_EXERCISED);
  }

  @Test
  void aProbeThatStopsReportingYieldsNoFigure() {
    pass(12, Map.of());
    now = now.plusSeconds(20);
    measurements.markIncomplete();
    assertThat(measurements.report(Instant.EPOCH, FAULT, now).rows())
        .map(Impact::finding)
        .containsOnly(Finding.NOT_MEASURED);
  }

  @Test
  void aStablePeriodBetweenTwoOutagesDoesNotCount() {
    List<Impact.Outage> outages =
        Stream.of(1, 3, 30)
            .map(start ->
                new Impact.Outage(Duration.ofSeconds(start), Duration.ofSeconds(start + 1)))
            .toList();
    assertThat(new Impact(Impact.Subject.DNS, Impact.Finding.MEASURED, outages, 200, "").duration())
        .hasValue(Duration.ofSeconds(4));
  }
}
