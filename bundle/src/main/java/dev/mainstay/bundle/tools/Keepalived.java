package dev.mainstay.bundle.tools;

import dev.mainstay.bundle.debian.DebFiles;
import dev.mainstay.bundle.debian.DebianArchive;
import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.bundle.image.Layer;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * keepalived for the virtual IP, packaged like the {@link HostTools}. It has its own copy of the
 * libraries, so it does not depend on the Kubernetes bundle.
 */
public final class Keepalived {
  /** The name of its artifact and of its Debian package. */
  public static final String NAME = "keepalived";

  /** Where masters have it. */
  public static final String FOLDER = "/usr/local/lib/mainstay/keepalived";

  /** The oldest acceptable version. Raising it makes cached packs outdated. */
  public static final String MINIMUM = "1:2.3.3-1";

  private static final String PROGRAM = "usr/sbin/keepalived";

  /** Debian's keepalived reads its build options from this file, and exits if it is missing. */
  private static final String BUILD_OPTIONS = "etc/keepalived/keepalived.config-opts";

  /** Replaces that path in the binary, so both absolute paths must have the same length. */
  private static final String OWN_BUILD_OPTIONS = "cfg";

  private final DebianPrograms programs;
  private final Path work;

  private Keepalived(DebianPackages.Downloaded debian, Architecture architecture, Path work)
      throws IOException {
    this.programs = new DebianPrograms(debian, Map.of(NAME, MINIMUM), architecture, work);
    this.work = work;
  }

  /**
   * Downloads it with apt.
   *
   * @param work a directory that may be removed after the archive is written
   */
  public static Keepalived download(DebianPackages apt, Architecture architecture, Path work)
      throws IOException, InterruptedException {
    Path root = Files.createDirectories(work.resolve("apt"));
    return new Keepalived(apt.download(HostTools.SUITE, List.of(NAME), root), architecture, work);
  }

  /** The same without apt. */
  public static Keepalived download(DebianArchive archive, Architecture architecture, Path work)
      throws IOException, InterruptedException {
    return new Keepalived(
        archive.download(HostTools.SUITE, List.of(NAME), work.resolve("keyring")),
        architecture,
        work);
  }

  /** Writes its archive, which is unpacked at {@link #FOLDER}, to {@code file}. */
  public HostTools.Archive write(Path file) throws IOException {
    DebFiles files = programs.unpack(List.of(PROGRAM, BUILD_OPTIONS));
    String binary =
        new String(programs.relocated(PROGRAM, FOLDER), StandardCharsets.ISO_8859_1)
            .replace("/" + BUILD_OPTIONS, FOLDER + "/" + OWN_BUILD_OPTIONS);
    Path edited = Files.writeString(work.resolve(NAME), binary, StandardCharsets.ISO_8859_1);
    Layer layer =
        new Layer()
            .file("bin/" + NAME, edited, DebianPrograms.EXECUTABLE)
            .file(OWN_BUILD_OPTIONS, files.content(BUILD_OPTIONS), 0644);
    programs.addLibraries(List.of(PROGRAM), List.of(), layer);
    return programs.write(layer, file, NAME);
  }
}
