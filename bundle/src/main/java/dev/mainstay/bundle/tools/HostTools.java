package dev.mainstay.bundle.tools;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.HostToolPins;
import dev.mainstay.bundle.VersionOrder;
import dev.mainstay.bundle.debian.DebFiles;
import dev.mainstay.bundle.debian.DebianArchive;
import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.bundle.go.Target;
import dev.mainstay.bundle.image.ImageTools;
import dev.mainstay.bundle.image.Layer;
import dev.mainstay.model.Architecture;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * The binaries that hosts need in addition to Kubernetes, packaged to run on any Linux
 * distribution. They are extracted from Debian packages together with their libraries and loader,
 * so the host's own packages are not touched. See decision 3.
 */
public final class HostTools {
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

  /** What the C library loads by itself, when a thread ends. */
  private static final String UNWINDER = "libgcc_s.so.1";

  private static final int EXECUTABLE = 0755;

  private static final String DOCS = "usr/share/doc/";

  private final DebianPackages.Downloaded debian;
  private final Target target;
  private final Path work;
  private final DebFiles files;

  private HostTools(DebianPackages.Downloaded debian, Architecture architecture, Path work)
      throws IOException {
    HostToolPins.minimum()
        .forEach((name, minimum) -> {
          String version = debian.get(name).version();
          if (VersionOrder.isOlder(version, minimum)) {
            throw new BundleException(
                BundleError.DEBIAN_MIRROR_OUTDATED,
                "Debian " + debian.suite(),
                "the archive has %s %s, but at least %s is required"
                    .formatted(name, version, minimum),
                "Update the Debian mirror, or specify another one under upstream.mirrors.");
          }
        });
    this.debian = debian;
    this.target = new Target(architecture);
    this.work = work;
    this.files = new DebFiles(work.resolve("files"));
  }

  /**
   * Downloads them with apt.
   *
   * @param apt for hosts of {@code architecture}
   * @param work a directory that may be removed when the archive was written
   */
  public static HostTools download(DebianPackages apt, Architecture architecture, Path work)
      throws IOException, InterruptedException {
    List<String> names = List.copyOf(HostToolPins.minimum().keySet());
    return new HostTools(
        apt.download(SUITE, names, Files.createDirectories(work.resolve("apt"))),
        architecture,
        work);
  }

  /** The same without apt. */
  public static HostTools download(DebianArchive archive, Architecture architecture, Path work)
      throws IOException, InterruptedException {
    return new HostTools(
        archive.download(SUITE, HostToolPins.minimum().keySet(), work.resolve("keyring")),
        architecture,
        work);
  }

  /**
   * The archive of host tools, which is unpacked at {@link #FOLDER}.
   *
   * @param version the version of HAProxy
   * @param origin the source packages with their versions
   */
  public record Archive(Path file, String version, String origin) {}

  /** Writes their archive, a gzipped tar, to {@code file}. */
  public Archive write(Path file) throws IOException {
    try (OutputStream out =
        new GZIPOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      layer().write(out);
    }
    return new Archive(file, debian.get("haproxy").version(), origin());
  }

  private String origin() {
    return "Debian "
        + debian.suite()
        + ": "
        + HostToolPins.minimum().keySet().stream()
            .map(name -> name + " " + debian.get(name).version())
            .collect(Collectors.joining(", "));
  }

  private Layer layer() throws IOException {
    for (DebianPackages.Deb each : debian.packages().values()) {
      files.add(each, this::mayBeNeeded);
    }
    Layer layer = new Layer();
    Path edited = Files.createDirectories(work.resolve("bin"));
    String lib = FOLDER + "/lib";
    for (String program : PROGRAMS) {
      byte[] relocated =
          new ElfFile(files.content(program)).relocated(lib + "/" + target.loader(), lib);
      layer.file(
          (PRIVATE.contains(name(program)) ? "libexec/" : "bin/") + name(program),
          Files.write(edited.resolve(name(program)), relocated),
          EXECUTABLE);
    }
    List<String> extensions =
        files.paths().stream()
            .filter(path -> path.startsWith(library("xtables/")) && path.endsWith(".so"))
            .toList();
    Set<String> taken = new TreeSet<>(extensions);
    taken.addAll(needed(Stream.concat(PROGRAMS.stream(), extensions.stream()).toList()));
    for (String path : taken) {
      layer.file("lib/" + path.substring(library("").length()), files.content(path), EXECUTABLE);
    }
    iptables(layer);
    licences(taken, layer);
    return layer;
  }

  /** A program's path may be a link to another file in its directory, as that of socat is. */
  private boolean mayBeNeeded(String path) {
    return PROGRAMS.stream().anyMatch(path::startsWith)
        || (path.startsWith(library("")) && !path.startsWith(library("gconv/")))
        || path.matches(DOCS + "[^/]+(/copyright)?");
  }

  private static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private String library(String name) {
    return target.libraries() + "/" + name;
  }

  /** All libraries that {@code programs} cannot start without, the loader among them. */
  private Set<String> needed(List<String> programs) throws IOException {
    Set<String> libraries = new TreeSet<>(List.of(library(UNWINDER)));
    Deque<String> pending = new ArrayDeque<>(programs);
    pending.addAll(libraries);
    while (!pending.isEmpty()) {
      new ElfFile(files.content(pending.removeFirst()))
          .needed().stream().map(this::library).filter(libraries::add).forEach(pending::add);
    }
    return libraries;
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
      layer.file("bin/" + name, script, EXECUTABLE);
    }
  }

  /** The terms and the version of each package that a file was {@code taken} from. */
  private void licences(Set<String> taken, Layer layer) throws IOException {
    TreeSet<String> names = new TreeSet<>(HostToolPins.minimum().keySet());
    taken.forEach(path -> names.add(files.owner(path)));
    StringBuilder versions = new StringBuilder();
    for (String name : names) {
      versions.append(name).append(' ').append(debian.get(name).version()).append('\n');
      layer.file(
          "share/doc/" + name + "/copyright", files.content(DOCS + name + "/copyright"), 0644);
    }
    layer.file("share/doc/packages", Files.writeString(work.resolve("versions"), versions), 0644);
  }
}
