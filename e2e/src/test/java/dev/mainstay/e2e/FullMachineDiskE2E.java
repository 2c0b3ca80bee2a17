package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A playground on a large disk, whose hosts would use up the 15% that the kubelet keeps free. */
@Tag("long")
final class FullMachineDiskE2E {
  private static final long WRITTEN_BY_THE_TUTORIAL = 19L << 30;

  @TempDir private Path work = Path.of("");

  @Test
  void hostsHaveRoomOnTheirOwnDisks() throws Exception {
    String image = work.resolve("disk.img").toString();
    Path disk = Files.createDirectory(work.resolve("disk"));
    // both the image and its filler are sparse
    Program.local("truncate", "--size=252G", image);
    Program.local("mkfs.ext4", "-q", "-m0", "-N50000", "-O^has_journal", image);
    Program.local("mount", "-o", "loop,noinit_itable", image, disk.toString());
    Program program = new Program(Map.of("XDG_DATA_HOME", disk.toString()));
    try {
      Program.local("fallocate", "--length=196G", disk.resolve("filler").toString());
      assertThat(disk.toFile().getUsableSpace() - WRITTEN_BY_THE_TUTORIAL)
          .isLessThan(disk.toFile().getTotalSpace() * 15 / 100);

      Result up =
          program.run(
              "playground", "up", "--name=full", "--masters=1", "--workers=0", "--hosts-only");
      assertThat(up.exit()).as(up.toString()).isZero();

      Result used =
          program.run(
              "playground",
              "exec",
              "--name=full",
              "m1",
              "--",
              "df",
              "--output=pcent",
              "/var/lib",
              "/var/lib/containerd",
              "/var/lib/kubelet");
      assertThat(used.out().lines().skip(1))
          .hasSize(3)
          .allMatch(line -> line.strip().matches("[0-9]%"));
    } finally {
      program.run("playground", "down", "--name=full");
      Program.local("umount", disk.toString());
    }
  }
}
