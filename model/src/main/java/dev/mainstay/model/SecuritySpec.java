package dev.mainstay.model;

/**
 * The security settings of a cluster file.
 *
 * @param encryptSecrets whether Secrets are encrypted at rest, with keys that Mainstay manages
 */
public record SecuritySpec(boolean encryptSecrets) {
  public static final SecuritySpec DEFAULT = new SecuritySpec(false);
}
