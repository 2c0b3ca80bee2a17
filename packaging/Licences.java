import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes the components of a package and their licenses, as text and as an SBOM. */
final class Licences {
  private static final String JAVA_LICENCE = "GPL-2.0-only WITH Classpath-exception-2.0";

  private static final String TOOLS = "mainstay-host-tools";

  /** Arguments: the SBOM of the jars; the folder to write to; the JDK that comes along, if any. */
  public static void main(String[] arguments) throws IOException {
    ObjectMapper json = new ObjectMapper();
    Path folder = Path.of(arguments[1]);
    ObjectNode bom = (ObjectNode) json.readTree(Files.readString(Path.of(arguments[0])));
    if (arguments.length > 2) {
      addJava(Path.of(arguments[2]), (ArrayNode) bom.get("components"));
    }
    JsonNode tools = addHostTools((ArrayNode) bom.get("components"));
    Files.writeString(
        folder.resolve("sbom.cdx.json"), json.writerWithDefaultPrettyPrinter().writeValueAsString(bom) + "\n");

    Map<String, String> lines = new TreeMap<>();
    for (JsonNode part : bom.get("components")) {
      if (!part.path("group").asString("").equals("dev.mainstay")) {
        lines.put(
            part.get("name").asString(),
            "%-24s %-16s %s".formatted(part.get("name").asString(), part.get("version").asString(), licences(part)));
      }
    }
    List<String> text = new ArrayList<>();
    text.add("Mainstay is under the Apache License 2.0, see LICENSE. It comes with:");
    text.add("");
    text.addAll(lines.values());
    text.add("");
    text.add("The texts are in META-INF of each part's jar, and for Java in runtime/legal.");
    if (!tools.isEmpty()) {
      text.add("");
      text.add("Hosts get programs and libraries of these packages of Debian, which has their sources:");
      text.add("");
      Set<String> packages = new TreeSet<>();
      tools.forEach(one -> packages.add(one.get("name").asString() + " " + one.get("version").asString()));
      text.addAll(packages);
      text.add("");
      text.add("Their licences are in share/doc of the archives in " + TOOLS + "-*.jar, and on each host in");
      text.add("/usr/local/lib/mainstay/tools/share/doc and /usr/local/lib/mainstay/java/share/doc.");
    }
    Files.write(folder.resolve("LICENCES"), text);
  }

  private static void addJava(Path jdk, ArrayNode components) throws IOException {
    Properties release = new Properties();
    try (var in = Files.newBufferedReader(jdk.resolve("release"))) {
      release.load(in);
    }
    ObjectNode java = components.addObject();
    java.put("type", "platform");
    java.put("name", "openjdk");
    java.put("publisher", release.getProperty("IMPLEMENTOR").replace("\"", ""));
    java.put("version", release.getProperty("JAVA_RUNTIME_VERSION").replace("\"", ""));
    java.putArray("licenses").addObject().put("expression", JAVA_LICENCE);
  }

  /** The packages that the jar with host tools was made of, for all architectures; none without it. */
  private static ArrayNode addHostTools(ArrayNode components) throws IOException {
    ObjectNode tools = new ObjectMapper().createObjectNode();
    ArrayNode packages = tools.put("type", "application").put("group", "dev.mainstay").put("name", TOOLS).putArray("components");
    Set<String> listed = new TreeSet<>();
    for (String name : List.of("host-tools-amd64", "host-tools-arm64", "java-runtime-amd64", "java-runtime-arm64")) {
      String architecture = name.substring(name.lastIndexOf('-') + 1);
      InputStream archive =
          Licences.class.getClassLoader().getResourceAsStream("dev/mainstay/bundle/tools/packed/" + name + ".tar.gz");
      if (archive == null) {
        return packages;
      }
      try (TarArchiveInputStream tar = new TarArchiveInputStream(new GZIPInputStream(archive))) {
        while (!tar.getNextEntry().getName().equals("share/doc/packages")) {}
        for (String line : new String(tar.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
          if (!listed.add(line + " " + architecture)) {
            continue;
          }
          String[] words = line.split(" ");
          packages
              .addObject()
              .put("type", "library")
              .put("name", words[0])
              .put("version", words[1])
              .put("purl", "pkg:deb/debian/%s@%s?arch=%s".formatted(words[0], URLEncoder.encode(words[1], StandardCharsets.UTF_8), architecture));
        }
      }
    }
    components.add(tools);
    return packages;
  }

  private static String licences(JsonNode part) {
    List<String> names = new ArrayList<>();
    for (JsonNode one : part.path("licenses")) {
      JsonNode licence = one.path("license");
      String name = licence.path("id").asString(licence.path("name").asString(""));
      names.add(name.isEmpty() ? one.path("expression").asString("") : name);
    }
    if (names.isEmpty() || names.contains("")) {
      throw new IllegalStateException("no licence is known of " + part.get("name"));
    }
    return String.join(", ", names);
  }
}
