package dev.mainstay.server.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.model.Failure;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.WholeFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts values for the database with AES-256-GCM. The key is in a file outside the database. A
 * value is bound to its purpose, so it cannot be moved to another row.
 */
public final class Vault {
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final String CHECK = "key-check";

  private final SecretKey key;

  private Vault(SecretKey key) {
    this.key = key;
  }

  /**
   * Reads the key, or creates it for a new database.
   *
   * @throws Failure.Failed if the file is not the key of {@code database}
   */
  public static Vault open(Path file, Database database) {
    try {
      if (!Files.exists(file) && database.setting(CHECK).isEmpty()) {
        WholeFile.write(
            file,
            Base64.getEncoder().encodeToString(RandomText.bytes(KEY_BYTES)) + "\n",
            "rw-------");
      }
      byte[] bytes = Base64.getDecoder().decode(Files.readString(file).strip());
      if (bytes.length != KEY_BYTES) {
        throw unusable(file, "it does not contain 32 bytes in base64");
      }
      Vault vault = new Vault(new SecretKeySpec(bytes, "AES"));
      database.update(
          "INSERT INTO settings VALUES (?, ?) ON CONFLICT DO NOTHING",
          CHECK,
          vault.seal(CHECK, ""));
      if (database.setting(CHECK).flatMap(sealed -> vault.tryUnseal(CHECK, sealed)).isEmpty()) {
        throw unusable(file, "the database was encrypted with a different key");
      }
      return vault;
    } catch (IOException unreadable) {
      throw unusable(file, FileErrors.reason(unreadable));
    } catch (IllegalArgumentException malformed) {
      throw unusable(file, "it does not contain 32 bytes in base64");
    }
  }

  private static Failure unusable(Path file, String why) {
    return new Failure.Failed(
        StorageError.SERVER_KEY_UNUSABLE,
        "cannot use the encryption key " + file + ": " + why,
        "All instances of a console need the key file of the first one. Copy that file, and pass it"
            + " with `--key-file`.");
  }

  /** The encrypted {@code text}, in URL-safe base64. */
  public String seal(String purpose, String text) {
    try {
      byte[] nonce = RandomText.bytes(NONCE_BYTES);
      byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, purpose, nonce).doFinal(text.getBytes(UTF_8));
      return Base64.getUrlEncoder()
          .withoutPadding()
          .encodeToString(
              ByteBuffer.allocate(nonce.length + encrypted.length)
                  .put(nonce)
                  .put(encrypted)
                  .array());
    } catch (GeneralSecurityException unsupported) {
      throw new IllegalStateException(unsupported);
    }
  }

  /** The text of a value from the database. */
  public String unseal(String purpose, String sealed) {
    return tryUnseal(purpose, sealed)
        .orElseThrow(() -> new IllegalStateException("cannot decrypt " + purpose));
  }

  /** Empty unless {@code sealed} is an unchanged result of {@link #seal} for this purpose. */
  public Optional<String> tryUnseal(String purpose, String sealed) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(sealed);
      Cipher cipher = cipher(Cipher.DECRYPT_MODE, purpose, Arrays.copyOf(bytes, NONCE_BYTES));
      return Optional.of(
          new String(cipher.doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES), UTF_8));
    } catch (GeneralSecurityException | IllegalArgumentException forged) {
      return Optional.empty();
    }
  }

  private Cipher cipher(int mode, String purpose, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
    cipher.updateAAD(purpose.getBytes(UTF_8));
    return cipher;
  }
}
