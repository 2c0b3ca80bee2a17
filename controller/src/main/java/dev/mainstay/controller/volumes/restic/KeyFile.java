package dev.mainstay.controller.volumes.restic;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.volumes.bucket.Sha256;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.crypto.generators.SCrypt;
import tools.jackson.databind.JsonNode;

/** An object in {@code keys/}: the master key of a repository, encrypted with a password. */
public final class KeyFile {
  /** The costs of scrypt. */
  record Costs(int n, int r, int p) {
    /** What restic chooses on a current machine. */
    static final Costs REGULAR = new Costs(32_768, 8, 4);

    /** For a password that is itself a derived key, and so cannot be guessed. */
    static final Costs QUICK = new Costs(2, 1, 1);

    byte[] derive(byte[] password, byte[] salt) {
      return SCrypt.generate(password, salt, n, r, p, 64);
    }
  }

  private final JsonNode json;
  private final Costs costs;

  private KeyFile(JsonNode json) {
    this.json = json;
    this.costs =
        new Costs(json.path("N").asInt(0), json.path("r").asInt(0), json.path("p").asInt(0));
  }

  /** Empty if the object {@code name} is damaged, or would need too much memory or time. */
  public static Optional<KeyFile> parse(String name, byte[] content) {
    try {
      return Optional.of(content)
          .filter(_ -> name.endsWith("/" + Sha256.of(content)))
          .map(_ -> new KeyFile(Json.read(content, JsonNode.class)))
          .filter(KeyFile::isReasonable);
    } catch (IllegalArgumentException notJson) {
      return Optional.empty();
    }
  }

  private boolean isReasonable() {
    return costs.n() > 1
        && Integer.bitCount(costs.n()) == 1
        && costs.r() > 0
        && 128L * costs.n() * costs.r() <= 128 << 20
        && costs.p() > 0
        && (long) costs.p() * costs.r() <= 1000;
  }

  /** {@code derived} must be the result of {@code costs} for the password and {@code salt}. */
  static byte[] create(CipherKey master, Costs costs, byte[] salt, byte[] derived) {
    return Json.write(
            Map.of(
                "created", Instant.now().toString(),
                "username", costs.equals(Costs.QUICK) ? "agent" : "root",
                "hostname", "mainstay",
                "kdf", "scrypt",
                "N", costs.n(),
                "r", costs.r(),
                "p", costs.p(),
                "salt", salt,
                "data", new CipherKey(derived).seal(master.json())))
        .getBytes(UTF_8);
  }

  /** Whether this is the agent's own key, which the password of the cluster file does not open. */
  public boolean isQuick() {
    return costs.equals(Costs.QUICK);
  }

  public boolean hasPassword(byte[] password) {
    return open(password).isPresent();
  }

  /** The master key; empty if the password is wrong. */
  Optional<CipherKey> open(byte[] password) {
    return new CipherKey(costs.derive(password, bytes("salt")))
        .open(bytes("data"))
        .map(CipherKey::parse);
  }

  private byte[] bytes(String field) {
    return Base64.getDecoder().decode(json.path(field).asString(""));
  }
}
