package dev.mainstay.controller.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.controller.volumes.copy.CopyFailure;
import dev.mainstay.controller.volumes.copy.Obstacle;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backups of volumes that change, with real restic. */
@Tag("restic")
final class ConsistentBackupsIT {
  /** Keeps a counter in two distant places of a large file, and in another claim. */
  private static final String COUNTER =
      """
      open A, "+>one/data"; truncate A, 30e6; open B, "+>two/data";
      for ($n = 1; ; $n++) {
        for ([*A, 0], [*A, 29e6], [*B, 0]) { sysseek $$_[0], $$_[1], 0; syswrite $$_[0], sprintf("%012d", $n) }
        print "ready\\n" if $n == 1; select undef, undef, undef, 0.0005;
      }
      """;

  private static final String SHORT_LIVED_FILES =
      """
      for ($n = 0; ; $n++) {
        mkdir "one/d" . $n % 7; open F, ">one/d" . $n % 7 . "/$n"; print F "x" x 30000; close F;
        unlink "one/d" . ($n - 300) % 7 . "/" . ($n - 300); print "ready\\n" if $n == 300;
      }
      """;

  private TestNode node;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException, InterruptedException {
    node = new TestNode(directory);
  }

  @AfterEach
  void stop() throws IOException {
    node.close();
  }

  private long counter(String file, long offset) {
    return Long.parseLong(
        node.sh(
            "dd if=restored/%s iflag=skip_bytes skip=%d bs=12 count=1 status=none"
                .formatted(file, offset)));
  }

  @Test
  void theClaimsOfAPodShareOnePauseThatNeverWaitsForTheBucket() throws IOException {
    List<Task> tasks = List.of(node.claim("one"), node.claim("two"), node.claim("other"));
    node.startPod(COUNTER, "", "one", "two");
    List<List<Task>> groups = Task.group(tasks, node.pods);
    assertThat(groups).containsExactlyInAnyOrder(tasks.subList(0, 2), tasks.subList(2, 3));
    AtomicBoolean usedWhilePaused = new AtomicBoolean();
    node.bucket.fault =
        _ -> {
          // The file then has the one line "pause".
          usedWhilePaused.compareAndSet(false, node.root.resolve("pauses").toFile().length() == 6);
          return 0;
        };

    node.backUp(tasks.get(0), tasks.get(1));

    assertThat(node.sh("cat pauses")).isEqualTo("pause\nresume");
    assertThat(usedWhilePaused).isFalse();
    for (String name : List.of("one", "two")) {
      assertThat(node.state(name).error()).isEmpty();
      assertThat(node.state(name).last().orElseThrow().kind()).isEqualTo(Backup.Kind.CONSISTENT);
      node.restore(name, node.state(name).last().orElseThrow());
    }
    long first = counter("one/data", 0);
    assertThat(List.of(counter("one/data", 29_000_000), counter("two/data", 0)))
        .allMatch(later -> first - later == 0 || first - later == 1);
    assertThat(node.snapshots("one"))
        .singleElement()
        .satisfies(one -> {
          assertThat(one.time()).isEqualTo(node.snapshots("two").getFirst().time());
          assertThat(one.reclaimPolicy()).contains("Retain");
          assertThat(one.tag(Snapshot.CLUSTER)).isEqualTo("production");
        });
  }

  /** restic exits with 3 if a file vanishes while it waits to be read. */
  @Test
  void shortLivedFilesFailNeitherConsistentNorLiveBackups() throws IOException {
    node.claim("one");
    node.startPod(SHORT_LIVED_FILES, "", "one");

    for (int round = 0; round < 3; round++) {
      assertThat(node.succeeds("one").kind()).isEqualTo(Backup.Kind.CONSISTENT);
      BackupState live = node.backUp(node.claim("one", ClaimOptions.BACKUP, "files"));
      assertThat(live.error()).isEmpty();
      assertThat(live.last().orElseThrow().kind()).isEqualTo(Backup.Kind.LIVE);
    }
    assertThat(node.sh("grep -c pause pauses")).isEqualTo("3");
  }

  @Test
  void withoutRoomForACopyTheLiveBackupStaysAndIsAFailure() throws IOException {
    node.claim("one");
    node.claim("two");
    node.startPod(COUNTER, "", "one");
    Backup good = node.succeeds("one");
    node.reserve = 100;

    node.backUp(node.claim("one"));
    BackupState state = node.backUp(node.claim("one"));

    assertThat(state.obstacle()).contains(Obstacle.SPACE);
    assertThat(state.error()).contains("must stay free");
    assertThat(state.last().orElseThrow().kind()).isEqualTo(Backup.Kind.LIVE);
    assertThat(state.lastGood()).contains(good.started());
    assertThat(node.snapshots("one")).map(Snapshot::id).contains(good.id());
    assertThat(node.sh("grep -c pause pauses")).isEqualTo("1");
  }

  @Test
  void aDiskThatRunsShortDuringTheUploadLosesTheCopyAndNotTheBackup() throws IOException {
    node.claim("one");
    node.claim("two");
    node.startPod(COUNTER, "", "one");
    node.bucket.fault =
        request -> {
          if (request.matches("PUT .*/locks/.*")) {
            node.reserve = 102;
            node.sh("while [ -e volumes/.backup/one ]; do sleep 0.05; done");
          }
          return 0;
        };

    BackupState state = node.backUp(node.claim("one"));

    assertThat(state.error()).contains("the disk ran short");
    assertThat(node.snapshots("one")).map(one -> one.tag(Snapshot.KIND)).containsExactly("live");
  }

  @Test
  void aWriterThatIsNotPausedMakesTheBackupLive() throws IOException {
    node.claim("one");
    node.claim("two");
    node.start(COUNTER);

    BackupState state = node.backUp(node.claim("one"));

    assertThat(state.obstacle()).contains(Obstacle.PAUSE);
    assertThat(state.last().orElseThrow().kind()).isEqualTo(Backup.Kind.LIVE);
  }

  @Test
  void thePauseEndsAtItsLimitWhileTheAgentHangs() throws IOException {
    Process app = node.start("print qq(ready\\n); sleep");
    PodPause pause =
        new PodPause(List.of(String.valueOf(app.pid())), Duration.ofMillis(500), node.script());

    assertThatThrownBy(
            () -> pause.during(_ -> node.sh("until grep -q resume pauses; do sleep 0.05; done")))
        .isInstanceOf(CopyFailure.class)
        .hasMessageContaining("a longer pause than 0.5 s");
    assertThat(node.sh("grep State: /proc/" + app.pid() + "/status")).doesNotContain("stopped");
  }

  /** The stand-in for containerd is down at first, and then still cannot resume. */
  @ParameterizedTest
  @CsvSource({"PAUSED, resume", "RUNNING, list"})
  void theTimerTriesUntilTheContainerIsNotPaused(String listed, String lastCall)
      throws IOException {
    node.sh(
        """
        printf '#!/bin/bash\\nprintf "%%%%q " "${@:9}" > %1$s/timer' > bin/systemd-run
        cat > bin/ctr <<'EOF'
        #!/bin/sh
        echo "$4" >> %1$s/pauses
        case $(wc -l < %1$s/pauses) in 1 | 7) ;; 6) echo 'app 4711 %2$s' ;; *) exit 1 ;; esac
        EOF
        """
            .formatted(node.root, listed));
    PodPause pause = new PodPause(List.of("app"), Duration.ofMinutes(1), node.script());
    assertThatThrownBy(() -> pause.during(_ -> {})).isInstanceOf(CopyFailure.class);

    assertThat(node.sh("bash timer; cat pauses"))
        .startsWith("pause\nresume\nresume\nlist\nresume\nlist")
        .endsWith(lastCall);
  }

  @Test
  void thePauseEndsWhenTheCopyFails() throws IOException {
    Process app = node.start("print qq(ready\\n); sleep");
    PodPause pause =
        new PodPause(List.of(String.valueOf(app.pid())), Duration.ofHours(1), node.script());

    assertThatThrownBy(() ->
            pause.during(_ -> {
              throw new IllegalStateException("no space");
            }))
        .hasMessage("no space");
    assertThat(node.sh("cat pauses")).isEqualTo("pause\nresume");
  }

  @Test
  void aDirectoryThatHasLostItsVolumeGetsNoBackup() throws IOException {
    node.isCurrent = false;

    assertThat(node.backUp(node.claim("one")).error()).contains("was moved");
    assertThat(node.snapshots("one")).allMatch(one -> one.backup().isEmpty());
  }

  @Test
  void aDumpThatNeverEndsDelaysNoOtherClaimAndTheNextAgentDeletesALeftCopy() throws Exception {
    Task endless =
        node.claim(
            "endless",
            ClaimOptions.COMMAND,
            "until [ -e %s/end ]; do echo row; sleep 0.1; done".formatted(node.root));
    node.pods.add(TestNode.pod("id", "", "endless"));
    node.sh(
        "mkdir -p volumes/.backup/gone/volume state/copies; ln -s $PWD/volumes/.backup/gone"
            + " state/copies/a_gone");
    Jobs jobs = new Jobs(node.site(), new Locks(node.root.resolve("locks")));

    jobs.deleteLeftovers();
    jobs.start(List.of(endless), false);
    try {
      for (int i = 0; i < 8; i++) {
        jobs.start(List.of(node.claim("small" + i)), false);
      }
      for (int second = 0; second < 120 && jobs.results().size() < 8; second++) {
        assertThat(jobs.await(Duration.ofSeconds(1))).isFalse();
      }
      assertThat(jobs.results().values()).map(BackupState::error).hasSize(8).containsOnly("");
    } finally {
      node.sh("touch end");
    }

    assertThat(jobs.await(Duration.ofMinutes(1))).isTrue();
    assertThat(jobs.results())
        .hasEntrySatisfying(
            "a/endless",
            state -> assertThat(state.last()).map(Backup::kind).contains(Backup.Kind.DUMP));
    assertThat(node.sh("ls -A volumes/.backup")).isEmpty();
  }
}
