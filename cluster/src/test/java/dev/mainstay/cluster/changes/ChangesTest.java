package dev.mainstay.cluster.changes;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.Failure;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Selecting some phases of a plan. */
final class ChangesTest extends PlannerCase {
  ChangesTest(@TempDir Path folder) {
    super(folder);
  }

  private Changes all() {
    return changes(found(host("m1"), host("m2"), host("m3"), host("w1"), host("w2")));
  }

  @Test
  void aPartOfThePlanIsWhatItsPhasesHold() {
    assertThat(all().only(List.of()))
        .extracting(part -> ids(part.plan()))
        .isEqualTo(ids(all().plan()));
    assertThat(ids(all().only(List.of("hosts/deliver")).plan()))
        .hasSize(5)
        .allMatch(id -> id.startsWith("hosts/deliver/"));
    Plan<Action> part = all().only(List.of("hosts", "masters/init")).plan();
    assertThat(ids(part)).contains("hosts/images/w2", "masters/init/m1/finish").hasSize(17);
    assertThat(waits(part, "masters/init/m1", "hosts/images/m1")).isTrue();
    assertThat(all().only(List.of("nodes")).plan().isEmpty()).isTrue();
    assertThat(all().only(List.of("host")).plan().isEmpty()).as("half a word").isTrue();
  }

  @Test
  void noPartLeavesOutWhatItWaitsFor() {
    assertThatThrownBy(() -> all().only(List.of("hosts", "masters/join")))
        .isInstanceOf(Failure.Refused.class)
        .hasMessage(
            "--only hosts, masters/join: step masters/join/m2 depends on masters/init/m1/finish,"
                + " which would be skipped");
  }

  @Test
  void theLookAtTheWholeBelongsToNoPart() {
    assertThat(ids(all().only(List.of("hosts", "masters", "workers", "cluster")).plan()))
        .isEqualTo(ids(all().plan()).subList(0, all().plan().steps().size() - 2));
  }
}
