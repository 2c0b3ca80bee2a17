package dev.mainstay.bundle.tools;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.HostToolPins;
import dev.mainstay.bundle.Source;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PackedToolsTest {
  @TempDir private Path folder = Path.of("");

  private HostTools.Archive archive(Architecture architecture) throws IOException {
    return new HostTools.Archive(
        Files.writeString(
            folder.resolve(architecture.word() + ".tar.gz"), "tools of " + architecture),
        "1:3.0~" + architecture,
        "Debian trixie: haproxy, with\nseveral lines");
  }

  @Test
  void aJarGivesWhatWasPutIntoIt() throws IOException {
    Map<String, HostTools.Archive> archives = new TreeMap<>();
    for (Architecture architecture : Architecture.values()) {
      archives.put(
          HostToolPins.packedResource(HostTools.NAME, architecture), archive(architecture));
    }
    Path jar = folder.resolve("tools.jar");
    PackedTools.write(jar, archives);
    Path again = folder.resolve("again.jar");
    PackedTools.write(again, archives);
    assertThat(Files.mismatch(jar, again)).isEqualTo(-1);
    try (URLClassLoader classes = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
      PackedTools packed = new PackedTools(classes);
      assertThat(packed.isThere()).isTrue();
      Path copied = folder.resolve("copied");
      for (Architecture architecture : Architecture.values()) {
        HostTools.Archive got = packed.copy(architecture, copied);
        assertThat(copied).hasContent("tools of " + architecture);
        assertThat(got.version()).isEqualTo("1:3.0~" + architecture);
        assertThat(got.origin()).endsWith("with\nseveral lines");
      }
    }
  }

  @Test
  void theCacheKeyCoversTheirDigest() throws IOException {
    HostTools.Archive archive = archive(Architecture.AMD64);
    String before = fingerprint(archive, "before.jar");
    Files.writeString(archive.file(), "a fixed HAProxy");

    assertThat(fingerprint(archive, "after.jar"))
        .isNotEqualTo(before)
        .isEqualTo(Digests.of(archive.file()));
  }

  private String fingerprint(HostTools.Archive archive, String name) throws IOException {
    Path jar = folder.resolve(name);
    PackedTools.write(
        jar, Map.of(HostToolPins.packedResource(HostTools.NAME, Architecture.AMD64), archive));
    try (URLClassLoader classes = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
      return new HostToolPins(classes).fingerprint(Source.FETCH, Architecture.AMD64);
    }
  }

  @Test
  void aCheckoutHasNone() {
    assertThat(new PackedTools(PackedToolsTest.class.getClassLoader()).isThere()).isFalse();
  }
}
