package dev.mainstay.e2e.conformance;

import dev.mainstay.bundle.Command;
import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.bundle.image.ImageTools;
import dev.mainstay.bundle.image.Layer;
import dev.mainstay.bundle.image.OciArchive;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The images of the conformance tests. They have Debian's programs where upstream has Alpine's. */
public final class TestImages {
  private static final List<String> PACKAGES =
      List.of(
          "base-files",
          "bash",
          "bind9-dnsutils",
          "busybox",
          "coreutils",
          "curl",
          "iproute2",
          "libc-bin",
          "netbase",
          "netcat-openbsd",
          "nginx");

  private static final Map<String, String> CONFIGURATION =
      Map.of(
          "etc/passwd",
          """
          root:x:0:0:root:/root:/bin/sh
          user-defined-in-image:x:1000:1000::/tmp:/bin/sh
          nobody:x:65534:65534::/:/bin/false
          """,
          "etc/group",
          """
          root:x:0:
          user-defined-in-image:x:1000:
          group-defined-in-image:x:50000:user-defined-in-image
          nogroup:x:65534:
          """,
          // The test of image volumes looks for the name of upstream's base image.
          "etc/os-release",
          "NAME=\"Debian in place of Alpine Linux\"\n",
          "etc/nsswitch.conf",
          "hosts: files dns\n",
          "etc/nginx/nginx.conf",
          "daemon off; events {} http { access_log off; server { listen 80; root"
              + " /usr/share/nginx/html; } }\n");

  private record Image(List<String> entrypoint, List<String> command, Layer files) {}

  private final TestPrograms programs;
  private final Path work;

  public TestImages(TestPrograms programs, Path work) {
    this.programs = programs;
    this.work = work;
  }

  /** Passes the archive of each image to {@code importer}. The bundle has pause and etcd. */
  public void build(Consumer<Path> importer) throws IOException, InterruptedException {
    Layer system = system();
    Map<String, Image> images = images();
    Pattern reference = Pattern.compile("(\\S+/e2e-test-images/(\\S+)):(\\S+)");
    for (String line : programs.tests(List.of("--list-images")).lines("")) {
      Matcher name = reference.matcher(line);
      Image image = name.matches() ? images.get(name.group(2)) : null;
      if (image != null) {
        // Tests of updates need different IDs for the tags of one image.
        Layer tag = new Layer().link("etc/image-tag", name.group(3));
        Path archive = work.resolve("image.tar");
        OciArchive.write(
            archive,
            name.group(1),
            name.group(3),
            Architecture.here().word(),
            new OciArchive.Start(image.entrypoint(), image.command(), ImageTools.PATH, "/", ""),
            List.of(system, image.files(), tag),
            work,
            false);
        importer.accept(archive);
      }
    }
  }

  private Map<String, Image> images() throws IOException {
    // Unlike upstream's, Debian's busybox shell drops variables with names such as data-1.
    // The tests of those run "sh", and the test of its messages runs "/bin/sh".
    Image shell =
        new Image(List.of(), List.of("sh"), new Layer().link("usr/local/bin/sh", "/bin/bash"));
    return Map.of(
        "busybox",
        shell,
        "glibc-dns-testing",
        shell,
        "nginx",
        new Image(List.of(), List.of("nginx"), new Layer()),
        "agnhost",
        agnhost("pause", "agnhost/porter"),
        "kitten",
        agnhost("test-webserver", "kitten/html"),
        "nautilus",
        agnhost("test-webserver", "nautilus/html"),
        "nonewprivs",
        new Image(List.of(), List.of("/nonewprivs"), program("nonewprivs", 06755)),
        "sample-apiserver",
        new Image(List.of("/sample-apiserver"), List.of(), program("sample-apiserver", 0755)));
  }

  private Image agnhost(String command, String files) throws IOException {
    return new Image(
        List.of("/agnhost"),
        List.of(command),
        program("agnhost", 0755)
            .link("agnhost-2", "agnhost")
            .tree(programs.source().resolve("test/images/" + files), "", _ -> true));
  }

  private Layer program(String name, int mode) {
    return new Layer().file(name, programs.directory().resolve(name), mode);
  }

  private Layer system() throws IOException, InterruptedException {
    Path root = work.resolve("root");
    for (DebianPackages.Deb deb :
        new DebianPackages(Architecture.here(), System.getenv())
            .download("trixie", PACKAGES, Files.createDirectory(work.resolve("apt")))
            .packages()
            .values()) {
      deb.unpack(root, System.getenv());
    }
    for (Map.Entry<String, String> file : CONFIGURATION.entrySet()) {
      Files.deleteIfExists(root.resolve(file.getKey()));
      Files.writeString(root.resolve(file.getKey()), file.getValue());
    }
    Layer layer =
        new Layer()
            .tree(
                root, "", path -> !path.matches("usr/share/(doc|info|locale|man)/.*|.*/gconv/.*"));
    for (String applet :
        new Command(List.of("chroot", ".", "/bin/busybox", "--list"), root, Map.of()).lines("")) {
      if (!Files.exists(root.resolve("usr/bin/" + applet), LinkOption.NOFOLLOW_LINKS)) {
        layer.link("usr/bin/" + applet, "busybox");
      }
    }
    Stream.of("tmp", "root", "run", "uploads", "var/lib/nginx", "var/log/nginx")
        .forEach(path -> layer.directory(path, 01777));
    return layer.link("usr/bin/nc", "nc.openbsd");
  }
}
