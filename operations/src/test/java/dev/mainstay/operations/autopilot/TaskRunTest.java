package dev.mainstay.operations.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.remote.ScriptError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.ssh.SshError;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class TaskRunTest {
  private static final List<Change> UPDATE = List.of(Change.updateOs(new NodeName("w1")));

  private static boolean isRetried(Logbook before, Failure failure) {
    return TaskRun.hasChangedNothing(
        new Task(UPDATE, 0, Set.of(), Instant.EPOCH, false), before, Optional.of(failure));
  }

  @Test
  void onlyAnUpdateThatHasNotTouchedItsNodeIsTriedAgain() {
    Failure.Failed failed = new Failure.Failed(ScriptError.OS_UPDATE_FAILED, "no mirror", "");
    Failure lost = new Failure.Unreachable(SshError.SSH_HOST_UNREACHABLE, "down", "", true);
    assertThat(isRetried(Logbook.NONE, failed.asRetryable())).isTrue();
    assertThat(isRetried(Logbook.NONE, failed)).isFalse();
    assertThat(isRetried(Logbook.NONE, lost)).isFalse();
    assertThat(isRetried(Logbook.NONE.start(UPDATE, Instant.EPOCH), failed.asRetryable()))
        .isFalse();
  }
}
