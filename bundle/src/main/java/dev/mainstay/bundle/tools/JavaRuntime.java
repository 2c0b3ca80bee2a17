package dev.mainstay.bundle.tools;

import dev.mainstay.bundle.debian.DebFiles;
import dev.mainstay.bundle.debian.DebianSource;
import dev.mainstay.bundle.image.Layer;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Java runtime of the node controller and of autopilot on the masters: a part of Debian's
 * OpenJDK, packaged like the {@link HostTools}. See decision 36.
 */
public final class JavaRuntime {
  public static final String NAME = "java-runtime";

  /** Where masters have it. */
  public static final String DIRECTORY = "/usr/local/lib/mainstay/java";

  /** Increase this when the same packages produce different files. */
  private static final int RECIPE = 2;

  private static final String PACKAGE = "openjdk-25-jre-headless";

  /** The oldest acceptable versions. gcc-14-base has the license of the compiler's libraries. */
  private static final Map<String, String> PACKAGES =
      Map.of(
          PACKAGE,
          "25.0.1",
          "libc6",
          "2.41",
          "libgcc-s1",
          "14",
          "libstdc++6",
          "14",
          "gcc-14-base",
          "14",
          "zlib1g",
          "1:1.3");

  private static final List<String> PROGRAMS = List.of("bin/java", "lib/jspawnhelper");
  private static final List<String> LIBRARIES =
      List.of(
          "lib/libextnet.so",
          "lib/libjava.so",
          "lib/libjimage.so",
          "lib/libjli.so",
          "lib/libnet.so",
          "lib/libnio.so",
          "lib/libverify.so",
          "lib/libzip.so",
          "lib/server/libjvm.so");
  private static final List<String> DATA =
      List.of(
          "conf/logging.properties",
          "conf/net.properties",
          "conf/security/policy/unlimited/default_US_export.policy",
          "conf/security/policy/unlimited/default_local.policy",
          "lib/jvm.cfg",
          "lib/security/blocked.certs",
          "lib/security/public_suffix_list.dat",
          "lib/tzdb.dat",
          "release");
  private static final String SECURITY = "conf/security/java.security";
  private static final String MODULES = "lib/modules";

  /**
   * The classes that stay. The JVM still lists every module, so the service providers that {@code
   * java.base} loads by itself must stay too. Other locales fall back to the root locale.
   */
  private static final Pattern CLASSES =
      Pattern.compile(
          String.join(
              "|",
              "java[.](base|net[.]http|xml)/.*",
              "(java[.]logging|jdk[.]net|jdk[.]zipfs)/.*",
              "jdk[.]charsets/sun/nio/cs/ext/(ExtendedCharsets|AbstractCharsetProvider)",
              "jdk[.]localedata/.*/provider/.*",
              // The SSH client and Jackson, which autopilot uses, only refer to these.
              "java[.](management/javax/management|rmi/java/rmi)/\\w+Exception",
              "java[.]desktop/java/beans/(ConstructorProperties|Transient)",
              "[^/]+/module-info",
              // These are the directories of the image.
              "(modules|packages)?/.*"));

  /** The security providers of removed modules. */
  private static final String OTHER_PROVIDERS =
      "(?m)^security[.]provider[.]\\d+=(?!(SUN|SunRsaSign|SunEC|SunJSSE|SunJCE)$).*\n";

  private JavaRuntime() {}

  /** Changes whenever {@link #download} must run again. */
  public static String fingerprint() {
    return RECIPE + " " + PACKAGES.get(PACKAGE);
  }

  /** Downloads the packages, and writes the archive into the directory {@code work}. */
  public static HostTools.Archive download(
      DebianSource source, Architecture architecture, Path work)
      throws IOException, InterruptedException {
    String home = "usr/lib/jvm/java-25-openjdk-" + architecture + "/";
    DebianPrograms programs =
        new DebianPrograms(source.withoutDependencies(), PACKAGES, architecture, work);
    List<String> binaries =
        Stream.concat(PROGRAMS.stream(), LIBRARIES.stream()).map(home::concat).toList();
    DebFiles files =
        programs.unpack(
            Stream.of(
                    binaries.stream(),
                    DATA.stream().map(home::concat),
                    Stream.of(SECURITY, MODULES).map(home::concat),
                    Stream.of("etc/java-25-openjdk/"))
                .flatMap(paths -> paths)
                .toList());

    Layer layer = new Layer();
    for (String path : PROGRAMS) {
      layer.file(
          path, write(work, programs.relocated(home + path, DIRECTORY)), DebianPrograms.EXECUTABLE);
    }
    for (String path : LIBRARIES) {
      layer.file(
          path,
          write(work, new ElfFile(files.content(home + path)).stripped()),
          DebianPrograms.EXECUTABLE);
    }
    programs.addLibraries(binaries, List.of(), layer);
    DATA.forEach(path -> layer.file(path, files.content(home + path), 0644));
    String security = Files.readString(files.content(home + SECURITY), StandardCharsets.ISO_8859_1);
    layer.file(
        SECURITY,
        write(work, security.replaceAll(OTHER_PROVIDERS, "").getBytes(StandardCharsets.ISO_8859_1)),
        0644);

    Path modules = work.resolve("modules");
    ModulesImage.trim(files.content(home + MODULES), modules, CLASSES.asMatchPredicate());
    layer.file(MODULES, modules, 0644);
    return programs.write(layer, work.resolve(NAME + ".tar.gz"), PACKAGE);
  }

  private static Path write(Path work, byte[] content) throws IOException {
    return Files.write(Files.createTempFile(work, "", ""), content);
  }
}
