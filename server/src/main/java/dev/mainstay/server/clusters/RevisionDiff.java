package dev.mainstay.server.clusters;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.bundle.Digests;
import dev.mainstay.cluster.diff.LineDiff;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The differences between the files of two revisions. */
public record RevisionDiff(long from, long to, List<ChangedFile> files) {
  /**
   * The start of a gzip file, such as a packaged chart. A shell does not run a file whose first
   * line has a null byte.
   */
  private static final Pattern GZIP = Pattern.compile("\\x1f\\x8b\\x08[^\\n]*\\x00");

  /**
   * {@code change} is created, modified or deleted. {@code diff} has the lines of a unified diff.
   */
  public record ChangedFile(String path, String change, List<String> diff) {}

  static List<ChangedFile> between(FileSet before, FileSet after) {
    Map<String, byte[]> old = before.contents();
    Map<String, byte[]> now = after.contents();
    return Stream.concat(old.keySet().stream(), now.keySet().stream())
        .distinct()
        .sorted()
        .filter(name -> !Arrays.equals(old.get(name), now.get(name)))
        .map(name ->
            new ChangedFile(
                name,
                !old.containsKey(name) ? "created" : now.containsKey(name) ? "modified" : "deleted",
                LineDiff.hunks(
                        text(old.getOrDefault(name, new byte[0])),
                        text(now.getOrDefault(name, new byte[0])))
                    .stream()
                    .map(LineDiff::printable)
                    .toList()))
        .toList();
  }

  /**
   * A script runs even if it is not valid UTF-8, so it is shown with its other bytes spelled out.
   */
  private static String text(byte[] bytes) {
    if (GZIP.matcher(new String(bytes, 0, Math.min(bytes.length, 64), ISO_8859_1)).lookingAt()) {
      return "A compressed file of %s bytes with the SHA-256 digest %s\n"
          .formatted(bytes.length, Digests.of(bytes));
    }
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    CharBuffer part = CharBuffer.allocate(8192);
    StringBuilder text = new StringBuilder(bytes.length);
    HexFormat hex = HexFormat.of().withUpperCase();
    while (rest.hasRemaining()) {
      boolean isInvalid = decoder.decode(rest, part.clear(), true).isError();
      text.append(part.flip().toString());
      if (isInvalid) {
        text.append("<0x").append(hex.toHexDigits(rest.get())).append('>');
      }
    }
    return text.toString();
  }
}
