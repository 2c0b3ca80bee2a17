package dev.mainstay.bundle;

import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The host tools that this Mainstay puts into a new bundle. An installed Mainstay package contains
 * the tools. A source checkout downloads Debian's current packages instead, and pins only their
 * minimum versions.
 *
 * @param classes may contain the packed tools
 */
public record HostToolPins(ClassLoader classes) {
  /** The name of their artifact. */
  public static final String ARTIFACT = "host-tools";

  static HostToolPins ofThisProgram() {
    return new HostToolPins(HostToolPins.class.getClassLoader());
  }

  /** The oldest acceptable version of each Debian package, sorted by name. */
  public static Map<String, String> minimum() {
    Map<String, String> versions = new TreeMap<>();
    Pins.table("host-tools", 2).forEach(row -> versions.put(row.get(0), row.get(1)));
    return versions;
  }

  /** The fingerprints that a build had with earlier minimum versions. */
  static List<String> earlierFingerprints() {
    return Pins.table("host-tools-earlier", 1).stream().map(List::getFirst).toList();
  }

  /** The class path resource with the packed archive; descriptions of it add a suffix. */
  public static String packedResource(String artifact, Architecture architecture) {
    return "dev/mainstay/bundle/tools/packed/" + artifact + "-" + architecture.word() + ".tar.gz";
  }

  /** Changes whenever a new bundle from {@code source} must get other tools. */
  public String fingerprint(Source source, Architecture architecture) {
    return packed(source, architecture, ".sha256").orElseGet(() -> minimum().toString());
  }

  /** The versions that a new bundle from {@code source} has at least, by package. */
  Map<String, String> versions(Source source, Architecture architecture) {
    return packed(source, architecture, ".about")
        .map(HostToolPins::versionsIn)
        .orElseGet(HostToolPins::minimum);
  }

  /** Parses an artifact's origin: {@code Debian trixie: haproxy 3.0.11-1, socat 1.8.0.3-1}. */
  static Map<String, String> versionsIn(String origin) {
    Map<String, String> versions = new TreeMap<>();
    for (String item : origin.substring(origin.indexOf(": ") + 1).split(",", -1)) {
      String[] words = item.strip().split(" ", -1);
      if (words.length == 2) {
        versions.put(words[0], words[1]);
      }
    }
    return versions;
  }

  private Optional<String> packed(Source source, Architecture architecture, String suffix) {
    if (source != Source.FETCH) {
      return Optional.empty();
    }
    try (InputStream in =
        classes.getResourceAsStream(packedResource(ARTIFACT, architecture) + suffix)) {
      return in == null
          ? Optional.empty()
          : Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
