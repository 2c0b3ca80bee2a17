package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two backups that start in the same second and get the same name. */
final class BackupFolderTest {
  @TempDir Path folder = Path.of("");

  @Test
  void eachHasItsOwnPartAndTheSecondDoesNotTakeTheNameOfTheFirst() throws Exception {
    Path file = folder.resolve("demo-1.db");
    Path one = BackupFolder.part(file);
    Path other = BackupFolder.part(file);
    Files.writeString(one, "whole");
    Files.writeString(other, "half");
    BackupFolder.keep(one, file);
    assertThatThrownBy(() -> BackupFolder.keep(other, file))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(file).hasContent("whole");
  }

  @Test
  void whatAKilledRunLeftGoesAfterADay() throws Exception {
    Path file = folder.resolve("demo-1.db");
    Path left = BackupFolder.part(file);
    Path young = BackupFolder.part(file);
    Path others = Files.createFile(folder.resolve("film.mkv.part"));
    Files.setLastModifiedTime(others, FileTime.from(Instant.now().minus(Duration.ofHours(25))));
    Files.setLastModifiedTime(left, FileTime.from(Instant.now().minus(Duration.ofHours(25))));
    assertThat(BackupFolder.part(file)).exists();
    assertThat(left).doesNotExist();
    assertThat(others).exists();
    assertThat(young).exists();
  }

  /** A part that was last written to {@code age} ago. */
  private Path part(String name, Duration age) throws IOException {
    Path part = Files.createFile(folder.resolve(name));
    Files.setLastModifiedTime(part, FileTime.from(Instant.now().minus(age)));
    return part;
  }

  @Test
  void backupsOfAnotherMomentLeaveNothingEither() throws Exception {
    Duration old = Duration.ofHours(25);
    Path left = part("demo-20261125T050000Z.db.17273849.part", old);
    Path sealed = part("demo-20261125T050000Z.db.age.17273849.part", old);
    Path record = part("demo-20261125T050000Z.db.age.json.17273849.part", old);
    Path running = part("demo-20261125T050000Z.db.4.part", Duration.ofHours(2));
    Path ofAnother = part("demo-2-20261125T050000Z.db.17273849.part", old);
    Path somebodys = part("demo-notes.db.17273849.part", old);
    Path whole = part("demo-20261125T050000Z.db", old);
    assertThat(BackupFolder.part(folder.resolve("demo-20261225T050000Z.db.age"))).exists();
    assertThat(left).doesNotExist();
    assertThat(sealed).doesNotExist();
    assertThat(record).doesNotExist();
    assertThat(running).exists();
    assertThat(ofAnother).exists();
    assertThat(somebodys).exists();
    assertThat(whole).exists();
  }

  private static String record(String clusterId, String at) {
    return """
    {"format":1,"cluster":"demo","clusterId":"%s","from":"m2","at":"%s","sha256":"%s"}
    """
        .formatted(clusterId, at, "5".repeat(64));
  }

  @Test
  void whatIsNoRecordOfOursHidesNoBackup() throws Exception {
    for (String day : List.of("24", "25")) {
      Files.createFile(folder.resolve("demo-202611%sT050000Z.db".formatted(day)));
      Files.writeString(
          folder.resolve("demo-202611%sT050000Z.db.json".formatted(day)),
          record("own", "2026-11-%sT05:00:00Z".formatted(day)));
    }
    Files.createDirectory(folder.resolve("folder.json"));
    Files.write(folder.resolve("latin.json"), new byte[] {(byte) 0xe4, '{'});
    Files.writeString(
        folder.resolve("no-backup-beside.json"), record("own", "2026-11-26T05:00:00Z"));
    assertThat(BackupFolder.list(folder))
        .extracting(backup -> String.valueOf(backup.file().getFileName()))
        .containsExactly("demo-20261125T050000Z.db", "demo-20261124T050000Z.db");
  }

  @Test
  void aMastersAnswerSaysWhoseBackupsItHas() {
    NodeName m2 = new NodeName("m2");
    ListBackups.Said said =
        ListBackups.parse(
            m2,
            "own\n/b/demo-m2-1.db\t%s/b/demo-m2-2.db\t{\"format\":1,\"clu\n"
                .formatted(record("own", "2026-11-25T05:00:00Z")));
    assertThat(said.clusterId()).contains("own");
    assertThat(said.backups())
        .extracting(ListBackups.Backup::file)
        .containsExactly("/b/demo-m2-1.db");
    // a host that is no node yet
    assertThat(ListBackups.parse(m2, "\n").clusterId()).isEmpty();
    assertThat(ListBackups.parse(m2, "").backups()).isEmpty();
  }
}
