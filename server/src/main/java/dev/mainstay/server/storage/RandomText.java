package dev.mainstay.server.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.bundle.Digests;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;

/** Unguessable values, and the digests under which they are stored. */
public final class RandomText {
  private static final SecureRandom RANDOM = new SecureRandom();

  private RandomText() {}

  public static byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  /** The id of a row: 16 hexadecimal digits. */
  public static String id() {
    return HexFormat.of().formatHex(bytes(8));
  }

  /** 256 bits in URL-safe base64. */
  public static String secret() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes(32));
  }

  /** The SHA-256 digest in hexadecimal. */
  public static String digest(String text) {
    return Digests.of(text.getBytes(UTF_8));
  }
}
