package dev.mainstay.features.servers.providers;

import dev.mainstay.model.Failure;
import dev.mainstay.model.provider.ProviderAccess;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Validates and reads the value of one provider's key. */
public record ProviderSettings(ProviderAccess access) {
  /** Refuses all keys but these. */
  public void allowOnly(List<String> plain, List<String> secret) {
    if (access.program().isPresent()
        || !plain.containsAll(access.settings().keySet())
        || !secret.containsAll(access.secrets().keySet())) {
      throw invalid(
          "",
          "must be a mapping with only these keys: %s; and as {env: NAME} or {file: PATH}: %s"
              .formatted(String.join(", ", plain), String.join(", ", secret)));
    }
  }

  /** The value as {@code parse} reads it. An empty {@code fallback} makes the key required. */
  public <T> T get(
      String key, String fallback, String expected, Function<String, Optional<T>> parse) {
    return Optional.of(access.settings().getOrDefault(key, fallback))
        .filter(text -> !text.isEmpty())
        .flatMap(parse)
        .orElseThrow(() -> invalid("." + key, "must be " + expected));
  }

  public String word(String key, String fallback) {
    return get(
        key,
        fallback,
        "a name",
        text -> Optional.of(text).filter(_ -> text.matches("\\w[\\w.-]*")));
  }

  public Optional<String> optionalWord(String key) {
    return optional(key, "a name", text -> text.matches("\\w[\\w.-]*"));
  }

  /** A setting without a default. */
  public Optional<String> optional(String key, String expected, Predicate<String> isValid) {
    return access.settings().containsKey(key)
        ? Optional.of(get(key, "", expected, text -> Optional.of(text).filter(isValid)))
        : Optional.empty();
  }

  /** A token is sent without TLS only to this machine. */
  public String url(String fallback) {
    return get(
        "url",
        fallback,
        "an HTTPS URL",
        text ->
            Optional.of(text.replaceFirst("/+$", ""))
                .filter(url ->
                    url.matches(
                        "(https://([a-zA-Z0-9.-]+|\\[[\\da-f:]+])|http://127\\.0\\.0\\.1)(:\\d{1,5})?(/[\\w/.-]*)?")));
  }

  /** A required secret, which is read only when it is used. */
  public Supplier<String> token() {
    if (!access.secrets().containsKey("token")) {
      throw invalid(".token", "is missing");
    }
    return () ->
        secret("token")
            .filter(token -> token.matches("[!-~]+"))
            .orElseThrow(() -> invalid(".token", "must be one word"));
  }

  public Optional<String> secret(String key) {
    return Optional.ofNullable(access.secrets().get(key))
        .map(source ->
            source.reveal("provider." + access.kind() + "." + key, System.getenv()).strip());
  }

  /** {@code key} is empty or starts with a dot. */
  public Failure invalid(String key, String what) {
    return new Failure.InvalidFile(
        ProviderError.PROVIDER_SETTING_INVALID,
        "provider." + access.kind() + key + ": " + what,
        "Correct the setting. See docs/reference/providers.md.");
  }
}
