package dev.mainstay.controller.volumes.restic;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.controller.volumes.bucket.S3Client;
import dev.mainstay.controller.volumes.bucket.Sha256;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Mutable and thread-safe: opens repositories, creates them, and restores their keys and their
 * configuration.
 *
 * <p>restic spends half a second of CPU time on the password in each run, and several seconds on a
 * new repository. The agent therefore derives one key from the password, at the usual costs. That
 * is the password of a second key file in each repository, which costs nothing more to open.
 * Guessing the password is as slow through either file.
 */
final class Keys {
  /** {@code hint} is the ID of the key file that {@code password} opens. */
  record Access(CipherKey master, String hint, String password) {
    @Override
    public String toString() {
      return "***";
    }
  }

  private final S3Client bucket;
  private final byte[] password;
  private final byte[] salt;
  private byte @Nullable [] derived;

  /** {@code url} is the salt, which must be the same on all nodes. */
  Keys(S3Client bucket, String url, byte[] password) {
    this.bucket = bucket;
    this.password = password.clone();
    this.salt = Sha256.of(url.getBytes(UTF_8)).getBytes(UTF_8);
  }

  /** {@code objects} are all names in {@code directory}. Without any, it creates the repository. */
  Access open(String directory, Set<String> objects) {
    String quickPassword = HexFormat.of().formatHex(derived());
    Map<String, KeyFile> files = new TreeMap<>();
    Map<String, byte[]> damaged = new TreeMap<>();
    for (String name : objects) {
      Optional<byte[]> content =
          name.startsWith("keys/") ? bucket.read(directory + name) : Optional.empty();
      content.ifPresent(bytes ->
          KeyFile.parse(name, bytes)
              .ifPresentOrElse(file -> files.put(name, file), () -> damaged.put(name, bytes)));
    }
    List<KeyFile> regular = files.values().stream().filter(file -> !file.isQuick()).toList();
    Optional<Access> quick =
        files.entrySet().stream()
            .filter(file -> file.getValue().isQuick())
            .flatMap(file ->
                file.getValue().open(quickPassword.getBytes(UTF_8)).stream()
                    .map(master ->
                        new Access(
                            master, file.getKey().substring("keys/".length()), quickPassword)))
            .findFirst();
    CipherKey master =
        quick
            .map(Access::master)
            .orElseGet(() ->
                objects.isEmpty() ? new CipherKey(CipherKey.random(64)) : openSlowly(regular));
    if (regular.isEmpty()) {
      var _ = add(directory, KeyFile.create(master, KeyFile.Costs.REGULAR, salt, derived()));
    }
    // restic gives up at the first key file that it cannot read.
    damaged.forEach((name, bytes) -> {
      if (!name.endsWith(Sha256.of(bytes))) {
        bucket.write(directory + Repository.QUARANTINE + name, bytes);
        bucket.delete(directory + name);
      }
    });
    if (bucket.read(directory + "config").flatMap(master::open).isEmpty()) {
      bucket.write(directory + "config", master.seal(Config.create()));
    }
    return quick.orElseGet(() -> {
      byte[] random = CipherKey.random(64);
      byte[] key = KeyFile.Costs.QUICK.derive(quickPassword.getBytes(UTF_8), random);
      return new Access(
          master,
          add(directory, KeyFile.create(master, KeyFile.Costs.QUICK, random, key)),
          quickPassword);
    });
  }

  /** Each derivation needs 32 MB, so they take turns. */
  private synchronized byte[] derived() {
    if (derived == null) {
      derived = KeyFile.Costs.REGULAR.derive(password, salt);
    }
    return derived;
  }

  private synchronized CipherKey openSlowly(List<KeyFile> files) {
    return files.stream()
        .flatMap(file -> file.open(password).stream())
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException(
                files.isEmpty()
                    ? "the keys of the existing backups are missing or damaged; move the claim's"
                        + " directory in the bucket away"
                    : ResticErrors.WRONG_PASSWORD));
  }

  private String add(String directory, byte[] file) {
    String id = Sha256.of(file);
    bucket.write(directory + "keys/" + id, file);
    return id;
  }
}
