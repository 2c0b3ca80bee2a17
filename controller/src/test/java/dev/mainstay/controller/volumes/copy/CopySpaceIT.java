package dev.mainstay.controller.volumes.copy;

import static dev.mainstay.controller.volumes.copy.LocalCopiesIT.sh;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node with one disk of 100 MiB and 1,000 inodes. */
@Tag("root")
final class CopySpaceIT {
  @TempDir Path root;

  @BeforeEach
  void mount() {
    sh(root, "mount -t tmpfs -o size=100m,nr_inodes=1000 disk .");
    sh(
        root,
        "mkdir -p var/lib/{kubelet,containerd} volume .deleted; head -c 1M /dev/zero >"
            + " volume/data");
  }

  @AfterEach
  void unmount() {
    sh(Path.of("/"), "umount " + root);
  }

  /** Runs {@code afterwards} while the copy exists. */
  private void copy(String afterwards) {
    CopySpace space = new CopySpace(root.resolve("links"), parent -> Reserve.of(root, parent));
    try (LocalCopies copies = new LocalCopies(space, Map.of("claim", root.resolve("volume")))) {
      copies.create(Flushes.flush(root), work -> work.accept(() -> {}));
      assertThat(copies.path("claim").resolve("data")).hasSize(1 << 20);
      sh(root, afterwards);
      copies.requireIntact();
    }
  }

  @Test
  void aSmallCopyFitsOnADiskThatImagesHaveFilled() {
    sh(root, "head -c 82M /dev/zero > images");

    copy("true");
  }

  @ParameterizedTest
  @CsvSource({
    "head -c 83M /dev/zero > images, MiB beyond the 15%",
    "head -c 81M /dev/zero > .deleted/old, MiB beyond the 18%",
    "touch volume/{1..480}, inodes beyond the 5%",
    "touch .deleted/old volume/{1..450}, inodes beyond the 10%"
  })
  void aCopyCostsNeitherPodsNorDeletedClaims(String usage, String reason) {
    sh(root, usage);

    assertThatThrownBy(() -> copy("true"))
        .isInstanceOf(CopyFailure.class)
        .hasMessageContaining(reason);
  }

  @Test
  void aDiskThatRunsOutOfInodesLosesTheCopy() {
    assertThatThrownBy(
            () -> copy("touch {1..950}; while [ -e .backup/volume ]; do sleep 0.05; done"))
        .hasMessageContaining("the disk ran short");
  }
}
