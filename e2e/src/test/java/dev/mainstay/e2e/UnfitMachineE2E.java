package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnfitMachineE2E {
  @Test
  void rootInAnUnprivilegedContainerIsRefusedBeforeAnythingIsBuilt(@TempDir Path home) {
    Path cache = home.resolve("cache");
    Program.Result up =
        new Program(Map.of("XDG_CACHE_HOME", cache.toString(), "XDG_DATA_HOME", home.toString()))
            .under("setpriv", "--bounding-set=-sys_admin", "--inh-caps=-sys_admin")
            .run("playground", "up");
    assertThat(up.exit()).as(up.toString()).isOne();
    assertThat(up.err()).contains("[playground-machine-unsupported]");
    assertThat(cache).doesNotExist();
    assertThat(home.resolve("mainstay/playground")).isEmptyDirectory();
  }
}
