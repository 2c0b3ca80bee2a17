package dev.mainstay.model;

import java.nio.file.Path;

/**
 * Resolves a path in which {@code ~} stands for the home directory. A shell expands {@code ~} only
 * at the start of an unquoted word, so not in {@code --out=~/admin.conf}.
 */
public final class UserPath {
  private UserPath() {}

  /** The path; as it is written where it is not below {@code home}. */
  public static Path of(String text, Path home) {
    return text.equals("~") || text.startsWith("~/")
        ? home.resolve(text.substring(Math.min(2, text.length())))
        : Path.of(text);
  }
}
