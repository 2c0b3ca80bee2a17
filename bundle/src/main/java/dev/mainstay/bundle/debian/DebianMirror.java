package dev.mainstay.bundle.debian;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Debian mirror that this machine's apt uses, or Debian's official archive if there is none.
 *
 * @param archive the URI of the archive
 * @param security the URI of the security archive; empty if apt uses a mirror without one
 * @param checks sources.list(5) options for verification, in addition to Debian's keys; a mirror
 *     may be signed with its owner's key, or be a snapshot whose release files have expired
 */
public record DebianMirror(String archive, Optional<String> security, Map<String, String> checks) {
  static final DebianMirror OFFICIAL =
      new DebianMirror(
          "http://deb.debian.org/debian", Optional.of("http://deb.debian.org/debian-security"));

  private static final Set<String> SUITES =
      Set.of(
          "stretch",
          "buster",
          "bullseye",
          "bookworm",
          "trixie",
          "forky",
          "sid",
          "oldstable",
          "stable",
          "testing",
          "unstable");

  /** {@code bookworm-security}; until Debian 10 {@code buster/updates}. */
  private static final Pattern SECURITY = Pattern.compile("(.+)(?:[-/]security|/updates)");

  /**
   * Other archives have suites of the same names; the path tells Debian's own. Cloud images have a
   * list of mirrors, {@code mirror+file:///etc/apt/mirrors/debian.list}.
   */
  private static final Pattern PATH = Pattern.compile(".*/debian(-security)?(\\.list)?/?");

  /** Where Debian's installer writes its archive, or a mirror of it with any other path. */
  private static final Set<String> OWN = Set.of("sources.list", "debian.sources");

  private static final Pattern MIRROR_LIST = Pattern.compile("mirror\\+file:(?://)?(/.+)");
  private static final Pattern OPTIONS = Pattern.compile("\\[[^\\]]*\\]");
  private static final Pattern SPACE = Pattern.compile("\\s+");

  /** Trusted in any case. */
  private static final String DEBIAN_KEYS = "/debian-archive-";

  private static final String SIGNED_BY = "signed-by";
  private static final Set<String> CHECKS = Set.of(SIGNED_BY, "check-valid-until", "check-date");

  public DebianMirror {
    checks = new TreeMap<>(checks);
  }

  DebianMirror(String archive, Optional<String> security) {
    this(archive, security, Map.of());
  }

  /** By the sources in {@code directory}, which is {@code /etc/apt}. */
  public static DebianMirror ofMachine(Path directory) throws IOException {
    List<Path> files = new ArrayList<>(List.of(directory.resolve("sources.list")));
    if (Files.isDirectory(directory.resolve("sources.list.d"))) {
      try (Stream<Path> entries = Files.list(directory.resolve("sources.list.d"))) {
        entries.sorted().forEach(files::add);
      }
    }
    List<Entry> archives = new ArrayList<>();
    List<Entry> security = new ArrayList<>();
    for (Path file : files) {
      String name = file.getFileName().toString();
      if (!Files.isReadable(file) || !(name.endsWith(".list") || name.endsWith(".sources"))) {
        continue;
      }
      // comments may be in any encoding
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      for (Entry entry : name.endsWith(".list") ? lines(text) : stanzas(text)) {
        if (entry.suites().stream().anyMatch(SUITES::contains)
            && (OWN.contains(name) || PATH.matcher(entry.uri()).matches())) {
          archives.add(entry);
        }
        if (entry.suites().stream().anyMatch(DebianMirror::isSecurity)) {
          security.add(entry);
        }
      }
    }
    Optional<Entry> archive = best(archives);
    Optional<Entry> itsSecurity = best(security);
    Map<String, String> checks = new HashMap<>();
    Stream.of(archive, itsSecurity)
        .flatMap(Optional::stream)
        .forEach(entry -> checks.putAll(entry.checks()));
    String keys =
        Stream.of(archive, itsSecurity)
            .flatMap(Optional::stream)
            .flatMap(entry -> entry.keys(directory).stream())
            .filter(key -> key.startsWith("/") && !key.contains(DEBIAN_KEYS))
            .distinct()
            .collect(Collectors.joining(","));
    checks.put(SIGNED_BY, keys);
    checks.values().removeIf(String::isEmpty);
    return archive
        .map(found -> new DebianMirror(found.uri(), itsSecurity.map(Entry::uri), checks))
        .orElse(
            new DebianMirror(
                OFFICIAL.archive(), itsSecurity.map(Entry::uri).or(OFFICIAL::security), checks));
  }

  private static Optional<Entry> best(List<Entry> entries) {
    return entries.stream()
        .filter(entry -> PATH.matcher(entry.uri()).matches())
        .findFirst()
        .or(() -> entries.stream().findFirst());
  }

  private static boolean isSecurity(String suite) {
    Matcher security = SECURITY.matcher(suite);
    return security.matches() && SUITES.contains(security.group(1));
  }

  /**
   * One archive that apt reads.
   *
   * @param checks its options that are among {@link #CHECKS}
   */
  private record Entry(String uri, List<String> suites, Map<String, String> checks) {
    /** The files with the keys that apt takes for it. */
    List<String> keys(Path directory) {
      String named = checks.getOrDefault(SIGNED_BY, "");
      if (!named.isEmpty()) {
        return List.of(named.split(","));
      }
      try (Stream<Path> trusted = Files.list(directory.resolve("trusted.gpg.d"))) {
        return trusted
            .map(Path::toString)
            .filter(key -> key.matches(".*[.](gpg|asc)"))
            .sorted()
            .toList();
      } catch (IOException none) {
        return List.of();
      }
    }
  }

  /** The one-line form of sources.list(5): {@code deb [options] URI SUITE COMPONENT...}. */
  private static List<Entry> lines(String text) {
    List<Entry> entries = new ArrayList<>();
    for (String line : text.lines().toList()) {
      List<String> words = words(OPTIONS.matcher(uncommented(line)).replaceAll(" "));
      if (words.size() >= 4 && words.get(0).equals("deb") && words.contains("main")) {
        entries.add(new Entry(words.get(1), List.of(words.get(2)), options(line)));
      }
    }
    return entries;
  }

  private static Map<String, String> options(String line) {
    Map<String, String> options = new HashMap<>();
    Matcher brackets = OPTIONS.matcher(line);
    if (brackets.find()) {
      for (String word : words(brackets.group().replaceAll("[\\[\\]]", " "))) {
        int equals = word.indexOf('=');
        String name = word.substring(0, Math.max(0, equals)).toLowerCase(Locale.ROOT);
        if (CHECKS.contains(name)) {
          options.put(name, word.substring(equals + 1));
        }
      }
    }
    return options;
  }

  /**
   * The deb822 form of sources.list(5), where a value may go on in lines that begin with a space.
   */
  private static List<Entry> stanzas(String text) throws IOException {
    List<Entry> entries = new ArrayList<>();
    Map<String, String> fields = new HashMap<>();
    String field = "";
    for (String line : (text + "\n\n").lines().toList()) {
      int colon = line.indexOf(':');
      if (line.isBlank()) {
        entries.addAll(entries(fields));
        fields.clear();
      } else if (Character.isWhitespace(line.charAt(0))) {
        fields.merge(field, line, (first, next) -> first + "\n" + next);
      } else if (!line.startsWith("#") && colon > 0) {
        field = line.substring(0, colon).toLowerCase(Locale.ROOT);
        fields.put(field, line.substring(colon + 1));
      }
    }
    return entries;
  }

  /** One for each URI of a stanza. */
  private static List<Entry> entries(Map<String, String> fields) throws IOException {
    if (!words(fields.getOrDefault("types", "")).contains("deb")
        || !words(fields.getOrDefault("components", "")).contains("main")
        || words(fields.getOrDefault("enabled", "")).contains("no")) {
      return List.of();
    }
    List<String> suites = words(fields.getOrDefault("suites", ""));
    Map<String, String> checks = new HashMap<>();
    for (Map.Entry<String, String> field : fields.entrySet()) {
      if (CHECKS.contains(field.getKey())) {
        String value = field.getValue();
        checks.put(
            field.getKey(),
            value.contains("-----BEGIN ") ? keyFile(value) : String.join(",", words(value)));
      }
    }
    return words(fields.getOrDefault("uris", "")).stream()
        .map(uri -> new Entry(uri, suites, checks))
        .toList();
  }

  /** A file with {@code key}, which stands in the stanza itself: only that form of it may. */
  private static String keyFile(String key) throws IOException {
    Path file = Files.createTempFile("mainstay-apt-", ".asc");
    file.toFile().deleteOnExit();
    List<String> lines = key.strip().lines().map(String::strip).toList();
    // a dot stands for an empty line
    Files.write(file, lines.stream().map(line -> line.equals(".") ? "" : line).toList());
    // apt checks signatures as a user of its own
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    return file.toString();
  }

  private static List<String> words(String text) {
    return SPACE.splitAsStream(text).filter(word -> !word.isEmpty()).toList();
  }

  private static String uncommented(String line) {
    int comment = line.indexOf('#');
    return comment < 0 ? line : line.substring(0, comment);
  }

  /** The same, signed by one of {@code keys} or by its own. */
  DebianMirror signedBy(List<Path> keys) {
    Map<String, String> more = new HashMap<>(checks);
    more.merge(
        SIGNED_BY,
        keys.stream().map(Path::toString).collect(Collectors.joining(",")),
        (own, others) -> others + "," + own);
    return new DebianMirror(archive, security, more);
  }

  /** The same with a security archive in any case: Debian's own where apt uses none. */
  DebianMirror withSecurity() {
    return new DebianMirror(archive, security.or(OFFICIAL::security), checks);
  }

  /**
   * The same for another root file system, which has none of this machine's files: instead of a
   * list of mirrors its first one, and Debian's own instead of an archive on this machine's disk.
   */
  public DebianMirror withoutFiles() throws IOException {
    Optional<String> remote = remote(archive);
    if (remote.isEmpty()) {
      return OFFICIAL;
    }
    return new DebianMirror(
        remote.get(),
        security.isEmpty() ? security : remote(security.get()).or(OFFICIAL::security),
        checks);
  }

  private static Optional<String> remote(String uri) throws IOException {
    Matcher list = MIRROR_LIST.matcher(uri);
    if (!list.matches()) {
      return Optional.of(uri).filter(DebianMirror::isRemote);
    }
    Path file = Path.of(list.group(1));
    if (!Files.isReadable(file)) {
      return Optional.empty();
    }
    // apt-transport-mirror(1): an address, then what it is for
    return Files.readString(file)
        .lines()
        .flatMap(line -> words(uncommented(line)).stream().limit(1))
        .filter(DebianMirror::isRemote)
        .findFirst();
  }

  private static boolean isRemote(String uri) {
    return uri.startsWith("http://") || uri.startsWith("https://");
  }

  /**
   * The lines of a sources.list(5) for {@code suite}.
   *
   * @param more options of each line, such as {@code arch=amd64}
   */
  public List<String> lines(String suite, String... more) {
    List<String> options = new ArrayList<>(List.of(more));
    checks.forEach((name, value) -> options.add(name + "=" + value));
    String type = options.isEmpty() ? "deb " : "deb [" + String.join(" ", options) + "] ";
    List<String> lines = new ArrayList<>();
    lines.add(type + archive + " " + suite + " main");
    lines.add(type + archive + " " + suite + "-updates main");
    security.ifPresent(uri -> lines.add(type + uri + " " + suite + "-security main"));
    return lines;
  }
}
