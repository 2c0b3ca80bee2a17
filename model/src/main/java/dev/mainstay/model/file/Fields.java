package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.References;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.UpstreamSpec.Login;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Reads the kinds of values that several keys share: paths, URLs and logins.
 *
 * @param isOnDisk whether the files that the cluster file names must exist
 */
record Fields(YamlFile yaml, References references, boolean isOnDisk) {

  /** The path of a regular file. */
  Optional<Path> file(Value value) {
    return file(value, "");
  }

  /** The same. {@code hint} is added to the advice if it is missing. */
  Optional<Path> file(Value value, String hint) {
    Optional<Path> path = path(value, hint);
    if (isOnDisk && path.filter(Files::isDirectory).isPresent()) {
      yaml.error(
          ClusterFileError.REFERENCED_FILE_UNUSABLE,
          value,
          path.get() + " is a directory",
          "Specify a file.");
    }
    return path;
  }

  /** The path of a file or a directory. {@code hint} is added to the advice if it is missing. */
  Optional<Path> path(Value value, String hint) {
    Optional<String> text = yaml.text(value);
    if (text.filter(String::isBlank).isPresent()) {
      yaml.error(ClusterFileError.INVALID_VALUE, value, "must not be empty", "Specify a path.");
      return Optional.empty();
    }
    if (text.filter(it -> it.contains("\n")).isPresent()) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          value,
          "must be a path, not a block of text",
          "Save the text in a file, and specify its path.");
      return Optional.empty();
    }
    Optional<Path> path = text.map(references::file);
    if (isOnDisk && path.isPresent() && !Files.exists(path.get())) {
      yaml.error(
          ClusterFileError.REFERENCED_FILE_UNUSABLE,
          value,
          path.get() + " does not exist",
          "Paths are relative to the cluster file." + hint);
    }
    return path;
  }

  /**
   * A URL whose scheme matches {@code schemes}. A problem does not quote it, as it may be secret.
   */
  Optional<URI> url(Value value, String schemes, String example) {
    Optional<String> text =
        urlText(value, "For a chart, use the keys `username` and `password` instead.");
    Optional<URI> url =
        text.filter(it -> it.matches("(" + schemes + ")://[^#]+")).flatMap(Fields::parseUrl);
    if (text.isPresent() && url.isEmpty()) {
      yaml.error(
          ClusterFileError.INVALID_URL,
          value,
          "is not a valid URL",
          "Use a URL such as " + example + ".");
    }
    return url;
  }

  /** The text of a URL; empty, with a problem and {@code advice}, if it contains credentials. */
  Optional<String> urlText(Value value, String advice) {
    return yaml.text(
        value,
        url -> !url.matches("\\w+://[^/]*@.*"),
        ClusterFileError.CREDENTIALS_IN_URL,
        _ -> "the URL must not contain credentials",
        advice);
  }

  /** The items of a list, or else the value itself. */
  List<Value> oneOrMore(Value value) {
    return value.node() instanceof SequenceNode ? yaml.items(value) : List.of(value);
  }

  /**
   * Empty, with a problem, if {@code value} is neither text nor one of the two references. Problems
   * never quote the secret.
   */
  Optional<SecretSource> secret(Value value) {
    if (!(value.node() instanceof MappingNode)) {
      return yaml.text(value).map(SecretSource.Literal::new);
    }
    Map<String, Value> entries = yaml.entries(value);
    if (entries.size() != 1
        || !Key.names(DeliveryKeys.SECRET_SOURCE).containsAll(entries.keySet())) {
      yaml.error(
          ClusterFileError.INVALID_SECRET_REFERENCE,
          value,
          "must have exactly one key, either \"env\" or \"file\"",
          "Use {env: NAME} or {file: PATH}.");
      return Optional.empty();
    }
    return Optional.ofNullable(entries.get("env"))
        .flatMap(this::variable)
        .or(() ->
            Optional.ofNullable(entries.get("file"))
                .flatMap(yaml::text)
                .map(references::secretFile));
  }

  private Optional<SecretSource> variable(Value value) {
    return yaml.text(
            value,
            name -> name.matches("[A-Za-z_]\\w*"),
            ClusterFileError.INVALID_SECRET_REFERENCE,
            _ -> "is not the name of an environment variable",
            "Write the name without $, for example {env: MIRROR_PASSWORD}.")
        .map(references::secretVariable);
  }

  /** The keys {@code username} and {@code password} of {@code mapping}. */
  Optional<Login> login(Value mapping, Section entries, String exampleVariable) {
    if (entries.has("username") != entries.has("password")) {
      yaml.error(
          ClusterFileError.MISSING_KEY,
          mapping,
          "needs both username and password, or neither",
          "Set both, for example `username: ci, password: {env: " + exampleVariable + "}`.");
    }
    Optional<String> username = entries.text("username");
    return entries
        .get("password")
        .flatMap(this::secret)
        .flatMap(password -> username.map(name -> new Login(name, password)));
  }

  /** A well-formed URL with a host and a possible port. */
  static Optional<URI> parseUrl(String text) {
    try {
      return Optional.of(new URI(text))
          .filter(url -> url.getHost() != null && url.getPort() <= 65535);
    } catch (URISyntaxException malformed) {
      return Optional.empty();
    }
  }
}
