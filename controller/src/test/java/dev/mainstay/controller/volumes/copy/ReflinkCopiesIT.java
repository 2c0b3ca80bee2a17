package dev.mainstay.controller.volumes.copy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The same on XFS, where a copy shares its blocks with the volume. As for the agent, no link is
 * followed.
 */
@Tag("xfs")
final class ReflinkCopiesIT extends LocalCopiesIT {
  @BeforeEach
  void mount() {
    sh(directory, "truncate -s 320M disk; mkfs.xfs -q disk; mount -o loop,nosymfollow disk .");
  }

  @AfterEach
  void unmount() {
    sh(Path.of("/"), "umount " + directory);
  }

  @Test
  void aVolumeThatFillsMostOfItsDiskGetsACopy() {
    sh(directory, "mkdir volume; head -c 160M /dev/zero > volume/data");
    Path volume = directory.resolve("volume");
    CopySpace space = new CopySpace(directory.resolve("links"), _ -> new Reserve(15, 5));

    try (LocalCopies copies = new LocalCopies(space, Map.of("claim", volume))) {
      copies.create(Flushes.flush(volume), work -> work.accept(() -> {}));
      assertThat(copies.path("claim").resolve("data")).hasSize(160 << 20);
    }
  }
}
