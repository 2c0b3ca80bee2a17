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
import java.util.stream.Stream;

/**
 * A daemon from a Debian package, packaged like the {@link HostTools}. It has its own copy of the
 * libraries, so it does not depend on the Kubernetes bundle.
 *
 * @param name the name of the package, of its binary in /usr/sbin, and of the artifact
 * @param minimum the oldest acceptable version; raising it makes cached packs outdated
 * @param directory where masters unpack the archive
 * @param movedFiles maps files of the package to names in {@code directory}. The paths are replaced
 *     in the binary, so both absolute paths must have the same length.
 */
public record DebianPack(
    String name, String minimum, String directory, Map<String, String> movedFiles) {
  /** Downloads the package, and writes the archive into the directory {@code work}. */
  public HostTools.Archive download(DebianSource source, Architecture architecture, Path work)
      throws IOException, InterruptedException {
    String program = "usr/sbin/" + name;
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
