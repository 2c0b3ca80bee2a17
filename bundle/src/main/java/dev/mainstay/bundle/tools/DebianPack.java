package dev.mainstay.bundle.tools;

import dev.mainstay.bundle.debian.DebFiles;
import dev.mainstay.bundle.debian.DebianSource;
import dev.mainstay.bundle.go.Target;
import dev.mainstay.bundle.image.Layer;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Programs from Debian packages, packaged like the {@link HostTools}. It has its own copy of the
 * libraries, so it does not depend on the Kubernetes bundle.
 *
 * @param name the name of the artifact, and of the package that gives it its version
 * @param programs the paths of the binaries in the packages
 * @param packages the oldest acceptable version of each package; raising one makes cached packs
 *     outdated
 * @param directory where the nodes with one of the {@code roles} unpack the archive
 * @param movedFiles maps files of the package to names in {@code directory}. The paths are replaced
 *     in the binary, so both absolute paths must have the same length.
 */
public record DebianPack(
    String name,
    List<String> programs,
    Map<String, String> packages,
    String directory,
    Set<Role> roles,
    Map<String, String> movedFiles) {

  /** A command-line tool for all nodes. */
  public static DebianPack tool(String name, String minimum) {
    return new DebianPack(
        name,
        List.of("usr/bin/" + name),
        Map.of(name, minimum),
        "/usr/local/lib/mainstay/" + name,
        Set.of(Role.values()),
        Map.of());
  }

  /** The oldest acceptable versions, for the key of the cache. */
  public String minimum() {
    return String.join(" ", new TreeMap<>(packages).values());
  }

  /**
   * Unpacks {@code archive} into {@code target}, and returns the command that runs its program
   * there.
   */
  public List<String> unpack(Path archive, Architecture architecture, Path target)
      throws IOException {
    try (TarArchiveInputStream tar =
        new TarArchiveInputStream(new GZIPInputStream(Files.newInputStream(archive), 1 << 16))) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        if (entry.isFile() && entry.getName().matches("(bin|lib)/\\w[\\w.+-]*")) {
          Path file = target.resolve(entry.getName().substring("bin/".length()));
          Files.copy(tar, file);
          Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        }
      }
    }
    // The program itself names the loader in its directory on hosts.
    return List.of(
        target.resolve(new Target(architecture).loader()).toString(),
        "--inhibit-rpath",
        "",
        "--library-path",
        target.toString(),
        target.resolve(name).toString());
  }

  /** Downloads the packages, and writes the archive into the directory {@code work}. */
  public HostTools.Archive download(DebianSource source, Architecture architecture, Path work)
      throws IOException, InterruptedException {
    DebianPrograms debian = new DebianPrograms(source, packages, architecture, work);
    DebFiles files =
        debian.unpack(Stream.concat(programs.stream(), movedFiles.keySet().stream()).toList());
    Layer layer = new Layer();
    for (Map.Entry<String, String> moved : movedFiles.entrySet()) {
      layer.file(moved.getValue(), files.content(moved.getKey()), 0644);
    }
    for (String program : programs) {
      String binary = new String(debian.relocated(program, directory), StandardCharsets.ISO_8859_1);
      for (Map.Entry<String, String> moved : movedFiles.entrySet()) {
        binary = binary.replace("/" + moved.getKey(), directory + "/" + moved.getValue());
      }
      String file = Path.of(program).getFileName().toString();
      layer.file(
          "bin/" + file,
          Files.writeString(work.resolve(file), binary, StandardCharsets.ISO_8859_1),
          DebianPrograms.EXECUTABLE);
    }
    debian.addLibraries(programs, List.of(), layer);
    return debian.write(layer, work.resolve(name + ".tar.gz"), name);
  }
}
