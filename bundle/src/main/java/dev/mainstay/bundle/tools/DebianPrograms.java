package dev.mainstay.bundle.tools;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.VersionOrder;
import dev.mainstay.bundle.debian.DebFiles;
import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.bundle.debian.DebianSource;
import dev.mainstay.bundle.go.Target;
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
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * Mutable: extracts programs from Debian packages together with their libraries and loader, so that
 * they run from one directory on any Linux distribution.
 */
final class DebianPrograms {
  static final int EXECUTABLE = 0755;

  /** What the C library loads by itself, when a thread ends. */
  private static final String UNWINDER = "libgcc_s.so.1";

  private static final String DOCS = "usr/share/doc/";

  private final DebianPackages.Downloaded debian;
  private final Set<String> packages;
  private final Target target;
  private final Path work;
  private final DebFiles files;

  /**
   * Downloads the packages.
   *
   * @param minimum the oldest acceptable version of each package
   * @throws BundleException if one of them is older
   */
  DebianPrograms(
      DebianSource source, Map<String, String> minimum, Architecture architecture, Path work)
      throws IOException, InterruptedException {
    debian =
        source.download(
            HostTools.SUITE,
            List.copyOf(minimum.keySet()),
            Files.createDirectories(work.resolve("apt")));
    minimum.forEach((name, oldest) -> {
      String version = debian.get(name).version();
      if (VersionOrder.isOlder(version, oldest)) {
        throw new BundleException(
            BundleError.DEBIAN_MIRROR_OUTDATED,
            "Debian " + debian.suite(),
            "the archive has %s %s, but at least %s is required".formatted(name, version, oldest),
            "Update the Debian mirror, or specify another one under upstream.mirrors.");
      }
    });

    this.packages = new TreeSet<>(minimum.keySet());
    this.target = new Target(architecture);
    this.work = work;
    this.files = new DebFiles(work.resolve("files"));
  }

  /**
   * Unpacks the libraries, the licenses and the paths that start with one of {@code prefixes}. A
   * program's path may be a link to another file in its directory, as that of socat is.
   */
  DebFiles unpack(List<String> prefixes) throws IOException {
    for (DebianPackages.Deb each : debian.packages().values()) {
      files.add(
          each,
          path ->
              prefixes.stream().anyMatch(path::startsWith)
                  || (path.startsWith(library("")) && !path.startsWith(library("gconv/")))
                  || path.matches(DOCS + "[^/]+(/copyright)?"));
    }
    return files;
  }

  /**
   * The content of {@code program}, changed to use the loader and the libraries below {@code
   * folder}.
   */
  byte[] relocated(String program, String folder) throws IOException {
    String lib = folder + "/lib";
    return new ElfFile(files.content(program)).relocated(lib + "/" + target.loader(), lib);
  }

  /** The path of the library {@code name} in Debian's packages. */
  String library(String name) {
    return target.libraries() + "/" + name;
  }

  /** Adds {@code plugins}, all libraries that they and {@code programs} need, and the licenses. */
  void addLibraries(List<String> programs, List<String> plugins, Layer layer) throws IOException {
    Set<String> taken = new TreeSet<>(plugins);
    taken.addAll(needed(Stream.concat(programs.stream(), plugins.stream()).toList()));
    for (String path : taken) {
      layer.file("lib/" + path.substring(library("").length()), files.content(path), EXECUTABLE);
    }
    addLicenses(taken, layer);
  }

  /**
   * All libraries that {@code programs} cannot start without, including the loader. Libraries that
   * are among {@code programs} are left out.
   */
  private Set<String> needed(List<String> programs) throws IOException {
    Set<String> libraries = new TreeSet<>(List.of(library(UNWINDER)));
    Deque<String> pending = new ArrayDeque<>(programs);
    pending.addAll(libraries);
    while (!pending.isEmpty()) {
      new ElfFile(files.content(pending.removeFirst()))
          .needed().stream()
              .filter(name -> programs.stream().noneMatch(path -> path.endsWith("/" + name)))
              .map(this::library)
              .filter(libraries::add)
              .forEach(pending::add);
    }
    return libraries;
  }

  /** The terms and the version of each package that a file was {@code taken} from. */
  private void addLicenses(Set<String> taken, Layer layer) throws IOException {
    TreeSet<String> names = new TreeSet<>(packages);
    taken.forEach(path -> names.add(files.owner(path)));
    StringBuilder versions = new StringBuilder();
    for (String name : names) {
      versions.append(name).append(' ').append(debian.get(name).version()).append('\n');
      layer.file(
          "share/doc/" + name + "/copyright", files.content(DOCS + name + "/copyright"), 0644);
    }
    layer.file("share/doc/packages", Files.writeString(work.resolve("versions"), versions), 0644);
  }

  /**
   * Writes {@code layer} to {@code file} as a gzipped tar, with the version of {@code mainPackage}.
   */
  HostTools.Archive write(Layer layer, Path file, String mainPackage) throws IOException {
    try (OutputStream out =
        new GZIPOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      layer.write(out);
    }
    return new HostTools.Archive(
        file,
        debian.get(mainPackage).version(),
        packages.stream()
            .map(name -> name + " " + debian.get(name).version())
            .collect(Collectors.joining(", ", "Debian " + debian.suite() + ": ", "")));
  }
}
