package dev.mainstay.bundle.addons;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.AddonFiles;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.HostToolPins;
import dev.mainstay.bundle.tools.JavaRuntime;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ControllerPacksIT extends AddonsTestBase {
  @Test
  void onlyFastFailoverNeedsThem() throws IOException {
    assertThat(Pack.usedBy(spec("failover: {fast: true}")))
        .containsExactlyElementsOf(Pack.FAILOVER);
    assertThat(Pack.usedBy(spec("failover: {fast: false}"))).isEmpty();
  }

  @Test
  void aNewerPackageBringsItsRuntimeWithoutADownloadOrALockEntry() throws IOException {
    for (String content : new String[] {"old", "new"}) {
      try (URLClassLoader classes = packageWith(content)) {
        ControllerPacks packs =
            new ControllerPacks(
                store(), server.upstream("", Optional.empty(), environment), environment, classes);
        AddonFiles runtime = packs.runtime(Architecture.ARM64);

        assertThat(runtime.path(runtime.artifacts().getFirst())).hasContent(content);
        assertThat(packs.program(Architecture.ARM64).verify()).isEmpty();
      }
    }
    assertThat(lockFile()).doesNotExist();
  }

  private URLClassLoader packageWith(String content) throws IOException {
    Path root = directory.resolve(content);
    for (Architecture architecture : Architecture.values()) {
      Path archive = root.resolve(HostToolPins.packedResource(JavaRuntime.NAME, architecture));
      Files.createDirectories(archive.getParent());
      Files.writeString(archive, content);
      Files.writeString(Path.of(archive + ".about"), "25\nDebian trixie: openjdk 25");
      Files.writeString(Path.of(archive + ".sha256"), Digests.of(archive));
    }
    return new URLClassLoader(new URL[] {root.toUri().toURL()});
  }
}
