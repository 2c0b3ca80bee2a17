package dev.mainstay.bundle.image;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Builds the container image of Mainstay itself, for CI systems. {@code ./package} calls it. The
 * image runs as a non-root user, and contains a shell and the basic tools that CI systems use.
 */
public final class ContainerImage {
  /** Its C library is new enough for Debian's Java, which is that for arm64. */
  private static final String SUITE = "trixie";

  /** What Java, the program's launcher and scripts of users need. */
  private static final List<String> PACKAGES =
      List.of("bash", "busybox-static", "libc6", "libstdc++6", "zlib1g");

  private static final String TOOLS =
      "awk base64 basename cat chmod cp cut date dirname echo env expr find grep gunzip gzip head"
          + " id ln ls mkdir mktemp mv printf pwd readlink realpath rm rmdir sed sha256sum sleep"
          + " sort stat tail tar tee test touch tr true uname uniq vi wc wget which xargs";

  /** Jenkins starts its steps with it, and busybox has none. */
  private static final String NOHUP = "#!/bin/sh\ntrap '' HUP\nexec \"$@\"\n";

  private static final String HOME = "home/mainstay";
  private static final String USERS =
      "root:x:0:0:root:/root:/bin/bash\nmainstay:x:1000:1000::/" + HOME + ":/bin/bash\n";
  private static final String GROUPS = "root:x:0:\nmainstay:x:1000:\n";

  private ContainerImage() {}

  /**
   * Writes the image.
   *
   * @param arguments the folder with the program and its own Java, their architecture, the version,
   *     and the archive
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path program = Path.of(arguments[0]);
    Architecture architecture = Architecture.of(arguments[1]).orElseThrow();
    Path archive = Path.of(arguments[3]).toAbsolutePath();
    Path work = Files.createTempDirectory(archive.getParent(), "image");
    try {
      OciArchive.write(
          archive,
          "docker.io/library/mainstay",
          arguments[2],
          architecture.word(),
          new OciArchive.Start(
              List.of(),
              List.of("mainstay", "--help"),
              List.of("PATH=/usr/local/bin:/usr/bin:/bin", "HOME=/" + HOME),
              "/" + HOME,
              "1000:1000"),
          List.of(system(architecture, work), program(program)),
          work,
          true);
    } catch (BundleException failed) {
      System.err.println("package: cannot build the container image: " + failed.getMessage());
      System.exit(1);
    } finally {
      BundleCache.delete(work);
    }
  }

  private static Layer system(Architecture architecture, Path work)
      throws IOException, InterruptedException {
    Map<String, String> environment = System.getenv();
    Path root = work.resolve("root");
    for (DebianPackages.Deb deb :
        new DebianPackages(architecture, environment)
            .download(SUITE, PACKAGES, Files.createDirectory(work.resolve("apt")))
            .packages()
            .values()) {
      deb.unpack(root, environment);
    }
    Layer layer = new Layer().directory("tmp", 01777).directory(HOME, 01777);
    layer.tree(root, "", path -> !path.startsWith("usr/share/") || path.endsWith("/copyright"));
    for (String tool : TOOLS.split(" ", -1)) {
      layer.link("usr/bin/" + tool, "busybox");
    }
    for (String folder : List.of("bin", "lib", "lib64")) {
      if (Files.isDirectory(root.resolve("usr").resolve(folder))) {
        layer.link(folder, "usr/" + folder);
      }
    }
    return layer
        .file(
            ImageTools.TRUSTED_CAS,
            ImageTools.trustedCas(new DebianPackages(architecture, environment), SUITE, work),
            0644)
        .link("usr/bin/sh", "bash")
        .file("usr/bin/nohup", Files.writeString(work.resolve("nohup"), NOHUP), 0755)
        .file("etc/passwd", Files.writeString(work.resolve("passwd"), USERS), 0644)
        .file("etc/group", Files.writeString(work.resolve("group"), GROUPS), 0644);
  }

  /** The times of the jars are those that Java's archive of classes was made with. */
  private static Layer program(Path installed) throws IOException {
    Instant made = Files.getLastModifiedTime(installed.resolve("lib")).toInstant();
    Layer layer = new Layer(made);
    layer.tree(installed, "usr/lib/mainstay/", _ -> true);
    return layer.link("usr/bin/mainstay", "../lib/mainstay/bin/mainstay");
  }
}
