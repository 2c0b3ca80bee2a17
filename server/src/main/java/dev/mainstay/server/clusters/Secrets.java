package dev.mainstay.server.clusters;

import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Vault;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.mina.StoredKeys;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The SSH keys and other secrets of clusters. Their values leave this package only inside a
 * workspace. The name of a secret says where it may be used, so a cluster file cannot use an SSH
 * key as a password, or copy a password to a host as an ordinary file.
 */
public record Secrets(Database database, Vault vault, Clock clock) {
  public static final String SSH_KEY = "ssh-key";
  public static final String SUDO_PASSWORD = "sudo-password";
  static final String AGE_IDENTITY = "age-identity";
  static final String NAMES =
      "ssh-key, ssh-key:PATH, file:PATH, env:NAME, sudo-password or age-identity";

  /** A secret without its value. */
  public record StoredSecret(String name, String updatedBy, Instant updatedAt) {}

  static String ofSshKey(String path) {
    return SSH_KEY + ":" + FileNames.normalize(path);
  }

  public static String ofFile(String path) {
    return "file:" + FileNames.normalize(path);
  }

  public static String ofVariable(String variable) {
    return "env:" + variable;
  }

  public List<StoredSecret> list(String cluster) {
    return database.list(
        "SELECT name, updated_by, updated_at FROM secrets WHERE cluster = ? ORDER BY name",
        row -> new StoredSecret(row.text("name"), row.text("updated_by"), row.time("updated_at")),
        cluster);
  }

  /** The secrets that a cluster file can install, and that were set at or after {@code time}. */
  public List<StoredSecret> installableSince(String cluster, Instant time) {
    return list(cluster).stream()
        .filter(
            secret -> secret.name().matches("(file|env):.*") && !secret.updatedAt().isBefore(time))
        .toList();
  }

  Map<String, String> values(String cluster) {
    return database.map(
        "SELECT * FROM secrets WHERE cluster = ?",
        "name",
        row -> vault.unseal(purpose(cluster, row.text("name")), row.text("value")),
        cluster);
  }

  /** Returns the normalized name. Throws {@link Rejected} if the name or the value is invalid. */
  String set(String cluster, String given, String value, String author) {
    String name = normalized(given);
    // Editors and shells add a line break that is not part of a password.
    String text = value.replaceFirst("[\\r\\n]+\\z", "");
    if (text.isEmpty()) {
      throw Rejected.invalid("the value of " + name + " is empty", "Enter the secret.");
    }
    if (name.startsWith(SSH_KEY)) {
      checkSshKey(name, text);
    }
    database.update(
        "INSERT INTO secrets VALUES (?, ?, ?, ?, ?) ON CONFLICT (cluster, name) DO UPDATE SET value"
            + " = excluded.value, updated_by = excluded.updated_by, updated_at ="
            + " excluded.updated_at",
        cluster,
        name,
        vault.seal(purpose(cluster, name), text),
        author,
        clock.instant());
    return name;
  }

  static void checkSshKey(String name, String value) {
    if (!StoredKeys.isUsable(Secret.of(value))) {
      throw Rejected.invalid(
          name + " is not a private SSH key without a passphrase",
          "Create a key for the console with `ssh-keygen -t ed25519 -N ''`, and authorize it on the"
              + " hosts.");
    }
  }

  private static String normalized(String name) {
    String rest = name.substring(name.indexOf(':') + 1);
    if (name.matches("ssh-key:.+")) {
      return ofSshKey(rest);
    }
    if (name.matches("file:.+")) {
      return ofFile(rest);
    }
    if (name.matches("env:[A-Za-z_]\\w*")
        || List.of(SSH_KEY, SUDO_PASSWORD, AGE_IDENTITY).contains(name)) {
      return name;
    }
    throw Rejected.invalid("the name of the secret is not valid", "Use " + NAMES + ".");
  }

  void delete(String cluster, String name) {
    if (!database.update("DELETE FROM secrets WHERE cluster = ? AND name = ?", cluster, name)) {
      throw Rejected.notFound("the secret " + name);
    }
  }

  private static String purpose(String cluster, String name) {
    return "secret " + cluster + " " + name;
  }
}
