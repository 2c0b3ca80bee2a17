package dev.mainstay.cluster.remote;

/** Shortens a host's log line for a message. */
public final class Excerpt {
  private Excerpt() {}

  /** Cuts between words, because a support bundle would not recognize a part of a secret. */
  public static String of(String line, int longest) {
    return line.length() > longest
        ? line.substring(0, line.lastIndexOf(' ', longest) + 1) + "..."
        : line;
  }
}
