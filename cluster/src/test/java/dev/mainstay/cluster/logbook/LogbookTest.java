package dev.mainstay.cluster.logbook;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.autopilot.Change;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class LogbookTest {
  private static final NodeName NODE = new NodeName("w1");
  private static final List<Change> REPLACE =
      List.of(new Change(Change.Kind.REPLACE, "w1", "192.0.2.2", "s1"));
  private static final Logbook REPLACING =
      Logbook.NONE.start(REPLACE, Instant.EPOCH).retire(REPLACE);

  @Test
  void aFailedReplacementIsTriedAgainAfterAPause() {
    Logbook failed = REPLACING.fail("no disk", false);
    assertThat(failed.pending()).isEqualTo(REPLACE);
    assertThat(failed.progress().orElseThrow().what()).contains("no disk");
    assertThat(failed.nextAttempt()).isEqualTo(Instant.EPOCH.plusSeconds(60));
    Logbook often =
        failed.start(REPLACE, Instant.EPOCH).start(REPLACE, Instant.EPOCH).fail("no disk", false);
    assertThat(often.nextAttempt()).isEqualTo(Instant.EPOCH.plusSeconds(1800));
    assertThat(often.whyHopeless(false)).isEmpty();
    assertThat(often.resume().nextAttempt()).isEqualTo(Instant.MIN);
    assertThat(failed.takenOver().resume().pending()).isEmpty();
  }

  @Test
  void aFailedUpgradeStopsOnlyMaintenanceAndStaysPending() {
    List<Change> upgrade = List.of(new Change(Change.Kind.UPGRADE, "", "1.36.3", "1.36.8"));
    Logbook failed = Logbook.NONE.start(upgrade, Instant.EPOCH).fail("no disk", false);
    assertThat(failed.failure().orElseThrow().what()).contains("stopped maintenance", "no disk");
    assertThat(failed.pending()).isEqualTo(upgrade);
    assertThat(failed.resume().failure()).isEmpty();
  }

  @Test
  void aFailedUpdateStopsOnlyMaintenance() {
    assertThat(
            Logbook.NONE
                .start(List.of(Change.updateOs(NODE)), Instant.EPOCH)
                .fail("no mirror", false)
                .halt())
        .isEqualTo(Logbook.Halt.MAINTENANCE);
  }

  @Test
  void aFailureThatHasChangedNothingOnlyDelaysMaintenance() {
    Logbook failed =
        Logbook.NONE
            .start(List.of(Change.updateOs(NODE)), Instant.EPOCH)
            .failHarmlessly("no mirror");
    assertThat(failed.failure()).isEmpty();
    assertThat(failed.pending()).isEmpty();
    assertThat(failed.updated()).isEmpty();
    assertThat(failed.progress().orElseThrow().what()).endsWith("will try again: no mirror");
    assertThat(failed.delaysMaintenance(Instant.EPOCH)).isTrue();
    assertThat(failed.resume().delaysMaintenance(Instant.EPOCH)).isFalse();
    assertThat(failed.takenOver().progress()).isEmpty();
  }

  @Test
  void anAddressChangeGetsThreeAttempts() {
    assertThat(
            Stream.iterate(
                    Logbook.NONE,
                    logbook ->
                        logbook
                            .start(List.of(Change.catchUp(NODE, 2)), Instant.EPOCH)
                            .fail("booting", false))
                .limit(4)
                .map(logbook -> logbook.failure().isPresent()))
        .containsExactly(false, false, false, true);
  }

  @Test
  void updatesDoNotDisplaceAReplacement() {
    Logbook logbook =
        Stream.iterate(
                REPLACING.finish(),
                last -> last.start(List.of(Change.updateOs(NODE)), Instant.EPOCH).finish())
            .skip(300)
            .findFirst()
            .orElseThrow();
    assertThat(logbook.entries()).hasSize(121);
    assertThat(logbook.entries().getFirst().changes()).isEqualTo(REPLACE);
  }

  @Test
  void theStoredFormatIsStableAndADamagedCopyIsNoEmptyOne() {
    String json =
        """
        {"sequence":0,"applied":{"file":"","inputs":""},"entries":[{"at":"1970-01-01T00:00:00Z",\
        "changes":[{"kind":"REPLACE","node":"w1","from":"192.0.2.2","to":"s1"}],"outcome":"UNFINISHED","attempts":1,"detail":""}],\
        "retired":["w1"],"updated":{},"halt":"NONE"}\
        """;
    assertThat(JsonMapper.shared().writeValueAsString(REPLACING)).isEqualTo(json);
    assertThat(LogbookStore.parse(json, Logbook.class)).contains(REPLACING);
    assertThat(List.of("", "{}", "null", json.substring(0, 80)))
        .allMatch(text -> LogbookStore.parse(text, Logbook.class).isEmpty());
  }

  @Test
  void scalingLeavesAnUnfinishedActionAndTheCauseOfAHaltAlone() {
    List<Change> growth = List.of(new Change(Change.Kind.GROW, "app1", "", ""));
    List<Change> upgrade = List.of(new Change(Change.Kind.UPGRADE, "", "1.36.3", "1.36.8"));
    Logbook logbook =
        Logbook.NONE
            .start(upgrade, Instant.EPOCH)
            .fail("no disk", false)
            .scaled(growth, Optional.of("sold out"), Instant.EPOCH);
    assertThat(logbook.pending()).isEqualTo(upgrade);
    assertThat(logbook.entries().getFirst().changes()).isEqualTo(growth);

    Logbook halted =
        Logbook.NONE
            .start(List.of(Change.updateOs(NODE)), Instant.EPOCH)
            .fail("no disk", false)
            .scaled(growth, Optional.of("sold out"), Instant.EPOCH);
    assertThat(halted.failure().orElseThrow().what()).endsWith("no disk");
  }
}
