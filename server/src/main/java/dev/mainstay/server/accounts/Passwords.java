package dev.mainstay.server.accounts;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.storage.RandomText;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/** Hashes passwords with Argon2id, with the parameters that OWASP recommends. */
final class Passwords {
  private static final int SHORTEST = 12;
  private static final int LONGEST = 256;
  private static final int KIB = 19_456;
  private static final int PASSES = 2;
  private static final Pattern HASH =
      Pattern.compile("\\$argon2id\\$v=19\\$m=(\\d+),t=(\\d+),p=1\\$([^$]+)\\$([^$]+)");

  /** A hash takes 19 MiB and a whole processor, so sign-ins take turns. */
  private final Semaphore turns = new Semaphore(1, true);

  /** Throws {@link Rejected} if the password is too short or too long. */
  String hash(String password) {
    if (password.length() < SHORTEST || password.length() > LONGEST) {
      throw Rejected.invalid(
          "the password must have %d to %d characters".formatted(SHORTEST, LONGEST),
          "Choose another password.");
    }
    byte[] salt = RandomText.bytes(16);
    Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
    return "$argon2id$v=19$m=%s,t=%s,p=1$%s$%s"
        .formatted(
            KIB,
            PASSES,
            base64.encodeToString(salt),
            base64.encodeToString(derive(password, salt, KIB, PASSES)));
  }

  /** It takes as long for an empty {@code hash}, so the time does not reveal which users exist. */
  boolean matches(String password, String hash) {
    Matcher parts = HASH.matcher(hash);
    if (!parts.matches()) {
      derive(password, new byte[16], KIB, PASSES);
      return false;
    }
    Base64.Decoder base64 = Base64.getDecoder();
    return MessageDigest.isEqual(
        base64.decode(parts.group(4)),
        derive(
            password,
            base64.decode(parts.group(3)),
            Integer.parseInt(parts.group(1)),
            Integer.parseInt(parts.group(2))));
  }

  private byte[] derive(String password, byte[] salt, int kib, int passes) {
    turns.acquireUninterruptibly();
    try {
      Argon2BytesGenerator generator = new Argon2BytesGenerator();
      generator.init(
          new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
              .withSalt(salt)
              .withMemoryAsKB(kib)
              .withIterations(passes)
              .withParallelism(1)
              .build());
      byte[] hash = new byte[32];
      generator.generateBytes(password.getBytes(UTF_8), hash);
      return hash;
    } finally {
      turns.release();
    }
  }
}
