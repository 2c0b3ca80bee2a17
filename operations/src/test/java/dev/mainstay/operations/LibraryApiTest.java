package dev.mainstay.operations;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** japicmp compares the library with its last release. dev/api-baseline.sh records a release. */
final class LibraryApiTest {
  private static final String STOP_SIGNAL =
      "dev/mainstay/engine/StopSignal 31 java/lang/Object - -";

  @TempDir Path directory = Path.of("");

  @Test
  void isCompatibleWithTheLastRelease() throws IOException {
    assertThat(breaks(Files.readString(Path.of("api-baseline.txt")))).isEmpty();
  }

  @Test
  void reportsARemovedMethod() throws IOException {
    assertThat(breaks(STOP_SIGNAL + "\n request 1 ()V - -")).isEmpty();
    assertThat(breaks(STOP_SIGNAL + "\n cancel 1 ()V - -")).contains("REMOVED METHOD", "cancel()");
  }

  @Test
  void reportsAMovedClass() throws IOException {
    assertThat(breaks(STOP_SIGNAL.replace("engine", "model"))).contains("REMOVED CLASS");
  }

  /** The report of the changes that break binaries or sources; empty if there are none. */
  private String breaks(String baseline) throws IOException {
    Map<String, byte[]> released = ApiBaseline.classFiles(baseline);
    Map<String, byte[]> current = new TreeMap<>();
    for (String name : released.keySet()) {
      ApiBaseline.classFile(name).ifPresent(bytes -> current.put(name, bytes));
    }
    Options options = Options.newDefault();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setNoAnnotations(true);
    options.setOutputOnlyModifications(true);
    List<JApiClass> broken =
        new ArrayList<>(
            new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
                .compare(jar("released", released), jar("current", current)));
    broken.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
    return broken.isEmpty() ? "" : new StdoutOutputGenerator(options, broken).generate();
  }

  private JApiCmpArchive jar(String version, Map<String, byte[]> classes) throws IOException {
    Path file = Files.createTempFile(directory, version, ".jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (Map.Entry<String, byte[]> entry : classes.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey() + ".class"));
        zip.write(entry.getValue());
      }
    }
    return new JApiCmpArchive(file.toFile(), version);
  }
}
