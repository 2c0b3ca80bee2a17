package dev.mainstay.model.provider;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An SSH public key without its comment, so that equal keys are equal. */
public record SshPublicKey(String type, String base64) implements Comparable<SshPublicKey> {
  private static final Pattern ENTRY =
      Pattern.compile("([a-z][\\w@.-]+)[ \\t]+([A-Za-z0-9+/=]{40,})(\\s.*)?", Pattern.DOTALL);

  /** Reads {@code TYPE BASE64 [COMMENT]}. */
  public static Optional<SshPublicKey> parse(String entry) {
    Matcher parts = ENTRY.matcher(entry);
    return parts.matches()
        ? Optional.of(new SshPublicKey(parts.group(1), parts.group(2)))
        : Optional.empty();
  }

  /** For messages. Keys of one type differ at their end. */
  public String abbreviated() {
    return type + " ..." + base64.substring(base64.length() - 12);
  }

  @Override
  public int compareTo(SshPublicKey other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return type + " " + base64;
  }
}
