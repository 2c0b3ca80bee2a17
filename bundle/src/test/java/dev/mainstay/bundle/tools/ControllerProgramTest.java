package dev.mainstay.bundle.tools;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Digests;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ControllerProgramTest {
  private static final String MAIN = "dev/mainstay/controller/Main.class";
  private static final String WATCH = "dev/mainstay/controller/api/Watch.class";

  @TempDir private Path work = Path.of("");

  @Test
  void dependsOnlyOnTheContentOfTheClasses() throws IOException {
    Path directory = work.resolve("with space/classes");
    for (String name : List.of(MAIN, WATCH)) {
      Files.createDirectories(directory.resolve(name).getParent());
      Files.writeString(directory.resolve(name), name);
    }
    Path jar = work.resolve("with space/controller.jar");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (String name : List.of("META-INF/commit", WATCH, MAIN)) {
        out.putNextEntry(new ZipEntry(name));
        out.write(name.getBytes(StandardCharsets.UTF_8));
      }
      out.putNextEntry(new ZipEntry("dev/mainstay/controller/api/"));
    }
    List<String> ofJar = fingerprintAndDigest(jar);
    assertThat(fingerprintAndDigest(directory)).isEqualTo(ofJar);

    Files.writeString(directory.resolve(WATCH), WATCH.replace('W', 'w'));
    assertThat(fingerprintAndDigest(directory)).doesNotContainAnyElementsOf(ofJar);
  }

  private List<String> fingerprintAndDigest(Path source) throws IOException {
    try (URLClassLoader classes =
        new URLClassLoader(new URL[] {source.toUri().toURL()}) {
          @Override
          public URL getResource(String name) {
            return name.equals(MAIN) ? findResource(name) : super.getResource(name);
          }
        }) {
      ControllerProgram program = new ControllerProgram(classes);
      return List.of(program.fingerprint(), Digests.of(program.write(work).file()));
    }
  }
}
