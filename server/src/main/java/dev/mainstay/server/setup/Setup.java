package dev.mainstay.server.setup;

import dev.mainstay.server.clusters.Secrets;
import dev.mainstay.server.storage.RandomText;
import dev.mainstay.server.storage.Words;
import dev.mainstay.ssh.GeneratedKey;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An unfinished guide. It is a stored format.
 *
 * @param secrets those of the future cluster, by name
 * @param confirmed the fingerprints of the host keys that the user has confirmed, by address
 * @param report empty until the hosts in {@code hosts} have been contacted
 */
public record Setup(
    String id,
    HostsForm hosts,
    String publicKey,
    Map<String, String> secrets,
    Map<String, String> confirmed,
    Optional<HostsReport> report) {
  public static final String PATH = "/add-cluster/setups";

  static Setup start(HostsForm hosts) {
    GeneratedKey key = GeneratedKey.create();
    return new Setup(
        RandomText.id(),
        hosts,
        key.publicKey(),
        Map.of(Secrets.SSH_KEY, key.privateKey()),
        Map.of(),
        Optional.empty());
  }

  Setup withHosts(HostsForm other) {
    return new Setup(id, other, publicKey, secrets, confirmed, Optional.empty());
  }

  /** An empty password keeps the stored one. */
  Setup withSudoPassword(String password) {
    return password.isEmpty()
        ? this
        : new Setup(
            id,
            hosts,
            publicKey,
            merged(secrets, Map.of(Secrets.SUDO_PASSWORD, password)),
            confirmed,
            Optional.empty());
  }

  Setup confirming(Map<String, String> fingerprints) {
    return new Setup(id, hosts, publicKey, secrets, merged(confirmed, fingerprints), report);
  }

  Setup withReport(HostsReport other) {
    return new Setup(id, hosts, publicKey, secrets, confirmed, Optional.of(other));
  }

  private static Map<String, String> merged(Map<String, String> old, Map<String, String> added) {
    Map<String, String> all = new TreeMap<>(old);
    all.putAll(added);
    return all;
  }

  /** The fingerprints that hosts have presented and the user has not confirmed, by address. */
  public Map<String, String> unconfirmed() {
    Map<String, String> keys =
        new TreeMap<>(report.map(HostsReport::fingerprints).orElse(Map.of()));
    confirmed.forEach(keys::remove);
    return keys;
  }

  /** The step at which the user continues. */
  public SetupStep step() {
    if (report.isEmpty()) {
      return SetupStep.SSH_KEY;
    }
    return unconfirmed().isEmpty() ? SetupStep.CHECKS : SetupStep.HOST_KEYS;
  }

  public boolean allows(SetupStep other) {
    return other.compareTo(step()) <= 0 || report.flatMap(HostsReport::draft).isPresent();
  }

  public String path() {
    return PATH + "/" + id;
  }

  public String path(SetupStep step) {
    return path() + "/" + Words.of(step);
  }

  @Override
  public String toString() {
    return id;
  }
}
