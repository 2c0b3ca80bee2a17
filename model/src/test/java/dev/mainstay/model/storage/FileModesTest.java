package dev.mainstay.model.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileModesTest {
  @TempDir private Path folder = Path.of("");

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void aNewFileHasItsModeFromTheStart() throws IOException {
    Path secret = folder.resolve("secret");
    Files.createFile(secret, FileModes.of(secret, "rw-------"));
    assertThat(mode(secret)).isEqualTo("rw-------");
    FileModes.set(secret, "rw-r-----");
    assertThat(mode(secret)).isEqualTo("rw-r-----");
  }

  @Test
  void aLinkIsNotFollowed() throws IOException {
    Path other = Files.createFile(folder.resolve("other"), FileModes.of(folder, "rw-------"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), other);
    assertThatThrownBy(() -> FileModes.set(link, "rw-rw-rw-")).isInstanceOf(IOException.class);
    assertThat(mode(other)).isEqualTo("rw-------");
  }

  /** As Windows; an archive's file system has no modes either. */
  @Test
  void whereThereAreNoModesFilesAreWrittenAllTheSame() throws IOException {
    try (FileSystem archive =
        FileSystems.newFileSystem(folder.resolve("a.zip"), Map.of("create", "true"))) {
      Path inside = archive.getPath("/inside");
      assertThat(FileModes.of(inside, "rw-------")).isEmpty();
      Files.createFile(inside, FileModes.of(inside, "rw-------"));
      FileModes.set(inside, "rw-------");
      assertThat(inside).exists();
    }
  }
}
