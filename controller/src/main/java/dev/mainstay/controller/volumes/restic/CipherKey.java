package dev.mainstay.controller.volumes.restic;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.controller.api.Json;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import tools.jackson.databind.JsonNode;

/**
 * A key for restic's encryption: AES-256 in counter mode, authenticated with Poly1305-AES. See
 * https://restic.readthedocs.io/en/stable/100_references.html#design.
 */
final class CipherKey {
  private static final int BLOCK = 16;

  private final byte[] encrypt;
  private final byte[] macK;
  private final byte[] macR;

  /** From the 64 bytes that scrypt derives. */
  CipherKey(byte[] bytes) {
    encrypt = Arrays.copyOfRange(bytes, 0, 32);
    macK = Arrays.copyOfRange(bytes, 32, 48);
    macR = Arrays.copyOfRange(bytes, 48, 64);
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new SecureRandom().nextBytes(bytes);
    return bytes;
  }

  /** Reads the result of {@link #json}. */
  static CipherKey parse(byte[] json) {
    JsonNode key = Json.read(json, JsonNode.class);
    ByteBuffer bytes = ByteBuffer.allocate(64);
    Stream.of("/encrypt", "/mac/k", "/mac/r")
        .forEach(part -> bytes.put(key.at(part).binaryValue()));
    return new CipherKey(bytes.array());
  }

  byte[] json() {
    return Json.write(Map.of("encrypt", encrypt, "mac", Map.of("k", macK, "r", macR)))
        .getBytes(UTF_8);
  }

  byte[] seal(byte[] plain) {
    byte[] nonce = random(BLOCK);
    byte[] text = counterMode(encrypt, nonce, plain);
    return ByteBuffer.allocate(text.length + 2 * BLOCK)
        .put(nonce)
        .put(text)
        .put(mac(nonce, text))
        .array();
  }

  /** Empty if {@code sealed} is damaged, or has another key. */
  Optional<byte[]> open(byte[] sealed) {
    int end = sealed.length - BLOCK;
    if (end < BLOCK) {
      return Optional.empty();
    }
    byte[] nonce = Arrays.copyOf(sealed, BLOCK);
    byte[] text = Arrays.copyOfRange(sealed, BLOCK, end);
    return MessageDigest.isEqual(mac(nonce, text), Arrays.copyOfRange(sealed, end, sealed.length))
        ? Optional.of(counterMode(encrypt, nonce, text))
        : Optional.empty();
  }

  private byte[] mac(byte[] nonce, byte[] text) {
    Poly1305 poly1305 = new Poly1305(AESEngine.newInstance());
    byte[] key = ByteBuffer.allocate(2 * BLOCK).put(macR).put(macK).array();
    poly1305.init(new ParametersWithIV(new KeyParameter(key), nonce));
    poly1305.update(text, 0, text.length);
    byte[] mac = new byte[BLOCK];
    poly1305.doFinal(mac, 0);
    return mac;
  }

  private static byte[] counterMode(byte[] key, byte[] nonce, byte[] data) {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new IvParameterSpec(nonce));
      return cipher.doFinal(data);
    } catch (GeneralSecurityException never) {
      throw new IllegalStateException(never);
    }
  }
}
