package dev.mainstay.bundle.tools;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.image.Layer;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * The node controller with its libraries, taken from Mainstay's own class path. The archive depends
 * only on the content of those classes and jars. Nothing in it is compressed, because versions of
 * zlib differ in their output.
 */
public final class ControllerProgram {
  public static final String NAME = "node-controller";

  /** Where masters have it. The jars are in its directory {@code lib}. */
  public static final String DIRECTORY = "/usr/local/lib/mainstay/controller";

  private static final String PACKAGE = "dev/mainstay/controller/";

  /** The dependencies of the module {@code controller}, each with one of its classes. */
  private static final Map<String, String> LIBRARIES =
      Map.of(
          "bcprov.jar", "org/bouncycastle/crypto/generators/SCrypt.class",
          "jackson-annotations.jar", "com/fasterxml/jackson/annotation/JsonProperty.class",
          "jackson-core.jar", "tools/jackson/core/JsonParser.class",
          "jackson-databind.jar", "tools/jackson/databind/ObjectMapper.class");

  /** With the first second of 1980, an entry would also record the local time zone. */
  private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private final Map<String, byte[]> jars = new TreeMap<>();

  /** Reads the controller and its libraries from the class path of {@code classes}. */
  public ControllerProgram(ClassLoader classes) throws IOException {
    jars.put("mainstay-controller.jar", jar(ownFiles(source(classes, PACKAGE + "Main.class"))));
    for (Map.Entry<String, String> library : LIBRARIES.entrySet()) {
      jars.put(library.getKey(), Files.readAllBytes(source(classes, library.getValue())));
    }
  }

  /** Changes with the content. Every plan needs it, and a CRC takes less time than a digest. */
  public String fingerprint() {
    StringBuilder all = new StringBuilder();
    jars.forEach(
        (name, content) -> all.append(name + " " + content.length + " " + crc(content) + "\n"));
    return all.toString();
  }

  /** Writes the archive, a tar, into the directory {@code work}. */
  public HostTools.Archive write(Path work) throws IOException {
    Layer layer = new Layer();
    for (Map.Entry<String, byte[]> jar : jars.entrySet()) {
      layer.file(
          "lib/" + jar.getKey(), Files.write(work.resolve(jar.getKey()), jar.getValue()), 0644);
    }
    Path file = work.resolve(NAME + ".tar");
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
      layer.write(out);
    }
    return new HostTools.Archive(file, Digests.of(file).substring(0, 12), "Mainstay");
  }

  /** The jar that contains {@code resource}, or else the directory in which that file is. */
  private static Path source(ClassLoader classes, String resource) throws IOException {
    URL url = classes.getResource(resource);
    String location = url == null ? "" : url.toString().replaceFirst("^jar:(.*)!/.*", "$1");
    if (!location.startsWith("file:") || location.contains("!/")) {
      throw new IOException("no jar file or directory on the class path contains " + resource);
    }
    Path path = Path.of(URI.create(location));
    return location.endsWith(resource) ? path.resolve("..").normalize() : path;
  }

  /** The files of the controller's package. A jar's manifest changes with every commit. */
  private static Map<String, byte[]> ownFiles(Path source) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    if (Files.isDirectory(source)) {
      try (Stream<Path> paths = Files.walk(source)) {
        for (Path file : paths.filter(Files::isRegularFile).toList()) {
          String name = source.relativize(file).toString().replace(File.separatorChar, '/');
          files.put(PACKAGE + name, Files.readAllBytes(file));
        }
      }
      return files;
    }
    try (ZipFile jar = new ZipFile(source.toFile())) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().startsWith(PACKAGE) && !entry.isDirectory()) {
          try (InputStream in = jar.getInputStream(entry)) {
            files.put(entry.getName(), in.readAllBytes());
          }
        }
      }
    }
    return files;
  }

  private static byte[] jar(Map<String, byte[]> files) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(TIME);
        entry.setMethod(ZipEntry.STORED);
        entry.setSize(file.getValue().length);
        entry.setCrc(crc(file.getValue()));
        out.putNextEntry(entry);
        out.write(file.getValue());
      }
    }
    return bytes.toByteArray();
  }

  private static long crc(byte[] content) {
    CRC32 crc = new CRC32();
    crc.update(content);
    return crc.getValue();
  }

  /** Whether {@code artifact} is the controller or its runtime. */
  public static boolean needs(Artifact artifact) {
    return artifact.destination().equals(DIRECTORY)
        || artifact.destination().equals(JavaRuntime.DIRECTORY);
  }
}
