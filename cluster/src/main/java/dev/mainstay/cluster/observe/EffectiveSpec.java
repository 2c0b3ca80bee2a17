package dev.mainstay.cluster.observe;

import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.components.EncryptionFile;

/**
 * Adds the component settings that a cluster file implies without listing them. Plans and health
 * checks use the result, but the stored configuration contains only what the user wrote.
 */
public final class EffectiveSpec {
  private EffectiveSpec() {}

  /** The settings that the cluster of {@code file} must run with. */
  public static ClusterSpec of(ClusterSpec file, ClusterFacts facts) {
    return managesEncryption(file, facts) ? file.withDefaults(EncryptionFile.SETTINGS) : file;
  }

  /** The settings that the stored configuration {@code file} was applied with. */
  static ClusterSpec ofStored(ClusterSpec file) {
    return file.security().encryptSecrets() ? file.withDefaults(EncryptionFile.SETTINGS) : file;
  }

  /**
   * Whether the API servers use the encryption configuration that Mainstay manages. They keep using
   * it after encryption is turned off, so that an encrypted backup can still be restored.
   */
  public static boolean managesEncryption(ClusterSpec file, ClusterFacts facts) {
    return !file.settings().apiServer().containsKey(EncryptionFile.FLAG)
        && (file.security().encryptSecrets()
            || file.masters().stream()
                .flatMap(master -> facts.host(master.name()).stream())
                .filter(HostFacts::isNode)
                .map(host -> host.runtime().encryption())
                .anyMatch(state -> state.isConfigured() || !state.providers().isEmpty()));
  }
}
