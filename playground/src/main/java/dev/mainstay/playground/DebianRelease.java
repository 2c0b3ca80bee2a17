package dev.mainstay.playground;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The Debian release of a host's root file system. The constants are ordered from oldest to newest.
 */
public enum DebianRelease {
  BULLSEYE("11"),
  BOOKWORM("12"),
  TRIXIE("13"),
  TESTING("testing"),
  UNSTABLE("unstable");

  private final String word;

  DebianRelease(String word) {
    this.word = word;
  }

  /** The one that people call {@code word}: {@code 12}, {@code testing}. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static DebianRelease of(String word) {
    return Stream.of(values())
        .filter(release -> release.word.equals(word))
        .findAny()
        .orElseThrow(() ->
            new PlaygroundException(
                PlaygroundError.PLAYGROUND_OPTION_INVALID,
                "\"" + word + "\" is not a supported Debian release",
                "Choose 11, 12, 13, testing or unstable."));
  }

  /** Its name in the archive. */
  String suite() {
    return name().toLowerCase(Locale.ROOT);
  }

  boolean isAfter(DebianRelease other) {
    return compareTo(other) > 0;
  }

  @JsonValue
  @Override
  public String toString() {
    return word;
  }
}
