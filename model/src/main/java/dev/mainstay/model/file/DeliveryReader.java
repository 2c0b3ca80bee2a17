package dev.mainstay.model.file;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.DeliverySpec.Mode;
import dev.mainstay.model.Message;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code delivery}, {@code artifactMirror} and {@code upstream}. */
record DeliveryReader(YamlFile yaml, Fields fields) {
  // names of files are appended to it, so it has neither query nor fragment
  private static final Pattern URL =
      Pattern.compile(
          "https?://((?!:)([\\w.~!$&'()*+,;=:-]|%\\p{XDigit}{2})++@)?"
              + "([\\w.-]+|\\[[\\p{XDigit}:.]+])(:(?<port>\\d{1,5}))?"
              + "(/[!-~&&[^\"\\\\?#@]]*)?");

  /** That of the file whose top level has {@code entries}. */
  DeliverySpec read(Section entries) {
    Optional<Value> delivery = entries.get("delivery");
    Optional<Value> mirror = entries.get("artifactMirror");
    Mode mode = entries.choice("delivery", Mode.values()).orElse(Mode.AUTO);
    if (mode == Mode.PULL && mirror.isEmpty()) {
      yaml.error(
          ClusterFileError.ARTIFACT_MIRROR_REQUIRED,
          delivery.orElseThrow(),
          "pull requires an artifact mirror",
          Message.of(
              "Run %s, publish the exported directory on a web server, and set artifactMirror to"
                  + " the URL of that directory.",
              mainstay("bundle export")));
    }
    return new DeliverySpec(
        mode,
        mirror.flatMap(this::url),
        new UpstreamReader(yaml, fields).read(entries.section("upstream")));
  }

  private Optional<String> url(Value value) {
    // not quoted: it may have a password
    return yaml.text(
            value,
            DeliveryReader::isUrl,
            ClusterFileError.INVALID_URL,
            _ -> "is not the URL of a directory on a web server",
            "Use a URL such as https://mirror.example.com/mainstay, without ? or #. Percent-encode"
                + " any password in it.")
        .map(url -> url.replaceFirst("/+$", ""));
  }

  private static boolean isUrl(String text) {
    Matcher url = URL.matcher(text);
    return url.matches()
        && (url.group("port") == null || Integer.parseInt(url.group("port")) <= 65535);
  }
}
