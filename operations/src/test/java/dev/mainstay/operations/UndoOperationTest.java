package dev.mainstay.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.Failure;
import dev.mainstay.operations.run.Approval;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UndoOperationTest extends OperationCase {
  private static final String RESTORE = "restore-1 " + "5".repeat(64);

  UndoOperationTest(@TempDir Path directory) throws IOException {
    super(directory);
    MASTERS.forEach(master -> hosts.restores.put(master, RESTORE + " swapped"));
  }

  private UndoOperation undo(String... lost) {
    return new UndoOperation(cluster(), nodes(lost));
  }

  @Test
  void rollsBackEachMasterOnceAlsoAfterAFailure() throws Exception {
    failOn("m2", HostScript.UNDO);
    assertThat(run(undo()).exitCode()).isOne();
    stopFailing();
    assertThat(run(undo()).exitCode()).isZero();
    assertThat(run(undo()).exitCode()).isZero();
    assertThat(hosts.ran(HostScript.UNDO)).isEqualTo(MASTERS);
    assertThat(hosts.calls).allMatch(SimulatedHosts.Call::wasLocked);
    assertThat(journal()).containsExactly("etcd undo: failed", "etcd undo: done");
  }

  @Test
  void plansButDoesNotRunWhileAnotherRunHasTheLock() throws Exception {
    assertRespectsTheLock(undo());
  }

  @Test
  void refusesIfAMasterStartsWhileTheQuestionIsOpen() {
    assertRefused(
        undo(),
        new Approval.Ask(_ -> {
          hosts.restores.put("m3", RESTORE + " started");
          return true;
        }),
        "undo-too-late");
  }

  @Test
  void needsNoMajorityOnceTheOtherMastersAreDeclaredLost() throws Exception {
    hosts.unreachable.addAll(List.of("m1", "m2"));
    assertRefused(undo(), "undo-masters-unreachable");
    run(undo("m1", "m2"));
    assertThat(hosts.ran(HostScript.UNDO)).containsExactly("m3");
  }

  @Test
  void onlyAMasterCanBeDeclaredLost() {
    assertThatThrownBy(() -> undo("w1")).isInstanceOf(Failure.Usage.class);
  }
}
