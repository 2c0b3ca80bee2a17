package dev.mainstay.bundle.tools;

import dev.mainstay.bundle.debian.DebFiles;
import dev.mainstay.bundle.debian.DebianSource;
import dev.mainstay.bundle.image.Layer;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A program from a Debian package, packaged like the {@link HostTools}. It has its own copy of the
 * libraries, so it does not depend on the Kubernetes bundle.
 *
 * @param name the name of the package, of its binary, and of the artifact
 * @param program the path of the binary in the package
 * @param minimum the oldest acceptable version; raising it makes cached packs outdated
 * @param directory where the nodes with one of the {@code roles} unpack the archive
 * @param movedFiles maps files of the package to names in {@code directory}. The paths are replaced
 *     in the binary, so both absolute paths must have the same length.
 */
public record DebianPack(
    String name,
    String program,
    String minimum,
    String directory,
    Set<Role> roles,
    Map<String, String> movedFiles) {

  /** A command-line tool for all nodes. */
  public static DebianPack tool(String name, String minimum) {
    return new DebianPack(
        name,
        "usr/bin/" + name,
        minimum,
        "/usr/local/lib/mainstay/" + name,
        Set.of(Role.values()),
        Map.of());
  }

  /** Downloads the package, and writes the archive into the directory {@code work}. */
  public HostTools.Archive download(DebianSource source, Architecture architecture, Path work)
      throws IOException, InterruptedException {
    DebianPrograms programs = new DebianPrograms(source, Map.of(name, minimum), architecture, work);
    DebFiles files =
        programs.unpack(Stream.concat(Stream.of(program), movedFiles.keySet().stream()).toList());
    String binary = new String(programs.relocated(program, directory), StandardCharsets.ISO_8859_1);
    Path edited = work.resolve(name);
    Layer layer = new Layer();
    for (Map.Entry<String, String> moved : movedFiles.entrySet()) {
      binary = binary.replace("/" + moved.getKey(), directory + "/" + moved.getValue());
      layer.file(moved.getValue(), files.content(moved.getKey()), 0644);
    }
    layer.file(
        "bin/" + name,
        Files.writeString(edited, binary, StandardCharsets.ISO_8859_1),
        DebianPrograms.EXECUTABLE);
    programs.addLibraries(List.of(program), List.of(), layer);
    return programs.write(layer, work.resolve(name + ".tar.gz"), name);
  }
}
