package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.UpstreamSpec;
import dev.mainstay.model.UpstreamSpec.Login;
import dev.mainstay.model.UpstreamSpec.Mirror;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code upstream}. */
record UpstreamReader(YamlFile yaml, Fields fields) {
  private static final Pattern VERSION =
      Pattern.compile("v?((\\d{1,3})\\.\\d{1,3}\\.\\d{1,3}(-(rc|beta)\\.\\d{1,3})?)");

  /** The configuration that Mainstay writes for containerd needs major version 2. */
  private static final Map<String, String> MAJORS = Map.of("containerd", "2", "runc", "1");

  UpstreamSpec read(Section entries) {
    Map<String, String> versions = new HashMap<>();
    entries
        .section("versions")
        .all()
        .forEach((name, value) -> version(name, value).ifPresent(its -> versions.put(name, its)));
    Map<String, Mirror> mirrors = new HashMap<>();
    entries
        .section("mirrors")
        .all()
        .forEach((host, value) -> mirror(host, value).ifPresent(its -> mirrors.put(host, its)));
    return new UpstreamSpec(versions, mirrors);
  }

  private Optional<String> version(String component, Value value) {
    return yaml.text(value)
        .flatMap(text -> {
          Matcher version = VERSION.matcher(text);
          String major = MAJORS.get(component);
          if (!version.matches()) {
            yaml.error(
                ClusterFileError.INVALID_VERSION,
                value,
                "\"%s\" is not a %s version".formatted(text, component),
                "Specify all three numbers: " + major + ".MINOR.PATCH.");
            return Optional.empty();
          }
          if (!version.group(2).equals(major)) {
            yaml.error(
                ClusterFileError.UNSUPPORTED_VERSION,
                value,
                "%s %s is not supported".formatted(component, text),
                "Choose a " + major + ".x release.");
            return Optional.empty();
          }
          return Optional.of(version.group(1));
        });
  }

  private Optional<Mirror> mirror(String host, Value value) {
    Section entries = Section.shorthand(yaml, "url", value, DeliveryKeys.MIRROR);
    Optional<Value> address = entries.required(value, "url", "https://mirror.example.com/PATH");
    Optional<Login> login = fields.login(value, entries, "MIRROR_PASSWORD");
    return address.flatMap(this::url).map(url -> checked(host, value, new Mirror(url, login)));
  }

  /** Debian signs its archive. For all other files only TLS protects the first download. */
  private Mirror checked(String host, Value value, Mirror mirror) {
    boolean isSigned = host.endsWith(".debian.org");
    if (mirror.url().getScheme().equals("http") && (!isSigned || mirror.login().isPresent())) {
      yaml.warning(
          ClusterFileError.MIRROR_WITHOUT_TLS,
          value,
          mirror.login().isPresent()
              ? "the password is sent without TLS"
              : "files and their checksums are downloaded without TLS",
          "Use an https:// URL. If a private CA issued the mirror's certificate, set SSL_CERT_FILE"
              + " to the path of the CA certificate.");
    }
    return mirror;
  }

  /** A problem does not quote the text, because it may contain a password. */
  private Optional<URI> url(Value value) {
    Optional<String> text =
        fields.urlText(value, "Use {url: URL, username: NAME, password: {env: VARIABLE}} instead.");
    Optional<URI> url =
        text.map(it -> it.replaceFirst("/+$", ""))
            .filter(it -> it.matches("https?://[^?#]+"))
            .flatMap(Fields::parseUrl);
    if (text.isPresent() && url.isEmpty()) {
      yaml.error(
          ClusterFileError.INVALID_URL,
          value,
          "is not the URL of a mirror",
          "Use a URL such as https://mirror.example.com/PATH, without ? or #.");
    }
    return url;
  }
}
