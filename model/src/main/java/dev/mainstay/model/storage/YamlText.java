package dev.mainstay.model.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads the text of a YAML file in any encoding that YAML allows. Some Windows editors and shells
 * write UTF-16.
 *
 * @see <a href="https://yaml.org/spec/1.2.2/#52-character-encodings">character encodings</a>
 */
public final class YamlText {
  private static final String MARK = "\ufeff";

  private YamlText() {}

  /**
   * The text, without the byte order mark.
   *
   * @throws CharacterCodingException if it is no text in such an encoding
   */
  public static String read(Path file) throws IOException {
    return decode(Files.readAllBytes(file));
  }

  /** The same, or empty where the file has more than {@code limit} bytes. It may be a pipe. */
  public static Optional<String> read(Path file, int limit) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(limit + 1);
      return bytes.length > limit ? Optional.empty() : Optional.of(decode(bytes));
    }
  }

  /** The same for the content of a file. */
  public static String decode(byte[] bytes) throws CharacterCodingException {
    String text = encoding(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    return text.startsWith(MARK) ? text.substring(MARK.length()) : text;
  }

  /** By the mark, or by where the zeros are: the first character of YAML is of ASCII. */
  public static Charset encoding(byte[] bytes) {
    int first = at(bytes, 0) << 8 | at(bytes, 1);
    int second = at(bytes, 2) << 8 | at(bytes, 3);
    if (first == 0 && (second == 0xfeff || isLow(second))) {
      return StandardCharsets.UTF_32BE;
    }
    if ((first == 0xfffe || isHigh(first)) && second == 0 && bytes.length > 3) {
      return StandardCharsets.UTF_32LE;
    }
    if (first == 0xfeff || isLow(first)) {
      return StandardCharsets.UTF_16BE;
    }
    return first == 0xfffe || (isHigh(first) && bytes.length > 1)
        ? StandardCharsets.UTF_16LE
        : StandardCharsets.UTF_8;
  }

  private static boolean isLow(int pair) {
    return pair > 0 && pair < 0x80;
  }

  private static boolean isHigh(int pair) {
    return (pair & 0xff) == 0 && isLow(pair >> 8);
  }

  private static int at(byte[] bytes, int index) {
    return index < bytes.length ? bytes[index] & 0xff : 0;
  }
}
