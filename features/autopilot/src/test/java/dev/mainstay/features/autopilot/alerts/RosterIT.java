package dev.mainstay.features.autopilot.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.model.NodeName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class RosterIT extends ScriptSandbox {
  private static final String MASTER =
      "mkdir -p /etc/kubernetes /run/mainstay; touch /etc/kubernetes/admin.conf\n";

  private Roll rollAfter(String lines) throws Exception {
    var result =
        sandbox(MASTER + "{\n" + lines + "\n} > /dev/null\n" + script("autopilot/alerts/roll"));
    assertThat(result.err()).isEmpty();
    return MasterRoster.parse(Map.of(new NodeName("m1"), result.out()), 1);
  }

  @Test
  void aMasterListsTheLatestRankOfEachInstanceOfTheLastMinute() throws Exception {
    String announce = script("autopilot/alerts/roll");
    Roll roll =
        rollAfter(
            """
            %1$s a 1-a; %1$s b 2-b; %1$s a 3-a
            echo "$(($(cut -d. -f1 /proc/uptime) - 61)) 0-c" > /run/mainstay/alerts/c
            """
                .formatted(announce));
    assertThat(roll.instances()).containsExactlyInAnyOrder("3-a", "2-b");
    assertThat(roll.newest()).isEqualTo(Ledger.NONE);
  }

  @Test
  void anOlderLedgerDoesNotReplaceANewerOne() throws Exception {
    Ledger ledger =
        Ledger.NONE
            .opening(
                List.of(new Alert("key", "m1", true, "degraded", "a \"text\" with ü and $(id)")))
            .withResult(Target.WEBHOOK, Optional.of("HTTP 500"))
            .after(Ledger.NONE, Instant.ofEpochSecond(7));
    assertThat(rollAfter(write(ledger) + "\n" + write(Ledger.NONE)).newest()).isEqualTo(ledger);
  }

  private String write(Ledger ledger) throws Exception {
    return fed("logbook/write", JsonMapper.shared().writeValueAsString(ledger), "alerts");
  }

  @Test
  void aDamagedLedgerCountsAsNone() throws Exception {
    assertThat(
            rollAfter(
                    "mkdir -p /var/lib/mainstay/autopilot; echo '{\"seq' >"
                        + " /var/lib/mainstay/autopilot/alerts.json")
                .newest())
        .isEqualTo(Ledger.NONE);
  }
}
