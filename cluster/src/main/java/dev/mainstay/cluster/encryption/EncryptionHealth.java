package dev.mainstay.cluster.encryption;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.EncryptionState;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.components.EncryptionFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reports masters whose encryption keys differ from each other or from the cluster file. */
public final class EncryptionHealth {
  private static final Message REPAIR =
      Message.of("Run %s to repair the encryption configuration.", mainstay("apply"));

  private EncryptionHealth() {}

  /** The problems of the cluster that {@code file} describes. A pure function. */
  public static List<Problem> problems(ClusterSpec file, ClusterFacts facts) {
    if (!EffectiveSpec.managesEncryption(file, facts)) {
      return List.of();
    }
    MasterKeys masters = MasterKeys.of(file, facts);

    List<Problem> problems = new ArrayList<>();
    masters
        .states()
        .forEach((master, state) ->
            fault(state, masters.without(master).writers())
                .ifPresent(what ->
                    problems.add(
                        Problem.error(
                            SecretsError.ENCRYPTION_KEYS_DIFFER,
                            master.name().value(),
                            what,
                            REPAIR))));
    if (problems.isEmpty()) {
      unfinished(file, masters)
          .ifPresent(what ->
              problems.add(
                  Problem.warning(
                      SecretsError.ENCRYPTION_INCOMPLETE,
                      "secrets",
                      what,
                      Message.of("Run %s to finish the change.", mainstay("apply")))));
    }
    return problems;
  }

  private static Optional<String> fault(EncryptionState state, Set<String> written) {
    if (state.isConfigured() && state.providers().isEmpty()) {
      return Optional.of(
          EncryptionFile.PATH + " is missing or damaged, so the API server cannot restart");
    }
    return written.stream()
        .filter(Providers::isKey)
        .filter(key ->
            !state.isConfigured()
                || !state.providers().contains(key)
                || (!state.loaded().isEmpty() && !state.loaded().contains(key)))
        .findFirst()
        .map(key ->
            "the encryption keys of the masters differ: this master cannot read Secrets that are"
                + " encrypted with "
                + key);
  }

  private static Optional<String> unfinished(ClusterSpec file, MasterKeys masters) {
    Set<String> keys = masters.configuredKeys();
    if (!file.security().encryptSecrets()) {
      return keys.isEmpty()
          ? Optional.empty()
          : Optional.of(
              "the cluster file turns off the encryption of Secrets, but the masters still have"
                  + " encryption keys");
    }
    String plain =
        masters.names(state ->
            state.providers().isEmpty()
                || !Providers.isKey(state.providers().getFirst())
                || state.loaded().indexOf(EncryptionState.IDENTITY) == 0);
    if (!plain.isEmpty()) {
      return Optional.of("these masters do not encrypt Secrets yet: " + plain);
    }
    if (keys.size() > 1) {
      String newest = Collections.min(keys, Providers.NEWEST_FIRST);
      String behind = masters.names(state -> !state.providers().contains(newest));
      return Optional.of(
          "a rotation of the encryption key has not finished"
              + (behind.isEmpty() ? "" : "; the new key is missing on " + behind));
    }
    return Optional.empty();
  }
}
