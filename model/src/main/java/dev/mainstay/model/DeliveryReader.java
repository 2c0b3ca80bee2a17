package dev.mainstay.model;

import static dev.mainstay.model.YamlFile.optional;

import dev.mainstay.model.DeliverySpec.Mode;
import dev.mainstay.model.YamlFile.Value;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads {@code delivery}, {@code artifactMirror} and {@code upstream}. */
final class DeliveryReader {
  // names of files are appended to it, so it has neither query nor fragment
  private static final Pattern URL =
      Pattern.compile(
          "https?://((?!:)([\\w.~!$&'()*+,;=:-]|%\\p{XDigit}{2})++@)?"
              + "([\\w.-]+|\\[[\\p{XDigit}:.]+])(:(?<port>\\d{1,5}))?"
              + "(/[!-~&&[^\"\\\\?#@]]*)?");

  private final YamlFile yaml;
  private final UpstreamReader upstream;

  DeliveryReader(YamlFile yaml, Function<String, Path> paths) {
    this.yaml = yaml;
    this.upstream = new UpstreamReader(yaml, new SecretReader(yaml, paths));
  }

  /** That of the file whose top level has {@code entries}. */
  DeliverySpec read(Map<String, Value> entries) {
    Optional<Value> delivery = optional(entries, "delivery");
    Optional<Value> mirror = optional(entries, "artifactMirror");
    Mode mode = delivery.flatMap(this::mode).orElse(Mode.AUTO);
    if (mode == Mode.PULL && mirror.isEmpty()) {
      yaml.error(
          delivery.orElseThrow(),
          "pull needs a mirror",
          "put the files of mainstay bundle export on a web server, and add artifactMirror: URL");
    }
    return new DeliverySpec(
        mode,
        mirror.flatMap(this::url),
        optional(entries, "upstream").map(upstream::read).orElse(UpstreamSpec.DEFAULT));
  }

  private Optional<Mode> mode(Value value) {
    Optional<String> text = yaml.text(value);
    Optional<Mode> mode =
        text.flatMap(
            word -> Stream.of(Mode.values()).filter(one -> one.word().equals(word)).findAny());
    if (text.isPresent() && mode.isEmpty()) {
      yaml.error(value, "must be auto, push, relay or pull, not \"" + text.get() + "\"", "");
    }
    return mode;
  }

  private Optional<String> url(Value value) {
    Optional<String> text = yaml.text(value);
    if (text.isPresent() && !isUrl(text.get())) {
      // not quoted: it may have a password
      yaml.error(
          value,
          "is not the URL of a folder on a web server",
          "write https://mirror.example.com/mainstay, without ? or #; percent-encode a password");
      return Optional.empty();
    }
    return text.map(url -> url.replaceFirst("/+$", ""));
  }

  private static boolean isUrl(String text) {
    Matcher url = URL.matcher(text);
    return url.matches()
        && (url.group("port") == null || Integer.parseInt(url.group("port")) <= 65535);
  }
}
