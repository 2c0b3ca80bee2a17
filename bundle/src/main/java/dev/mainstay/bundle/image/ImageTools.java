package dev.mainstay.bundle.image;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Command;
import dev.mainstay.bundle.debian.DebFiles;
import dev.mainstay.bundle.debian.DebianPackages;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * The binaries that kube-proxy and flannel call, extracted file by file from Debian packages.
 * Complete Debian layers would take 4 GB per host. The two images share these layers.
 *
 * @param work keeps the files until the layers are written
 */
public record ImageTools(DebianPackages.Downloaded debian, Path work) {
  /** The Debian release that they come from. Compilers of later releases can link its libraries. */
  public static final String SUITE = "bookworm";

  /** The environment of a built image. */
  public static final List<String> PATH =
      List.of("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");

  /** The file in which binaries look for trusted CAs. */
  public static final String TRUSTED_CAS = "etc/ssl/certs/ca-certificates.crt";

  /** The packages that have to be downloaded, with what they depend on. */
  public static final List<String> PACKAGES =
      List.of("iptables", "ipset", "nftables", "busybox-static");

  /** A shared library, in whichever folder the architecture has them. */
  private static final String LIBRARY = "(usr/)?lib/[^/]*-linux-gnu/.*\\.so.*";

  /** Of the C library, what iptables and its extensions link against. */
  private static final String C_LIBRARY =
      "(lib64/|lib/([^/]*-linux-gnu/)?)ld-linux-[^/]*\\.so\\.\\d"
          + "|lib/[^/]*-linux-gnu/lib[cm]\\.so\\.6";

  /** Package by package, the files that are taken. */
  private static final Map<String, String> FILES =
      Map.ofEntries(
          Map.entry("ipset", "(usr/)?sbin/ipset"),
          Map.entry("iptables", "usr/sbin/.*|usr/lib/[^/]*-linux-gnu/xtables/.*\\.so"),
          Map.entry("libbsd0", LIBRARY),
          Map.entry("libc6", C_LIBRARY),
          Map.entry("libedit2", LIBRARY),
          Map.entry("libgmp10", LIBRARY),
          Map.entry("libip4tc2", LIBRARY),
          Map.entry("libip6tc2", LIBRARY),
          Map.entry("libipset13", LIBRARY),
          Map.entry("libjansson4", LIBRARY),
          Map.entry("libmd0", LIBRARY),
          Map.entry("libmnl0", LIBRARY),
          Map.entry("libnetfilter-conntrack3", LIBRARY),
          Map.entry("libnfnetlink0", LIBRARY),
          Map.entry("libnftables1", LIBRARY),
          Map.entry("libnftnl11", LIBRARY),
          Map.entry("libtinfo6", LIBRARY),
          Map.entry("libxtables12", LIBRARY),
          Map.entry("nftables", "usr/sbin/nft"));

  /**
   * The names under which programs look for iptables. Debian makes these links when it installs
   * (update-alternatives), and prefers nftables as its hosts do: kubelet and kube-proxy of one host
   * must use the same tables.
   */
  public static final List<String> IPTABLES_NAMES =
      List.of(
          "iptables",
          "iptables-save",
          "iptables-restore",
          "ip6tables",
          "ip6tables-save",
          "ip6tables-restore");

  private static final int EXECUTABLE = 0755;

  /** iptables for nftables and for the old tables, with its extensions and libraries. */
  public Layer iptables() throws IOException, InterruptedException {
    // iptables locks a file in /run, which pods mount from the host.
    Layer layer = new Layer().directory("run", 0755);
    for (String name : new TreeSet<>(FILES.keySet())) {
      take(debian.get(name), FILES.getOrDefault(name, LIBRARY), layer);
    }
    for (String name : IPTABLES_NAMES) {
      layer.link("usr/sbin/" + name, "xtables-nft-multi");
    }
    // Without these names, nft lists numbers, and a restarted kube-proxy deletes its Services as
    // unknown.
    Path protocols =
        Files.writeString(
            work.resolve("protocols"), "icmp 1\ntcp 6\nudp 17\nipv6-icmp 58\nsctp 132\n");
    return layer.file("etc/protocols", protocols, 0644);
  }

  /**
   * {@code cp} and {@code sh}: flannel's pod waits for the node's range, then copies its
   * configuration. Other applets, as sleep, this sh runs without a link.
   */
  public Layer busybox() throws IOException, InterruptedException {
    Layer layer = new Layer();
    take(debian.get("busybox-static"), "bin/busybox", layer);
    return layer.link("bin/cp", "busybox").link("bin/sh", "busybox");
  }

  /** busybox with a link in {@code /bin} for each of {@code commands}. */
  public Layer busybox(List<String> commands) throws IOException, InterruptedException {
    Layer layer = busybox();
    commands.forEach(command -> layer.link("bin/" + command, "busybox"));
    return layer;
  }

  /** Mozilla's CAs, as Debian's package would install them. Its dependencies are not needed. */
  public static Path trustedCas(DebianPackages debian, String suite, Path work)
      throws IOException, InterruptedException {
    DebianPackages.Deb deb =
        debian
            .download(suite, List.of("ca-certificates"), Files.createDirectory(work.resolve("cas")))
            .get("ca-certificates");
    DebFiles files = new DebFiles(work.resolve("ca-files")).add(deb, path -> path.endsWith(".crt"));
    StringBuilder pem = new StringBuilder();
    for (String path : files.paths()) {
      pem.append(Files.readString(files.content(path)).strip()).append('\n');
    }
    return Files.writeString(work.resolve("ca-certificates.crt"), pem);
  }

  private void take(DebianPackages.Deb from, String files, Layer layer)
      throws IOException, InterruptedException {
    Pattern wanted = Pattern.compile(files);
    Path folder = Files.createDirectories(work.resolve(from.name()));
    Path tar = folder.resolve("data.tar");
    Process process =
        new ProcessBuilder("dpkg-deb", "--fsys-tarfile", from.file().toString())
            .redirectOutput(tar.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      if (process.waitFor() != 0) {
        throw new BundleException(
            BundleError.BUILD_TOOL_FAILED,
            from.file().toString(),
            "`dpkg-deb` cannot unpack the file",
            "");
      }
    } finally {
      Command.end(process);
    }
    int taken = 0;
    try (InputStream file = new BufferedInputStream(Files.newInputStream(tar));
        TarArchiveInputStream entries = new TarArchiveInputStream(file)) {
      for (TarArchiveEntry entry = entries.getNextEntry();
          entry != null;
          entry = entries.getNextEntry()) {
        String path = entry.getName().replaceFirst("^\\./", "");
        if (entry.isDirectory() || !wanted.matcher(path).matches()) {
          continue;
        }
        if (entry.isSymbolicLink()) {
          layer.link(path, entry.getLinkName());
        } else if (entry.isLink()) {
          layer.link(path, entry.getLinkName().replaceFirst("^\\.?/?", "/"));
        } else {
          Path content = folder.resolve("file" + taken);
          Files.copy(entries, content);
          layer.file(path, content, EXECUTABLE);
        }
        taken++;
      }
    }
    Files.delete(tar);
    if (taken == 0) {
      throw new BundleException(
          BundleError.UPSTREAM_LAYOUT_CHANGED,
          "Debian package " + from.name() + " " + from.version(),
          "the package does not contain the files that the images need: " + wanted,
          "Report this as a bug. Mainstay's list of files must be updated for this version.");
    }
  }
}
