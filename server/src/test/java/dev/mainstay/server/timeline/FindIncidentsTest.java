package dev.mainstay.server.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.history.Failover;
import dev.mainstay.cluster.history.RunRecord;
import dev.mainstay.features.volumes.LossPolicy;
import dev.mainstay.server.storage.Documents;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FindIncidentsTest {
  private static final String DEAD = "A majority of the masters cannot reach the node.";
  private final List<TimelineEvent> events = new ArrayList<>();

  private static Instant at(int second) {
    return Instant.ofEpochSecond(second);
  }

  private void failover(int second, String observer, String node, String what, boolean isRecovery) {
    events.add(TimelineEvent.of(new Failover(at(second), node, what, isRecovery), observer));
  }

  private void loses(String observer, int from, int to, String... masters) {
    for (String master : masters) {
      failover(from, observer, master, Failover.API_SERVER_DOWN, false);
      failover(to, observer, master, Failover.API_SERVER_UP, true);
    }
  }

  private void check(int second, String health, String... causes) {
    events.add(TimelineEvent.ofCheck(at(second), health, health, "", List.of(causes)));
  }

  private void run(int second, String command, String detail) {
    events.add(
        TimelineEvent.of(new RunRecord("id", second * 1000L, "ann", command, detail, "done")));
  }

  private List<TimelineEntry> entries() {
    events.sort(Comparator.comparing(TimelineEvent::at));
    return FindIncidents.in(FailoverReports.reconcile(events), at(10_000));
  }

  private Incident incident(int index) {
    return entries().get(index).incident().orElseThrow();
  }

  private List<String> shown() {
    return entries().stream()
        .map(entry ->
            entry
                .incident()
                .map(FindIncidentsTest::line)
                .orElseGet(() -> entry.event().orElseThrow().what()))
        .toList();
  }

  private static String line(Incident incident) {
    String end =
        incident
            .endedAt()
            .map(time -> String.valueOf(time.getEpochSecond()))
            .orElse(incident.isOngoing() ? "now" : "?");
    return incident.startedAt().getEpochSecond() + "-" + end + " " + incident.cause();
  }

  @Test
  void aCutCableIsOneIncidentOfTheWorker() {
    loses("w1", 10, 50, "m1", "m2", "m3");
    assertThat(shown()).containsExactly("10-50 w1: " + FailoverReports.DISCONNECTED);
    assertThat(incident(0).events()).hasSize(2);

    failover(13, "m1", "w1", DEAD, false);
    check(45, "degraded", "w1 (192.0.2.4): is unreachable");
    check(60, "healthy");
    assertThat(shown()).containsExactly("10-60 w1 (192.0.2.4): is unreachable");
    assertThat(incident(0).actions()).map(TimelineEvent::what).containsExactly(DEAD);
  }

  @Test
  void workersBehindOneFailedSwitchDoNotConfirmEachOther() {
    loses("w1", 10, 50, "m1", "m2", "m3");
    loses("w2", 11, 51, "m1", "m2", "m3");
    assertThat(shown()).containsExactly("10-51 w1: " + FailoverReports.DISCONNECTED);
  }

  @Test
  void aDeadWorkerDoesNotBlameTheOnlyMaster() {
    loses("w1", 10, 50, "m1");
    failover(13, "m1", "w1", DEAD, false);
    assertThat(incident(0).events()).map(TimelineEvent::node).containsOnly(Optional.of("w1"));
  }

  @Test
  void anIsolatedMasterDoesNotBlameTheOthers() {
    loses("m1", 10, 50, "m2", "m3");
    loses("w1", 11, 50, "m1");
    assertThat(incident(0).events()).map(TimelineEvent::node).containsOnly(Optional.of("m1"));
  }

  @Test
  void mastersThatFailTogetherAreOneIncident() {
    loses("w1", 10, 50, "m1", "m2");
    loses("m1", 11, 49, "m1");
    loses("m2", 11, 49, "m2");
    failover(12, "m3", "m3", Failover.VIRTUAL_IP_MOVED, true);
    assertThat(shown()).containsExactly("10-49 m1: The API server was unavailable.");
    assertThat(incident(0).actions()).hasSize(3);
  }

  @Test
  void overlappingIncidentsHaveTheirOwnEndsAndRuns() {
    check(0, "degraded", "w1: is off");
    check(100, "degraded", "m2: is full", "etcd: has an alarm", "w1: is off");
    run(110, "autopilot", "replace w1 with the spare s1");
    run(120, "etcd defrag", "");
    run(130, "etcd backup", "");
    check(200, "degraded", "w1: is still off");
    assertThat(shown())
        .containsExactly(
            "0-now w1: is off", "Command line: mainstay etcd backup", "100-200 m2: is full");
    assertThat(incident(0).actions()).map(TimelineEvent::at).containsExactly(at(110));
    assertThat(incident(2).actions()).map(TimelineEvent::at).containsExactly(at(120));
  }

  @Test
  void aLongIncidentTakesOnlyTheRunsThatNameItOrAreCloseToItsChanges() {
    check(0, "degraded", "w1: is full");
    run(100, "apply", "");
    run(20_000, "certs renew", "");
    run(30_000, "apply", "--reboot w1");
    run(50_000, "apply", "");
    check(50_100, "healthy");
    assertThat(shown())
        .containsExactly("Command line: mainstay certs renew", "0-50100 w1: is full");
    assertThat(incident(1).events())
        .map(TimelineEvent::at)
        .containsExactly(at(0), at(100), at(30_000), at(50_000), at(50_100));
  }

  @Test
  void whatHappenedToTheVolumesOfALostNodeJoinsItsIncidentEvenAfterItsEnd() {
    check(0, "degraded", "w1: is off");
    check(100, "degraded", "w2: is full", "w1: is off");
    run(110, "volumes backup", "");
    afterLoss(
        120, "discard", "Discarded shop/w2 after the loss of w1. Its application rebuilds it.");
    check(200, "degraded", "w2: is full");
    afterLoss(
        5000, "restore", "Restored shop/db on w2 after the loss of w1.demo.internal. The data");
    assertThat(shown())
        .containsExactly(
            "100-now w2: is full", "Command line: mainstay volumes backup", "0-200 w1: is off");
    assertThat(incident(2).actions())
        .map(TimelineEvent::what)
        .containsExactly("Discard the volumes of a lost node", "Restore a volume of a lost node");
  }

  private void afterLoss(int second, String verb, String detail) {
    events.add(
        TimelineEvent.of(
            new RunRecord(
                "id", second * 1000L, LossPolicy.ANNOTATION, "volumes " + verb, detail, "done")));
  }

  @Test
  void aCauseThatReplacesAnotherContinuesItsIncident() {
    check(0, "down", "m1: is off");
    check(100, "degraded", "dns: has no ready pod");
    check(200, "healthy");
    assertThat(shown()).containsExactly("0-200 m1: is off");
    assertThat(incident(0).wasDown()).isTrue();
  }

  @Test
  void aFailedCheckEndsNoIncident() {
    check(0, "degraded", "w1: is off");
    check(100, "degraded", "w1: is off", "w2: is full");
    check(200, "unreachable");
    assertThat(shown()).containsExactly("100-now w2: is full", "0-now w1: is off");
  }

  @Test
  void flappingIsOneIncidentButADifferentOrMuchLaterFaultIsNot() {
    for (int second = 0; second < 4000; second += 100) {
      loses("w1", second, second + 5, "m1");
    }
    check(4000, "degraded", "m1: is full");
    check(4100, "healthy");
    loses("w1", 5000, 5005, "m1");
    assertThat(entries()).map(TimelineEntry::at).containsExactly(at(5000), at(4000), at(0));
    assertThat(incident(2).occurrences()).isEqualTo(40);
    assertThat(incident(2).actions()).hasSize(1);
    assertThat(incident(2).events()).hasSize(50);
    assertThat(incident(2).eventCount()).isEqualTo(80);
  }

  @Test
  void aFailoverThatNoCheckConfirmsDoesNotLastForever() {
    failover(0, "m1", "w1", DEAD, false);
    failover(1000, "m1", "w2", DEAD, false);
    failover(5000, "m1", "w2", "The node has renewed its lease.", true);
    failover(9999, "m1", "w1", DEAD, false);
    assertThat(shown())
        .containsExactly("9999-now w1: " + DEAD, "1000-5000 w2: " + DEAD, "0-? w1: " + DEAD);
  }

  @Test
  void readsTheEventsOfEarlierVersionsAndKeepsTheirFormat() {
    String stored =
        """
        {"at":"1970-01-01T00:00:10Z","kind":"health","state":"degraded",\
        "what":"The cluster is degraded.","detail":"m1.demo.internal: is off","by":[]}\
        """;
    events.add(Documents.read(stored, TimelineEvent.class));
    assertThat(Documents.write(events.getFirst())).isEqualTo(stored);
    loses("w1", 100, 110, "m1");
    assertThat(shown()).containsExactly("10-now m1.demo.internal: is off");
  }
}
