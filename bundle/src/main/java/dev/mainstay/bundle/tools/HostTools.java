package dev.mainstay.bundle.tools;

import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.bundle.go.Target;
import dev.mainstay.bundle.image.ImageTools;
import dev.mainstay.bundle.image.Layer;
import dev.mainstay.model.Architecture;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * The programs that hosts need beside Kubernetes' own, made to run on any Linux: taken out of
 * Debian's packages together with the libraries and the loader that they were linked with. Nothing
 * of a host's own distribution is touched. See decision 3.
 */
public final class HostTools {
  public static final String NAME = "host-tools";

  /** Where hosts have them: the programs look for their loader and libraries below it. */
  public static final String FOLDER = "/usr/local/lib/mainstay/tools";

  /** The Debian release that they come from, whatever hosts run. */
  static final String SUITE = "trixie";

  private static final List<String> PROGRAMS =
      List.of(
          "conntrack/usr/sbin/conntrack",
          "haproxy/usr/sbin/haproxy",
          "iproute2/usr/bin/ip",
          "iproute2/usr/bin/ss",
          "iptables/usr/sbin/xtables-nft-multi",
          "mount/usr/bin/mount",
          "mount/usr/bin/umount",
          "mount/usr/sbin/losetup",
          "nftables/usr/sbin/nft",
          "socat/usr/bin/socat",
          "util-linux/usr/bin/nsenter");

  /** What the C library loads by itself, when a thread ends. */
  private static final String UNWINDER = "libgcc_s.so.1";

  private static final int EXECUTABLE = 0755;

  private final DebianPackages.Downloaded debian;
  private final Target target;
  private final Editor editor;
  private final Path work;
  private final Map<String, String> environment;

  /** Where a shared library is, by the name that programs call it. */
  private final Map<String, Path> libraries = new TreeMap<>();

  private HostTools(
      DebianPackages.Downloaded debian,
      Target target,
      Editor editor,
      Path work,
      Map<String, String> environment) {
    this.debian = debian;
    this.target = target;
    this.editor = editor;
    this.work = work;
    this.environment = Map.copyOf(environment);
  }

  /**
   * Downloads them.
   *
   * @param debian the packages for hosts of {@code architecture}
   * @param work a directory that may be removed when the archive was written
   * @param environment of the process
   */
  public static HostTools download(
      DebianPackages debian, Architecture architecture, Path work, Map<String, String> environment)
      throws IOException, InterruptedException {
    Target target = new Target(architecture);
    DebianPackages.Downloaded packages =
        debian.download(SUITE, Pins.HOST_TOOLS, Files.createDirectories(work.resolve("apt")));
    DebianPackages.Downloaded ours =
        target.isThisMachine()
            ? packages
            : new DebianPackages(Architecture.here(), environment)
                .download(
                    SUITE,
                    List.of(Editor.PACKAGE),
                    Files.createDirectories(work.resolve("apt-here")));
    return new HostTools(
        packages,
        target,
        Editor.unpack(ours, work.resolve("editor"), environment),
        work,
        environment);
  }

  /**
   * Their archive, which is unpacked at {@link #FOLDER}.
   *
   * @param version that of HAProxy
   * @param origin the packages that they were taken from, with their versions
   */
  public record Archive(Path file, String version, String origin) {}

  /** Writes their archive, a gzipped tar, to {@code file}. */
  public Archive write(Path file) throws IOException, InterruptedException {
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
        + Pins.HOST_TOOLS.stream()
            .filter(name -> !name.equals(Editor.PACKAGE))
            .map(name -> name + " " + debian.get(name).version())
            .collect(Collectors.joining(", "));
  }

  private Layer layer() throws IOException, InterruptedException {
    for (DebianPackages.Deb each : debian.packages().values()) {
      Path folder = unpacked(each.name());
      each.unpack(folder, environment);
      for (Path library : files(folder.resolve(target.libraries()), "*.so*")) {
        libraries.put(library.getFileName().toString(), library);
      }
    }
    Layer layer = new Layer();
    List<Path> programs = new ArrayList<>();
    Path edited = Files.createDirectories(work.resolve("bin"));
    for (String program : PROGRAMS) {
      Path from = unpacked("").resolve(program);
      Path to = edited.resolve(from.getFileName());
      Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
      layer.file("bin/" + to.getFileName(), to, EXECUTABLE);
      programs.add(to);
    }
    List<Path> extensions =
        files(unpacked("iptables").resolve(target.libraries()).resolve("xtables"), "*.so");
    extensions.forEach(each -> layer.file("lib/xtables/" + each.getFileName(), each, EXECUTABLE));
    TreeSet<Path> taken = new TreeSet<>(extensions);
    for (Path library : needed(Stream.concat(programs.stream(), extensions.stream()).toList())) {
      layer.file("lib/" + library.getFileName(), library, EXECUTABLE);
      taken.add(library);
    }
    String lib = FOLDER + "/lib";
    editor.run(
        Stream.concat(
                Stream.of(
                    "--set-interpreter",
                    lib + "/" + target.loader(),
                    "--force-rpath",
                    "--set-rpath",
                    lib),
                programs.stream().map(Path::toString))
            .toList());
    iptables(layer);
    licences(taken, layer);
    return layer;
  }

  private Path unpacked(String name) {
    return work.resolve("packages").resolve(name);
  }

  private static List<Path> files(Path folder, String names) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, names)) {
      List<Path> files = new ArrayList<>();
      found.forEach(files::add);
      return files.stream().sorted().toList();
    }
  }

  /** All libraries that {@code programs} cannot start without, the loader among them. */
  private Iterable<Path> needed(List<Path> programs) throws IOException, InterruptedException {
    TreeSet<String> names = new TreeSet<>(List.of(UNWINDER));
    List<Path> next = new ArrayList<>(programs);
    next.add(library(UNWINDER));
    while (!next.isEmpty()) {
      List<String> line = new ArrayList<>(List.of("--print-needed"));
      next.forEach(file -> line.add(file.toString()));
      next = editor.run(line).stream().filter(names::add).map(this::library).toList();
    }
    return names.stream().map(this::library).toList();
  }

  private Path library(String name) {
    Path found = libraries.get(name);
    if (found == null) {
      throw new BundleException(
          "Debian " + debian.suite(),
          "none of the packages has " + name,
          "report it: Mainstay's list of packages has to be changed");
    }
    return found;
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
  private void licences(Set<Path> taken, Layer layer) throws IOException {
    TreeSet<String> names = new TreeSet<>(Pins.HOST_TOOLS);
    names.remove(Editor.PACKAGE);
    taken.forEach(file -> names.add(unpacked("").relativize(file).getName(0).toString()));
    StringBuilder versions = new StringBuilder();
    for (String name : names) {
      versions.append(name).append(' ').append(debian.get(name).version()).append('\n');
      Path about = unpacked(name).resolve("usr/share/doc").resolve(name);
      if (Files.isSymbolicLink(about)) { // packages of one source share it
        String other = Files.readSymbolicLink(about).getFileName().toString();
        about = unpacked(other).resolve("usr/share/doc").resolve(other);
      }
      layer.file("share/doc/" + name + "/copyright", about.resolve("copyright"), 0644);
    }
    layer.file("share/doc/packages", Files.writeString(work.resolve("versions"), versions), 0644);
  }
}
