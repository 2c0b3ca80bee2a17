package dev.mainstay.model;

import java.util.Optional;
import java.util.stream.Stream;

/** A CPU architecture that Mainstay supports on hosts. */
public enum Architecture {
  AMD64("amd64", "x86_64"),
  ARM64("arm64", "aarch64");

  private final String word;
  private final String machine;

  Architecture(String word, String machine) {
    this.word = word;
    this.machine = machine;
  }

  /** As Go, Debian and image registries call it: {@code amd64}. */
  public String word() {
    return word;
  }

  /** As {@code uname -m} calls it: {@code x86_64}. */
  public String machine() {
    return machine;
  }

  /** The one that either of them is a name of; empty where it is not supported. */
  public static Optional<Architecture> of(String name) {
    return Stream.of(values())
        .filter(each -> name.equals(each.word) || name.equals(each.machine))
        .findFirst();
  }

  /** That of the machine that this runs on; {@link #AMD64} where hosts cannot have its own. */
  public static Architecture here() {
    return of(System.getProperty("os.arch", "")).orElse(AMD64);
  }

  @Override
  public String toString() {
    return word;
  }
}
