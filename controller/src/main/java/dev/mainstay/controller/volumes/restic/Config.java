package dev.mainstay.controller.volumes.restic;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.controller.api.Json;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;

/** The object {@code config} of a repository. */
final class Config {
  private static final int DEGREE = 53;

  private Config() {}

  /** A new one, before its encryption. */
  static byte[] create() {
    return Json.write(
            Map.of(
                "version", 2,
                "id", HexFormat.of().formatHex(CipherKey.random(32)),
                "chunker_polynomial", Long.toHexString(polynomial())))
        .getBytes(UTF_8);
  }

  /** A random irreducible polynomial over GF(2). restic refuses any other. */
  private static long polynomial() {
    return new SecureRandom()
        .longs(0, 1L << DEGREE)
        .map(bits -> bits | 1L << DEGREE | 1)
        .filter(Config::isIrreducible)
        .findFirst()
        .orElseThrow();
  }

  /** Ben-Or's test: it shares no factor with x^(2^i) + x. */
  private static boolean isIrreducible(long polynomial) {
    long power = 2;
    for (int i = 1; i <= DEGREE / 2; i++) {
      long square = 0;
      for (int bit = DEGREE - 1; bit >= 0; bit--) {
        square = remainder(square << 1, polynomial) ^ ((power >> bit & 1) * power);
      }
      power = square;
      if (commonDivisor(polynomial, power ^ 2) != 1) {
        return false;
      }
    }
    return true;
  }

  private static long commonDivisor(long one, long other) {
    return other == 0 ? one : commonDivisor(other, remainder(one, other));
  }

  private static long remainder(long dividend, long divisor) {
    long rest = dividend;
    while (Long.numberOfLeadingZeros(rest) <= Long.numberOfLeadingZeros(divisor)) {
      rest ^= divisor << (Long.numberOfLeadingZeros(divisor) - Long.numberOfLeadingZeros(rest));
    }
    return rest;
  }
}
