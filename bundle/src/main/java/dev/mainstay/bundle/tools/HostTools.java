package dev.mainstay.bundle.tools;

import dev.mainstay.bundle.HostToolPins;
import dev.mainstay.bundle.debian.DebFiles;
import dev.mainstay.bundle.debian.DebianSource;
import dev.mainstay.bundle.image.ImageTools;
import dev.mainstay.bundle.image.Layer;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The binaries that hosts need in addition to Kubernetes, packaged to run on any Linux
 * distribution. They are extracted from Debian packages together with their libraries and loader,
 * so the host's own packages are not touched. See decision 3.
 */
public record HostTools(DebianPrograms programs, Path work) {
  public static final String NAME = HostToolPins.ARTIFACT;

  /** Where hosts have them: the programs look for their loader and libraries below it. */
  public static final String FOLDER = "/usr/local/lib/mainstay/tools";

  /** The Debian release that they come from, whatever hosts run. */
  static final String SUITE = "trixie";

  private static final List<String> PROGRAMS =
      List.of(
          "usr/sbin/conntrack",
          "usr/sbin/haproxy",
          "usr/bin/ip",
          "usr/bin/ss",
          "usr/sbin/xtables-nft-multi",
          "usr/bin/mount",
          "usr/bin/umount",
          "usr/sbin/losetup",
          "usr/sbin/nft",
          "usr/bin/openssl",
          "usr/bin/socat",
          "usr/bin/nsenter",
          "usr/bin/age",
          "usr/bin/curl");

  /**
   * The binaries that scripts call by their full path, in {@code libexec}. They are not on the
   * PATH, because this curl does not know where a host keeps its CA certificates.
   */
  private static final Set<String> PRIVATE = Set.of("age", "curl");

  /** Downloads them into {@code work}, which may be removed after the archive is written. */
  public static HostTools download(DebianSource source, Architecture architecture, Path work)
      throws IOException, InterruptedException {
    return new HostTools(
        new DebianPrograms(source, HostToolPins.minimum(), architecture, work), work);
  }

  /**
   * An archive of programs for hosts.
   *
   * @param version the version of its main program
   * @param origin the source packages with their versions
   */
  public record Archive(Path file, String version, String origin) {}

  /** Writes their archive, a gzipped tar, to {@code file}. */
  public Archive write(Path file) throws IOException {
    DebFiles files = programs.unpack(PROGRAMS);
    Layer layer = new Layer();
    Path edited = Files.createDirectories(work.resolve("bin"));
    for (String program : PROGRAMS) {
      layer.file(
          (PRIVATE.contains(name(program)) ? "libexec/" : "bin/") + name(program),
          Files.write(edited.resolve(name(program)), programs.relocated(program, FOLDER)),
          DebianPrograms.EXECUTABLE);
    }
    List<String> extensions =
        files.paths().stream()
            .filter(path -> path.startsWith(programs.library("xtables/")) && path.endsWith(".so"))
            .toList();
    programs.addLibraries(PROGRAMS, extensions, layer);
    iptables(layer);
    return programs.write(layer, file, "haproxy");
  }

  private static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** It looks for its extensions where it was compiled to, unless it is told. */
  private void iptables(Layer layer) throws IOException {
    Path script =
        Files.writeString(
            work.resolve("iptables"),
            """
            #!/bin/sh
            XTABLES_LIBDIR=FOLDER/lib/xtables exec FOLDER/bin/xtables-nft-multi "${0##*/}" "$@"
            """
                .replace("FOLDER", FOLDER));
    for (String name : ImageTools.IPTABLES_NAMES) {
      layer.file("bin/" + name, script, DebianPrograms.EXECUTABLE);
    }
  }
}
