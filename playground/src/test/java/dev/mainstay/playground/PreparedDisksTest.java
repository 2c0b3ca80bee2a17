package dev.mainstay.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.GeneralError;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PreparedDisksTest {
  private final Path disk;
  private final File marker;

  PreparedDisksTest(@TempDir Path disk) throws IOException {
    this.disk = disk;
    marker = Files.createFile(disk.resolve("ready")).toFile();
  }

  private static void failCopy() {
    throw new PlaygroundException(GeneralError.LOCAL_IO, "cp failed", "");
  }

  @Test
  void theCopyOfAnUnchangedDiskSucceedsOrFails() {
    assertThat(PreparedDisks.copyIfComplete(disk, () -> {})).isTrue();
    assertThatThrownBy(() -> PreparedDisks.copyIfComplete(disk, PreparedDisksTest::failCopy))
        .hasMessageContaining("cp failed");
  }

  @Test
  void aDiskThatIsReplacedOrDeletedDuringACopyIsNotUsed() {
    Runnable replace = () -> assertThat(marker.setLastModified(1000)).isTrue();
    Runnable delete =
        () -> {
          assertThat(marker.delete()).isTrue();
          failCopy();
        };
    assertThat(PreparedDisks.copyIfComplete(disk, replace)).isFalse();
    assertThat(PreparedDisks.copyIfComplete(disk, delete)).isFalse();
    assertThat(PreparedDisks.copyIfComplete(disk, PreparedDisksTest::failCopy)).isFalse();
  }
}
