package dev.mainstay.ssh.mina;

import dev.mainstay.ssh.Secret;
import java.nio.file.Path;
import java.util.Optional;

/** Private keys that are held in memory. A login that uses them reads no key file. */
@FunctionalInterface
public interface StoredKeys {
  /**
   * The content of a key file without a passphrase.
   *
   * @param named the path that the cluster file specifies; empty for the default key
   * @param host names the host in a failure
   * @throws Failure.Unreachable if there is no such key
   */
  Secret find(Optional<Path> named, String host);

  /** Whether {@code content} is a private key that needs no passphrase. */
  static boolean isUsable(Secret content) {
    return PrivateKeys.parse(content).isPresent();
  }
}
