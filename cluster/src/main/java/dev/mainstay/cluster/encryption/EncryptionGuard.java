package dev.mainstay.cluster.encryption;

import dev.mainstay.cluster.facts.EncryptionState;
import dev.mainstay.cluster.nodes.NodeError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.components.EncryptionFile;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Refuses changes of the encryption configuration after which an API server could not read Secrets.
 * Changes nothing.
 */
public record EncryptionGuard(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  /** Throws {@link Failure.Refused} if it is not safe to apply the cluster file {@code file}. */
  public void check(ClusterSpec file, ClusterFacts facts) throws InterruptedException {
    MasterKeys masters = MasterKeys.of(file, facts);
    refuseChangeOfOwner(file, masters);
    String wanted = file.settings().apiServerFiles().get(EncryptionFile.FLAG);
    if (wanted == null || facts.members(file).size() < 2) {
      return;
    }
    Map<NodeSpec, String> paths = new LinkedHashMap<>();
    masters
        .states()
        .forEach((master, state) -> state.flag().ifPresent(path -> paths.put(master, path)));
    // once a master has the new file, only finishing the change makes the masters agree again
    String digest = HostFile.sha256(wanted);
    if (paths.entrySet().stream()
        .anyMatch(path ->
            facts.hostMatches(
                path.getKey(),
                host -> digest.equals(host.installed().files().get(path.getValue()))))) {
      return;
    }
    Queries queries = new Queries(hosts);
    boolean allReached = facts.uninspected(file.masters()).isEmpty();
    for (Map.Entry<NodeSpec, String> path : paths.entrySet()) {
      // empty if the file is missing, which apply repairs
      String current =
          queries.require(
              List.of(path.getKey()),
              "the current encryption configuration",
              "encryption/own-configuration",
              List.of(path.getValue()),
              DEADLINE);
      refuseUnreadable(
          path.getKey(), new OwnConfiguration(current), new OwnConfiguration(wanted), allReached);
    }
  }

  private static void refuseChangeOfOwner(ClusterSpec file, MasterKeys masters) {
    String own = masters.names(EncryptionState::isUsersOwn);
    if (file.security().encryptSecrets() && !own.isEmpty()) {
      throw new Failure.Refused(
          SecretsError.ENCRYPTION_CONFIGURATION_CONFLICT,
          "secrets.encrypt cannot be turned on while these masters have your own encryption"
              + " configuration: "
              + own,
          "Nothing was changed. First use your own encryption configuration to decrypt all Secrets. Next, apply a cluster file without `apiServer.%s`. If your encryption configuration is stored at %s, also delete that file from the masters. Then turn on `secrets.encrypt`."
              .formatted(EncryptionFile.FLAG, EncryptionFile.PATH));
    }
    String flag =
        file.settings().apiServer().getOrDefault(EncryptionFile.FLAG, EncryptionFile.PATH);
    String managed =
        masters.names(
            state -> state.isConfigured() && state.providers().stream().anyMatch(Providers::isKey));
    if (!flag.equals(EncryptionFile.PATH) && !managed.isEmpty()) {
      throw new Failure.Refused(
          SecretsError.ENCRYPTION_CONFIGURATION_CONFLICT,
          "apiServer.%s cannot be set while these masters use keys that Mainstay manages: %s"
              .formatted(EncryptionFile.FLAG, managed),
          "Nothing was changed. First apply a cluster file without that flag and with `secrets:"
              + " {encrypt: false}`, so that Mainstay decrypts all Secrets. Then add the flag. To"
              + " keep Mainstay's keys instead, remove the flag and set `secrets: {encrypt:"
              + " true}`.");
    }
  }

  /** Masters get a new file one at a time, so both versions are in use for a while. */
  private static void refuseUnreadable(
      NodeSpec master, OwnConfiguration current, OwnConfiguration wanted, boolean allReached) {
    if (current.isEmpty() || wanted.isEmpty()) {
      return;
    }
    wanted
        .unreadableFor(current)
        .ifPresent(resource -> {
          throw twoSteps(
              "%s does not yet have the provider that the new configuration lists first for %s, so this master could not read what the other masters write"
                  .formatted(master.name(), resource),
              "Add the new key or provider after the current one, and apply that change. Then move"
                  + " the new entry to the first position and apply again.");
        });
    current
        .unreadableFor(wanted)
        .ifPresent(resource -> {
          throw twoSteps(
              "the new encryption configuration removes the provider that %s still uses to write %s"
                  .formatted(master.name(), resource),
              "List the new key or provider first and the current one after it, and apply that"
                  + " change. Then rewrite the stored objects. Only then remove the old key or"
                  + " provider.");
        });
    if (!allReached && !wanted.writesLike(current)) {
      throw twoSteps(
          "the first provider cannot change while a master is unreachable, because that master may"
              + " not have the new provider yet",
          "Bring that master back, or replace or remove it. Then run the same command again.");
    }
  }

  private static Failure twoSteps(String what, String advice) {
    return new Failure.Refused(
        NodeError.ENCRYPTION_NEEDS_TWO_STEPS,
        "apiServer." + EncryptionFile.FLAG + ": " + what,
        "Nothing was changed. " + advice);
  }
}
