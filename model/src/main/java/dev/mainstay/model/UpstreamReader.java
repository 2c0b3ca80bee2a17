package dev.mainstay.model;

import static dev.mainstay.model.YamlFile.optional;

import dev.mainstay.model.UpstreamSpec.Login;
import dev.mainstay.model.UpstreamSpec.Mirror;
import dev.mainstay.model.YamlFile.Value;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.MappingNode;

/** Reads {@code upstream}. */
final class UpstreamReader {
  private static final Pattern VERSION =
      Pattern.compile("v?((\\d{1,3})\\.\\d{1,3}\\.\\d{1,3}(-(rc|beta)\\.\\d{1,3})?)");

  /** The configuration that Mainstay writes for containerd needs major version 2. */
  private static final Map<String, String> MAJORS = Map.of("containerd", "2", "runc", "1");

  private final YamlFile yaml;
  private final SecretReader secrets;

  UpstreamReader(YamlFile yaml, SecretReader secrets) {
    this.yaml = yaml;
    this.secrets = secrets;
  }

  UpstreamSpec read(Value upstream) {
    Map<String, Value> entries = yaml.entries(upstream, List.of("versions", "mirrors"));
    Map<String, String> versions = new HashMap<>();
    known(entries, "versions", UpstreamSpec.COMPONENTS)
        .forEach((name, value) -> version(name, value).ifPresent(its -> versions.put(name, its)));
    Map<String, Mirror> mirrors = new HashMap<>();
    known(entries, "mirrors", UpstreamSpec.HOSTS)
        .forEach((host, value) -> mirror(host, value).ifPresent(its -> mirrors.put(host, its)));
    return new UpstreamSpec(versions, mirrors);
  }

  private Map<String, Value> known(Map<String, Value> entries, String key, List<String> keys) {
    Map<String, Value> found =
        optional(entries, key).map(value -> yaml.entries(value, keys)).orElse(Map.of());
    Map<String, Value> known = new LinkedHashMap<>(found);
    known.keySet().retainAll(keys);
    return known;
  }

  private Optional<String> version(String component, Value value) {
    return yaml.text(value)
        .flatMap(text -> {
          Matcher version = VERSION.matcher(text);
          String major = MAJORS.get(component);
          if (!version.matches()) {
            yaml.error(
                value,
                "\"%s\" is not a %s version".formatted(text, component),
                "write all three numbers: " + major + ".MINOR.PATCH");
            return Optional.empty();
          }
          if (!version.group(2).equals(major)) {
            yaml.error(
                value,
                "%s %s is not supported".formatted(component, text),
                "choose a " + major + ".x release");
            return Optional.empty();
          }
          return Optional.of(version.group(1));
        });
  }

  private Optional<Mirror> mirror(String host, Value value) {
    if (!(value.node() instanceof MappingNode)) {
      return url(value).map(url -> checked(host, value, new Mirror(url, Optional.empty())));
    }
    Map<String, Value> entries = yaml.entries(value, List.of("url", "username", "password"));
    if (!entries.containsKey("url")) {
      yaml.error(value, "url is missing", "add url: https://mirror.example.com/PATH");
    }
    if (entries.containsKey("username") != entries.containsKey("password")) {
      yaml.error(
          value,
          "needs both username and password, or neither",
          "for example username: ci, password: {env: MIRROR_PASSWORD}");
    }
    Optional<String> username = optional(entries, "username").flatMap(yaml::text);
    Optional<Login> login =
        optional(entries, "password")
            .flatMap(secrets::read)
            .flatMap(password -> username.map(name -> new Login(name, password)));
    return optional(entries, "url")
        .flatMap(this::url)
        .map(url -> checked(host, value, new Mirror(url, login)));
  }

  /** Debian signs its archive. For all other files only TLS protects the first download. */
  private Mirror checked(String host, Value value, Mirror mirror) {
    boolean isSigned = host.endsWith(".debian.org");
    if (mirror.url().getScheme().equals("http") && (!isSigned || mirror.login().isPresent())) {
      yaml.warning(
          value,
          mirror.login().isPresent()
              ? "the password is sent without TLS"
              : "files and their checksums are downloaded without TLS",
          "use https://; set SSL_CERT_FILE if a private CA issued the mirror's certificate");
    }
    return mirror;
  }

  /** A problem does not quote the text, because it may contain a password. */
  private Optional<URI> url(Value value) {
    Optional<String> text = yaml.text(value);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    Optional<URI> url = parse(text.get().replaceFirst("/+$", ""));
    if (text.get().matches("\\w+://[^/]*@.*")) {
      yaml.error(
          value,
          "the URL must not contain credentials",
          "write {url: URL, username: NAME, password: {env: VARIABLE}}");
      return Optional.empty();
    }
    if (url.isEmpty()) {
      yaml.error(
          value,
          "is not the URL of a mirror",
          "write https://mirror.example.com/PATH, without ? or #");
    }
    return url;
  }

  private static Optional<URI> parse(String text) {
    try {
      return Optional.of(new URI(text))
          .filter(url -> text.matches("https?://[^?#]+"))
          .filter(url -> url.getHost() != null && url.getPort() <= 65535);
    } catch (URISyntaxException malformed) {
      return Optional.empty();
    }
  }
}
