package dev.mainstay.cluster.logs;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Secrets that a chart may have copied anywhere into its objects or its error messages. */
public final class HiddenValues {
  private final List<String> forms;

  /** Hides each of {@code secrets} as it is, line by line, in JSON quoting and in base64. */
  public HiddenValues(Collection<String> secrets) {
    this.forms =
        secrets.stream()
            .flatMap(secret ->
                Stream.concat(
                    secret.lines().map(String::strip),
                    Stream.of(
                        JsonMapper.shared().writeValueAsString(secret).replaceAll("^\"|\"$", ""),
                        Base64.getEncoder()
                            .encodeToString(secret.getBytes(StandardCharsets.UTF_8)))))
            .filter(form -> !form.isEmpty())
            .distinct()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
  }

  public boolean isIn(String text) {
    return forms.stream().anyMatch(text::contains);
  }

  /** {@code text} with {@code ***} in place of each secret. */
  public String redact(String text) {
    String redacted = text;
    for (String form : forms) {
      redacted = redacted.replace(form, "***");
    }
    return redacted;
  }
}
