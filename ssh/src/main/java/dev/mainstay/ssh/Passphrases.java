package dev.mainstay.ssh;

import java.nio.file.Path;
import java.util.Optional;

/** Supplies the passphrase of a private key that the SSH agent does not have. */
@FunctionalInterface
public interface Passphrases {
  /** For runs without a terminal. */
  Passphrases NONE = _ -> Optional.empty();

  /** Called at most once for a key, and only after the host has accepted no other key. */
  Optional<Secret> of(Path key);
}
