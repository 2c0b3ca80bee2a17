package dev.mainstay.cluster.encryption;

import static dev.mainstay.cluster.facts.EncryptionState.IDENTITY;
import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.encryption.SecretsAction.Restart;
import dev.mainstay.cluster.facts.EncryptionState;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.components.EncryptionFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the steps after which all Secrets are stored with one provider, the target. That is the
 * newest key, or {@code identity} if encryption is turned off. A pure function of the observed
 * state, so a plan resumes wherever an earlier run stopped.
 *
 * <pre>
 * 1. Add the target to every master's configuration, for reading only.
 * 2. Restart the API servers that have not loaded it.
 * 3. Make the target the provider that writes, and restart the API servers again.
 * 4. Rewrite the Secrets, and verify them in etcd.
 * 5. Remove all other keys from the configuration.
 * </pre>
 *
 * <p>After every step, each API server can read whatever any API server writes or has written.
 */
public final class PlanEncryption {
  /** The phase of step 1. It needs no API, and precedes every start of an API server. */
  public static final String KEYS = "secrets/keys";

  public static final String KEYS_TITLE = "distribute the encryption keys";

  /** The phase of the other steps. */
  public static final String SWITCH = "secrets/encryption";

  public static final String SWITCH_TITLE = "change the encryption of Secrets";

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final MasterKeys masters;
  private final Optional<Map<String, Integer>> stored;
  private final StepReason reason;
  private final String target;

  /** The providers that every API server must be able to read with before the target writes. */
  private final Set<String> required = new TreeSet<>();

  private PlanEncryption(
      ClusterSpec spec,
      ClusterFacts facts,
      Optional<Map<String, Integer>> stored,
      boolean rotates) {
    this.spec = spec;
    this.facts = facts;
    this.masters = MasterKeys.of(spec, facts);
    this.stored = stored;
    this.reason = rotates ? StepReason.KEY_ROTATION_ASKED : StepReason.ENCRYPTION_DIFFERS;
    required.addAll(masters.writers());
    stored.ifPresent(counts -> required.addAll(counts.keySet()));
    Set<String> inUse = masters.configuredKeys();
    required.stream().filter(Providers::isKey).forEach(inUse::add);
    // a second key means that a rotation was interrupted, which is finished instead
    boolean needsKey = inUse.isEmpty() || (rotates && inUse.size() == 1);
    this.target =
        !spec.security().encryptSecrets()
            ? IDENTITY
            : needsKey
                ? Providers.next(masters.availableKeys())
                : Collections.min(inUse, Providers.NEWEST_FIRST);
    required.add(target);
    required.add(IDENTITY);
    refuseMissingKeys();
  }

  /**
   * The plan for {@code apply}.
   *
   * @param stored the number of Secrets in etcd by provider, if it is known
   * @throws Failure.Refused if etcd has Secrets whose key is on no master
   */
  public static PlanEncryption of(
      ClusterSpec spec, ClusterFacts facts, Optional<Map<String, Integer>> stored) {
    return new PlanEncryption(spec, facts, stored, false);
  }

  /** Like {@link #of}, but the target is a new key unless a rotation is unfinished. */
  static PlanEncryption ofRotation(
      ClusterSpec spec, ClusterFacts facts, Optional<Map<String, Integer>> stored) {
    return new PlanEncryption(spec, facts, stored, true);
  }

  private void refuseMissingKeys() {
    Set<String> available = masters.availableKeys();
    String missing =
        new TreeMap<>(stored.orElse(Map.of()))
            .entrySet().stream()
                .filter(
                    entry -> Providers.isKey(entry.getKey()) && !available.contains(entry.getKey()))
                .map(entry -> "%s (%s)".formatted(entry.getKey(), secrets(entry.getValue())))
                .collect(Collectors.joining(", "));
    if (!missing.isEmpty()) {
      throw new Failure.Refused(
          SecretsError.ENCRYPTION_KEY_MISSING,
          "etcd contains Secrets that are encrypted with a key that no reachable master has: "
              + missing,
          Message.of(
              "Nothing was changed. Do not restart the API servers, because a running one may hold"
                  + " the last copy of the key in memory. If an unreachable master still has the"
                  + " key, copy %s from that master to a reachable master. Otherwise, restore a"
                  + " backup with %s.",
              EncryptionFile.PATH, mainstay("etcd restore FILE")));
    }
  }

  /** Whether the plan generates a key. The first master of a new cluster generates its own. */
  boolean generatesKey() {
    return !masters.states().isEmpty()
        && Providers.isKey(target)
        && !masters.availableKeys().contains(target);
  }

  /**
   * The steps of the phase {@link #KEYS}.
   *
   * @param restartsAnyway whether other steps of the plan restart a master's API server afterwards
   */
  public List<Step<Action>> distribute(Predicate<NodeSpec> restartsAnyway) {
    List<Step<Action>> steps = new ArrayList<>();
    if (generatesKey()) {
      NodeSpec first = facts.founder(spec);
      steps.add(
          new Step<>(
              KEYS + "/generate",
              first.name().value(),
              reason,
              "generate a new key for encrypting Secrets",
              Disruption.NONE,
              Set.of(),
              new SecretsAction.GenerateKey(first, target)));
    }
    Set<String> generated = steps.stream().map(Step::id).collect(Collectors.toSet());
    masters
        .states()
        .forEach((master, state) -> {
          boolean repairs = repairsApiServer(master, state) && !restartsAnyway.test(master);
          if (repairs || !state.providers().containsAll(required)) {
            steps.add(
                Steps.onNode(
                    KEYS,
                    master,
                    reason,
                    "write the encryption keys to "
                        + EncryptionFile.PATH
                        + (repairs ? ", and restart kube-apiserver" : ""),
                    repairs ? Disruption.NODE : Disruption.NONE,
                    generated,
                    new SecretsAction.SetProviders(
                        master,
                        distributed(state),
                        repairs ? Restart.IMMEDIATELY : Restart.NEVER)));
          }
        });
    return steps;
  }

  /** Whether the API server may be down because it is missing a key. */
  private boolean repairsApiServer(NodeSpec master, EncryptionState state) {
    List<String> usable = state.loaded().isEmpty() ? state.providers() : state.loaded();
    return state.isConfigured()
        && !facts.isReady(master)
        && (usable.isEmpty() || !usable.containsAll(stored.orElse(Map.of()).keySet()));
  }

  /** A master's providers after step 1. The one that writes does not change. */
  private List<String> distributed(EncryptionState state) {
    if (state.providers().containsAll(required)) {
      return state.providers();
    }
    String writer =
        Stream.concat(Stream.of(state), masters.states().values().stream())
            .flatMap(one -> Stream.concat(one.providers().stream(), one.loaded().stream()))
            .findFirst()
            .orElse(IDENTITY);
    Set<String> kept = new TreeSet<>(required);
    if (stored.isEmpty()) {
      // any of its keys may still be in use
      kept.addAll(state.providers());
    }
    return Providers.ordered(writer, kept);
  }

  /** A warning if the change of the encryption has to wait for an unreachable master. */
  public Optional<Problem> postponement() {
    return unreachable().isEmpty() || changes(_ -> false, Set.of()).isEmpty()
        ? Optional.empty()
        : Optional.of(
            Problem.warning(
                SecretsError.ENCRYPTION_INCOMPLETE,
                "secrets",
                "the encryption of Secrets cannot change while these masters are unreachable: "
                    + unreachable(),
                Message.of(
                    "Bring these masters back, or replace or remove them. Then run %s again.",
                    mainstay("apply"))));
  }

  private String unreachable() {
    return facts.uninspected(spec.masters()).stream()
        .map(master -> master.name().value())
        .collect(Collectors.joining(", "));
  }

  /**
   * The steps of the phase {@link #SWITCH}, which run in sequence. There are none while a master is
   * unreachable, because its API server could not read what the others write.
   *
   * @param restartsAnyway as in {@link #distribute}
   * @param after the steps after which all masters have joined and are healthy
   */
  public List<Step<Action>> switchOver(Predicate<NodeSpec> restartsAnyway, Set<String> after) {
    return unreachable().isEmpty() ? changes(restartsAnyway, after) : List.of();
  }

  private List<Step<Action>> changes(Predicate<NodeSpec> restartsAnyway, Set<String> after) {
    List<NodeSpec> loading = new ArrayList<>();
    List<NodeSpec> switching = new ArrayList<>();
    List<NodeSpec> cleaning = new ArrayList<>();
    List<String> finished = Providers.ordered(target, List.of());
    masters
        .states()
        .forEach((master, state) -> {
          List<String> file = distributed(state);
          List<String> loaded =
              restartsAnyway.test(master) || repairsApiServer(master, state)
                  ? file
                  : state.loaded();
          if (!loaded.containsAll(required)) {
            loading.add(master);
          }
          if (!file.getFirst().equals(target)
              || (loaded.containsAll(required) && !loaded.getFirst().equals(target))) {
            switching.add(master);
          }
          if (!Set.copyOf(finished).containsAll(file) || !finished.containsAll(required)) {
            cleaning.add(master);
          }
        });
    // a master that joins in this plan copies the configuration of any other master
    List<NodeSpec> joining =
        spec.masters().stream().filter(master -> !facts.isNode(master)).toList();
    Stream.of(switching, cleaning)
        .filter(list -> !list.isEmpty())
        .forEach(list -> list.addAll(joining));
    if (!loading.isEmpty() && switching.contains(loading.getLast())) {
      // all others can read by then, so one restart is enough for this master
      NodeSpec last = loading.removeLast();
      switching.remove(last);
      switching.addFirst(last);
    }

    List<Step<Action>> steps = new ArrayList<>();
    for (NodeSpec master : loading) {
      List<String> file = distributed(Objects.requireNonNull(masters.states().get(master)));
      steps.add(
          restart(
              "load",
              master,
              "can decrypt Secrets with any of the encryption keys",
              file,
              last(steps, after)));
    }
    for (NodeSpec master : switching) {
      steps.add(
          restart(
              "switch",
              master,
              Providers.isKey(target)
                  ? "encrypts with key " + Providers.number(target)
                  : "stores Secrets unencrypted",
              Providers.ordered(target, required),
              last(steps, after)));
    }
    boolean isUnverified = stored.isEmpty() && facts.api().isPresent();
    if (!switching.isEmpty() || !cleaning.isEmpty() || outdatedSecrets() > 0 || isUnverified) {
      steps.add(rewrite(last(steps, after)));
    }
    Set<String> rewritten = last(steps, after);
    for (NodeSpec master : cleaning) {
      steps.add(
          Steps.onNode(
              SWITCH + "/retire",
              master,
              reason,
              "remove the old keys from " + EncryptionFile.PATH,
              Disruption.NONE,
              rewritten,
              new SecretsAction.SetProviders(master, finished, Restart.NEVER)));
    }
    return steps;
  }

  private int outdatedSecrets() {
    return stored.orElse(Map.of()).entrySet().stream()
        .filter(entry -> !entry.getKey().equals(target))
        .mapToInt(Map.Entry::getValue)
        .sum();
  }

  private Step<Action> restart(
      String stage, NodeSpec master, String effect, List<String> providers, Set<String> after) {
    return Steps.onNode(
        SWITCH + "/" + stage,
        master,
        reason,
        "restart kube-apiserver so that it " + effect,
        spec.masters().size() <= 2 ? Disruption.CONTROL_PLANE : Disruption.NODE,
        after,
        new SecretsAction.SetProviders(master, providers, Restart.ROLLING));
  }

  private Step<Action> rewrite(Set<String> after) {
    return Steps.onCluster(
        SWITCH + "/rewrite",
        reason,
        (Providers.isKey(target)
                ? "encrypt all Secrets with key " + Providers.number(target)
                : "decrypt all Secrets")
            + ", and verify them in etcd",
        after,
        new SecretsAction.RewriteSecrets(target));
  }

  private static Set<String> last(List<Step<Action>> steps, Set<String> otherwise) {
    return steps.isEmpty() ? otherwise : Set.of(steps.getLast().id());
  }

  private static String secrets(int count) {
    return count == 1 ? "1 Secret" : count + " Secrets";
  }
}
