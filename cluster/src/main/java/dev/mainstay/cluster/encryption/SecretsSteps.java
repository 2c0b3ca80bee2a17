package dev.mainstay.cluster.encryption;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.encryption.SecretsAction.Restart;
import dev.mainstay.cluster.facts.EncryptionState;
import dev.mainstay.cluster.nodes.reconfigure.RestartMaster;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Mutable: runs the steps that change how Secrets are encrypted. Keys travel between masters
 * through the memory of this process and standard input, like the CA keys when a master joins.
 */
final class SecretsSteps {
  private static final Duration SHORT = Duration.ofMinutes(1);
  private static final Duration WRITING = Duration.ofMinutes(12);
  private static final Duration REWRITING = Duration.ofHours(2);

  private final ClusterSpec spec;
  private final RemoteScripts remote;
  private final ControlPlane controlPlane;
  private final ClusterFacts facts;

  /** A master that has the key, by the key's name. */
  private final Map<String, NodeSpec> sources = new ConcurrentHashMap<>();

  /** The full names of the keys that this run has generated, by their names in the plan. */
  private final Map<String, String> generated = new ConcurrentHashMap<>();

  SecretsSteps(
      ClusterSpec spec, ClusterFacts facts, RemoteScripts remote, ControlPlane controlPlane) {
    this.spec = spec;
    this.remote = remote;
    this.controlPlane = controlPlane;
    this.facts = facts;
    MasterKeys.of(spec, facts)
        .states()
        .forEach((master, state) -> state.keys().forEach(key -> sources.putIfAbsent(key, master)));
  }

  /** Runs {@code action}, and returns whether it changed anything. */
  boolean run(SecretsAction action, Progress progress) throws InterruptedException {
    return switch (action) {
      case SecretsAction.GenerateKey(NodeSpec master, String name) -> generate(master, name);
      case SecretsAction.SetProviders(NodeSpec master, List<String> providers, Restart restart) ->
          setProviders(master, providers.stream().map(this::fullName).toList(), restart, progress);
      case SecretsAction.RewriteSecrets(String provider) -> rewrite(fullName(provider));
    };
  }

  private String fullName(String provider) {
    return generated.getOrDefault(provider, provider);
  }

  private boolean generate(NodeSpec master, String name) throws InterruptedException {
    String key =
        remote
            .run(
                master,
                "generating an encryption key",
                "encryption/generate-key",
                List.of(String.valueOf(Providers.number(name))),
                WRITING)
            .strip()
            .lines()
            .toList()
            .getLast();
    generated.put(name, key);
    sources.put(key, master);
    return true;
  }

  private boolean setProviders(
      NodeSpec master, List<String> providers, Restart restart, Progress progress)
      throws InterruptedException {
    if (restart == Restart.ROLLING
        && !inspect(master).providers().stream()
            .limit(1)
            .toList()
            .equals(providers.subList(0, 1))) {
      progress.at("checking the keys of the other masters");
      for (NodeSpec other : spec.masters()) {
        if (!other.equals(master)) {
          ensureReads(other, providers.getFirst());
        }
      }
    }
    boolean changed =
        remote
            .feed(
                master,
                "writing the encryption configuration",
                "encryption/set-providers",
                export(providers),
                providers,
                WRITING)
            .contains("changed");
    if (restart == Restart.NEVER || Providers.satisfy(inspect(master).loaded(), providers)) {
      return changed;
    }

    new RestartMaster(
            master,
            List.of(),
            Set.of("kube-apiserver"),
            Optional.empty(),
            restart == Restart.IMMEDIATELY)
        .run(spec, facts, remote, progress);
    if (!Providers.satisfy(inspect(master).loaded(), providers)) {
      throw notLoaded(master, "the new encryption configuration");
    }
    return true;
  }

  private void ensureReads(NodeSpec master, String provider) throws InterruptedException {
    EncryptionState state = inspect(master);
    if (!state.providers().contains(provider) || !state.loaded().contains(provider)) {
      throw notLoaded(master, "the encryption provider " + provider);
    }
  }

  private static Failure notLoaded(NodeSpec master, String what) {
    return new Failure.Failed(
        SecretsError.ENCRYPTION_KEYS_DIFFER,
        "the API server on %s has not loaded %s".formatted(master.name(), what),
        Message.of(
            "Run %s to check the masters, then run the same command again.", mainstay("status")));
  }

  private EncryptionState inspect(NodeSpec master) throws InterruptedException {
    String output =
        remote.run(
            master,
            "inspecting the encryption configuration",
            "encryption/state",
            List.of(),
            SHORT);
    return EncryptionState.parse(KeyedLines.parse(output), "");
  }

  /** The provider lines of the keys among {@code providers}. */
  private Secret export(List<String> providers) throws InterruptedException {
    Map<NodeSpec, List<String>> bySource =
        providers.stream()
            .filter(Providers::isKey)
            .collect(Collectors.groupingBy(key -> Objects.requireNonNull(sources.get(key), key)));
    StringBuilder lines = new StringBuilder();
    for (Map.Entry<NodeSpec, List<String>> source : bySource.entrySet()) {
      Output output =
          remote.tryRun(source.getKey(), "encryption/export-keys", source.getValue(), SHORT);
      if (!output.isSuccess()) {
        // standard output may contain keys, so it must not become part of the message
        throw RemoteScripts.failure(
            source.getKey(),
            "reading the encryption keys",
            new Output(output.exit(), "", output.stderr()));
      }
      lines.append(output.stdout());
    }
    return Secret.of(lines.toString());
  }

  private boolean rewrite(String provider) throws InterruptedException {
    // an API server that still wrote with another provider would invalidate the verification
    for (NodeSpec master : spec.masters()) {
      if (!Providers.satisfy(inspect(master).loaded(), List.of(provider))) {
        throw notLoaded(master, "the new encryption configuration");
      }
    }
    return remote
        .run(
            controlPlane.readyMaster(),
            "rewriting the Secrets",
            "encryption/rewrite",
            List.of(provider),
            REWRITING)
        .contains("changed");
  }
}
