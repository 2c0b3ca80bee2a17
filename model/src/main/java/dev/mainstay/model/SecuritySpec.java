package dev.mainstay.model;

import java.util.Optional;

/**
 * The security settings of a cluster file.
 *
 * @param encryptSecrets whether Secrets are encrypted at rest, with keys that Mainstay manages; see
 *     also {@link OptOut}
 * @param profile empty if the file does not select one
 */
public record SecuritySpec(boolean encryptSecrets, Optional<Profile> profile) {
  public static final SecuritySpec DEFAULT = new SecuritySpec(false, Optional.empty());

  /** These settings, with {@code fallback} if they select no profile. */
  public SecuritySpec withDefault(Optional<Profile> fallback) {
    return new SecuritySpec(encryptSecrets, profile.or(() -> fallback));
  }

  public Profile profileOrNone() {
    return profile.orElse(Profile.NONE);
  }
}
