package dev.mainstay.bundle.tools;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.bundle.virtualip.Keepalived;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** keepalived, downloaded from Debian's archive. */
@Tag("root")
@Tag("apt")
final class KeepalivedIT {
  @Test
  void runsInARootThatHasNothingElse(@TempDir Path work) throws Exception {
    Architecture here = Architecture.here();
    Path archive =
        Keepalived.PACK.download(new DebianPackages(here, System.getenv()), here, work).file();
    Path root = work.resolve("root");
    Path folder = Files.createDirectories(root.resolve(Keepalived.FOLDER.substring(1)));
    run("tar", "-xzf", archive.toString(), "-C", folder.toString());
    assertThat(run("chroot", root.toString(), Keepalived.FOLDER + "/bin/keepalived", "--version"))
        .startsWith("Keepalived v2.");
    assertThat(folder.resolve("share/doc/keepalived/copyright")).isNotEmptyFile();
  }

  private static String run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
