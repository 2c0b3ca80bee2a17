package dev.mainstay.cluster.diff;

import dev.mainstay.cluster.diff.FileDiff.Content;
import dev.mainstay.cluster.remote.HostFile;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A file before or after a plan.
 *
 * @param mode octal digits without leading zeros; empty if there is no file
 * @param text empty unless {@code content} is {@link Content#SHOWN}
 */
record FileVersion(String mode, String sha256, Content content, String text) {
  static final int MAX_BYTES = 512 << 10;
  private static final FileVersion ABSENT = new FileVersion("", "-", Content.SHOWN, "");

  /** The file that a plan writes. */
  static FileVersion of(HostFile file) {
    if (file.isAbsent()) {
      return ABSENT;
    }
    String mode = file.mode().replaceFirst("^0+(?=.)", "");
    return FileSecrets.isPrivate(file)
        ? new FileVersion(mode, file.sha256(), Content.SECRET, "")
        : of(file.path(), mode, file.sha256(), file.bytes());
  }

  /** Reads the words {@code PATH MODE SHA256 CONTENT} that {@code read-files.sh} prints. */
  static FileVersion parse(List<String> words) {
    String mode = words.get(1).equals("absent") ? "" : words.get(1);
    String content = words.get(3);
    return content.startsWith(":")
        ? of(words.getFirst(), mode, words.get(2), Base64.getDecoder().decode(content.substring(1)))
        : new FileVersion(
            mode, words.get(2), content.equals("large") ? Content.LARGE : Content.SECRET, "");
  }

  private static FileVersion of(String path, String mode, String sha256, byte[] bytes) {
    if (bytes.length > MAX_BYTES) {
      return new FileVersion(mode, sha256, Content.LARGE, "");
    }
    Optional<String> text = text(path, bytes);
    Content content =
        text.isEmpty()
            ? Content.BINARY
            : FileSecrets.hasPrivateKey(text.get()) ? Content.SECRET : Content.SHOWN;
    return new FileVersion(
        mode, sha256, content, content == Content.SHOWN ? text.orElseThrow() : "");
  }

  /** /etc/hosts is text in whatever encoding its owner has used. */
  private static Optional<String> text(String path, byte[] bytes) {
    try {
      return Optional.of(
              path.equals(PlannedFiles.HOSTS)
                  ? new String(bytes, StandardCharsets.UTF_8)
                  : StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString())
          .filter(text -> text.indexOf(0) < 0);
    } catch (CharacterCodingException binary) {
      return Optional.empty();
    }
  }

  boolean exists() {
    return !mode.isEmpty();
  }

  FileVersion withMode(String other) {
    return new FileVersion(other, sha256, content, text);
  }

  @Override
  public String toString() {
    return content.word() + " file with mode " + mode;
  }
}
