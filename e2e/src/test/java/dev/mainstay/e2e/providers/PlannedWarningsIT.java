package dev.mainstay.e2e.providers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.provider.Placement;
import dev.mainstay.operations.run.Proposal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The plan that changes the provider warns before the change does harm. */
@Timeout(120)
final class PlannedWarningsIT {
  private final SimulatedHosts hosts = new SimulatedHosts();
  private final StandIn account = new HetznerStandIn(hosts);
  private final ControlMachine user;

  PlannedWarningsIT(@TempDir Path directory) throws IOException {
    user = new ControlMachine(directory, hosts);
  }

  @AfterEach
  void close() {
    account.close();
  }

  private Proposal plan(String locations, String allow) throws Exception {
    return user.with(
            account.key(user.directory()) + "\n  allow: [" + allow + "]",
            "type: %s, locations: [%s], image: %s"
                .formatted(account.type(), locations, account.image()),
            "masters: 3")
        .creation()
        .plan();
  }

  @Test
  void ofAQuorumInOneLocation() throws Exception {
    assertThat(plan("a, b, c", "").warnings()).isEmpty();
    assertThat(plan("a, b", "").warnings()).singleElement().asString().contains("(m1, m3)");
  }

  @Test
  void ofAFirewallThatExcludesThisMachine() throws Exception {
    plan("a, b, c", "");
    assertThat(user.create()).isEmpty();
    hosts.stored = Optional.of(user.located());
    assertThat(user.located().get(Placement.KEY).values())
        .extracting(Placement::location)
        .containsExactlyInAnyOrder("a", "b", "c");

    assertThat(plan("a, b, c", SimulatedHosts.SOURCE).warnings()).isEmpty();
    Proposal lockout = plan("a, b, c", "203.0.113.0/24");
    assertThat(lockout.plan().steps()).singleElement().asString().contains("firewall");
    assertThat(lockout.warnings()).singleElement().asString().contains(SimulatedHosts.SOURCE);
  }
}
