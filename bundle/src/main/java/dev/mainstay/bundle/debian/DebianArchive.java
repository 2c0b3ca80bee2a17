package dev.mainstay.bundle.debian;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.VersionOrder;
import dev.mainstay.bundle.download.Checksum;
import dev.mainstay.bundle.download.Downloads;
import dev.mainstay.model.Architecture;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Downloads packages from Debian's archive on any operating system, without apt or a local keyring.
 *
 * <ol>
 *   <li>Download each suite's release file and the package index that it lists.
 *   <li>Download Debian's keyring package. Only the keys whose fingerprints this class lists are
 *       trusted.
 *   <li>Verify the release files. Their checksums authenticate the indexes, and the checksums in
 *       the indexes authenticate the packages.
 *   <li>Download the newest version of each package and of the libraries that it depends on.
 * </ol>
 */
record DebianArchive(
    Downloads downloads,
    Upstream upstream,
    Architecture architecture,
    Parts.Part part,
    boolean withDependencies)
    implements DebianSource {
  /** The signing keys of Debian 13: archive, security archive and stable release. */
  private static final Set<String> FINGERPRINTS =
      Set.of(
          "B8E5F13176D2A7A75220028078DBA3BC47EF2265",
          "89C87ACEA5DD6B8E6A7068808E9F831205B4BA95",
          "41587F7DB8C774BCCF131416762F67A0B2C39DE4");

  private static final String KEYRING_PACKAGE = "debian-archive-keyring";
  private static final String KEYRINGS = "usr/share/keyrings/";
  private static final Set<String> FIELDS =
      Set.of("Package", "Version", "Depends", "Pre-Depends", "Filename", "SHA256");

  private record Entry(
      String name, String version, List<String> dependencies, String url, String sha256) {}

  @Override
  public DebianSource withoutDependencies() {
    return new DebianArchive(downloads, upstream, architecture, part, false);
  }

  @Override
  public DebianPackages.Downloaded download(String suite, List<String> names, Path work)
      throws IOException, InterruptedException {
    Predicate<String> wanted =
        name -> isLibrary(name) || names.contains(name) || name.equals(KEYRING_PACKAGE);
    Map<String, Entry> index = new HashMap<>();
    List<SignedRelease> releases = new ArrayList<>();
    releases.add(read(upstream.debian(), suite, wanted, index));
    Optional<URI> security = upstream.debianSecurity();
    if (security.isPresent()) {
      releases.add(read(security.get(), suite + "-security", wanted, index));
    }
    byte[] keyring =
        Files.readAllBytes(
            new DebFiles(work)
                .add(deb(required(index, KEYRING_PACKAGE)), path -> path.startsWith(KEYRINGS))
                .content(KEYRINGS + "debian-archive-keyring.gpg"));
    releases.forEach(release -> release.verify(keyring, FINGERPRINTS));

    Map<String, DebianPackages.Deb> packages = new TreeMap<>();
    Deque<String> pending = new ArrayDeque<>(names);
    while (!pending.isEmpty()) {
      Entry entry = required(index, pending.removeFirst());
      if (!packages.containsKey(entry.name())) {
        packages.put(entry.name(), deb(entry));
        if (withDependencies) {
          // A dependency that is not in the index is a virtual package.
          entry.dependencies().stream().filter(index::containsKey).forEach(pending::add);
        }
      }
    }
    return new DebianPackages.Downloaded(suite, packages);
  }

  /** gcc-14-base has the license of the compiler's runtime libraries. */
  private static boolean isLibrary(String name) {
    return name.startsWith("lib") || name.startsWith("zlib") || name.startsWith("gcc-");
  }

  private Entry required(Map<String, Entry> index, String name) {
    Entry entry = index.get(name);
    if (entry == null) {
      throw new BundleException(
          BundleError.DEBIAN_MIRROR_INCOMPLETE,
          upstream.debian().toString(),
          "the archive has no package " + name + " for " + architecture,
          "Use a complete mirror of Debian's main component.");
    }
    return entry;
  }

  private DebianPackages.Deb deb(Entry entry) throws IOException, InterruptedException {
    return new DebianPackages.Deb(
        entry.name(),
        entry.version(),
        downloads.file(
            URI.create(entry.url()),
            Checksum.sha256(entry.sha256()),
            "the Debian package " + entry.name(),
            part));
  }

  /** Adds the suite's packages to {@code index} and returns its release file, not yet verified. */
  private SignedRelease read(
      URI archive, String suite, Predicate<String> wanted, Map<String, Entry> index)
      throws IOException, InterruptedException {
    String base = archive + "/dists/" + suite + "/";
    URI address = URI.create(base + "InRelease");
    SignedRelease release =
        new SignedRelease(address, downloads.bytes(address, Map.of(), "Debian " + suite));
    if (!release.field("Codename").equals(suite)) {
      throw new BundleException(
          BundleError.UNEXPECTED_SERVER_RESPONSE,
          address.toString(),
          "this Release file is for Debian \"%s\", but Mainstay needs Debian %s"
              .formatted(release.field("Codename"), suite),
          "Check the URL of the mirror.");
    }
    for (String suffix : List.of(".xz", ".gz", "")) {
      String path = "main/binary-" + architecture + "/Packages" + suffix;
      Optional<Path> file = packageIndex(base, path, release);
      if (file.isPresent()) {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file.get()))) {
          parse(DebFiles.decompressed(path, in), archive, wanted, index);
        }
        return release;
      }
    }
    throw new BundleException.Unreachable(
        BundleError.DEBIAN_MIRROR_INCOMPLETE,
        base,
        "the archive has no package index for " + architecture,
        "Use a mirror that has Debian " + suite + " for that architecture.");
  }

  private Optional<Path> packageIndex(String base, String path, SignedRelease release)
      throws IOException, InterruptedException {
    Optional<Checksum> checksum = release.checksum(path);
    if (checksum.isEmpty()) {
      return Optional.empty();
    }
    // By hash first: while a mirror is being updated, the plain name may have the next index.
    String byHash = path.replaceFirst("[^/]+$", "by-hash/SHA256/" + checksum.get().hex());
    for (String name : List.of(byHash, path)) {
      try {
        return Optional.of(
            downloads.file(URI.create(base + name), checksum.get(), "the package index", part));
      } catch (BundleException.NotFound tryNext) {
        // Mirrors need not offer every name and compression.
      }
    }
    return Optional.empty();
  }

  private static void parse(
      InputStream in, URI archive, Predicate<String> wanted, Map<String, Entry> index)
      throws IOException {
    BufferedReader reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    Map<String, String> fields = new HashMap<>();
    String line;
    do {
      line = reader.readLine();
      if (line == null || line.isEmpty()) {
        if (wanted.test(fields.getOrDefault("Package", ""))) {
          Entry entry = entry(fields, archive);
          index.merge(
              entry.name(),
              entry,
              (one, other) -> VersionOrder.isOlder(one.version(), other.version()) ? other : one);
        }
        fields.clear();
      } else {
        int colon = line.indexOf(':');
        if (colon > 0 && FIELDS.contains(line.substring(0, colon))) {
          fields.put(line.substring(0, colon), line.substring(colon + 1).strip());
        }
      }
    } while (line != null);
  }

  private static Entry entry(Map<String, String> fields, URI archive) {
    // Of "libc6 (>= 2.38), libfoo:any | libbar" this keeps libc6 and libfoo.
    List<String> libraries =
        Stream.of("Pre-Depends", "Depends")
            .flatMap(field -> Stream.of(fields.getOrDefault(field, "").split(", ", -1)))
            .map(dependency -> dependency.split("[ :]", 2)[0])
            .filter(DebianArchive::isLibrary)
            .toList();
    return new Entry(
        fields.getOrDefault("Package", ""),
        fields.getOrDefault("Version", ""),
        libraries,
        archive + "/" + fields.getOrDefault("Filename", ""),
        fields.getOrDefault("SHA256", ""));
  }
}
