package dev.mainstay.ssh.mina;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Mutable: passes on the output of a script, and drops what the login shell prints before it. Bash
 * reads {@code ~/.bashrc} even when sshd starts it for a command (bash(1), INVOCATION), and that
 * file may print a greeting.
 */
final class OwnOutput extends FilterOutputStream {
  /** Its first byte occurs in it once, so that a mismatch never hides the beginning of another. */
  private static final String MARK = "@mainstay-output\n";

  /** What a script does first, so that its output is known from then on. */
  static final String BEGIN = "echo " + MARK.strip() + "; ";

  private static final int KEPT = 2000;

  private final StringBuilder before = new StringBuilder();
  private int matched;

  OwnOutput(OutputStream out) {
    super(out);
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    int at = from;
    while (matched < MARK.length() && at < from + length) {
      byte next = bytes[at++];
      if (before.length() < KEPT) {
        before.append((char) (next & 0xff));
      }
      matched = next == MARK.charAt(matched) ? matched + 1 : next == MARK.charAt(0) ? 1 : 0;
    }
    out.write(bytes, at, from + length - at);
  }

  /** Whether the script has begun to run. */
  boolean hasBegun() {
    return matched == MARK.length();
  }

  /** The beginning of what was said before the script, or in its place. */
  String before() {
    return new String(
        before.toString().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }
}
