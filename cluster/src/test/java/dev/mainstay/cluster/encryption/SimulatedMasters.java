package dev.mainstay.cluster.encryption;

import static dev.mainstay.cluster.facts.EncryptionState.IDENTITY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.components.EncryptionFile;
import java.util.ArrayList;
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
 * Mutable: a model of masters and their etcd that runs the steps of a plan. After each write and
 * each restart, it asserts that every API server can read all Secrets.
 */
final class SimulatedMasters {
  final Map<String, List<String>> files = new TreeMap<>();

  /** A master without an entry runs its API server without the flag. */
  final Map<String, List<String>> loaded = new TreeMap<>();

  final Set<String> keys = new TreeSet<>();
  final Set<String> stored = new TreeSet<>();
  final Set<String> unreachable = new TreeSet<>();
  final Set<String> down = new TreeSet<>();
  int restarts;
  private final ClusterSpec spec;
  private final Bundle bundle;
  private int budget;

  SimulatedMasters(ClusterSpec spec, Bundle bundle) {
    this.spec = spec;
    this.bundle = bundle;
    stored.add(IDENTITY);
  }

  /** All masters have loaded {@code providers}, and the first one wrote all Secrets. */
  SimulatedMasters with(String... providers) {
    for (NodeSpec master : spec.masters()) {
      files.put(master.name().value(), List.of(providers));
      loaded.put(master.name().value(), List.of(providers));
    }
    Stream.of(providers).filter(Providers::isKey).forEach(keys::add);
    stored.clear();
    stored.add(providers[0]);
    return this;
  }

  ClusterFacts facts() {
    List<HostFacts> hosts = new ArrayList<>();
    for (NodeSpec master : spec.masters()) {
      String name = master.name().value();
      FakeHost host = new FakeHost(master).at(Stage.PROVISIONED, spec, bundle);
      host.ready = !down.contains(name);
      host.runtime =
          Reports.runtime(
              Map.of(
                  "encryption-providers",
                  files.getOrDefault(name, List.of()),
                  "encryption-loaded",
                  loaded.getOrDefault(name, List.of()),
                  "encryption-key",
                  List.copyOf(keys)),
              loaded.containsKey(name)
                  ? Map.of(
                      "kube-apiserver",
                      "    - --encryption-provider-config=" + EncryptionFile.PATH + "\n")
                  : Map.of());
      if (!unreachable.contains(name)) {
        hosts.add(host.facts());
      }
    }
    return Fixture.facts(hosts, Optional.of(Fixture.api(spec, bundle)));
  }

  Optional<Map<String, Integer>> counts() {
    return Optional.of(stored.stream().collect(Collectors.toMap(provider -> provider, _ -> 1)));
  }

  /** Runs at most {@code operations} writes and restarts, and returns whether the plan finished. */
  boolean run(PlanEncryption plan, int operations) {
    budget = operations;
    Set<String> withoutFlag = new TreeSet<>();
    spec.masters().stream()
        .map(master -> master.name().value())
        .filter(name -> !loaded.containsKey(name))
        .forEach(withoutFlag::add);
    Predicate<NodeSpec> amended = master -> withoutFlag.contains(master.name().value());
    plan.distribute(amended).forEach(this::run);
    withoutFlag.forEach(this::restart);
    plan.switchOver(amended, Set.of()).forEach(this::run);
    return budget >= 0;
  }

  private void run(Step<Action> step) {
    switch ((SecretsAction) step.action()) {
      case SecretsAction.GenerateKey generate -> operate(() -> keys.add(generate.name()));
      case SecretsAction.SetProviders set -> {
        operate(() -> files.put(step.node(), set.providers()));
        if (set.restart() != SecretsAction.Restart.NEVER
            && !Providers.satisfy(loaded.getOrDefault(step.node(), List.of()), set.providers())) {
          restart(step.node());
        }
      }
      case SecretsAction.RewriteSecrets _ -> operate(stored::clear);
    }
  }

  private void restart(String master) {
    operate(() -> {
      loaded.put(master, Objects.requireNonNull(files.get(master)));
      restarts++;
    });
  }

  private void operate(Runnable operation) {
    if (--budget < 0) {
      return;
    }
    operation.run();
    List<List<String>> running =
        spec.masters().stream()
            .map(master -> loaded.getOrDefault(master.name().value(), List.of(IDENTITY)))
            .toList();
    running.forEach(providers -> stored.add(providers.getFirst()));
    running.forEach(reader -> assertThat(reader).containsAll(stored));
    // any master may reboot at any time, and then loads its file
    for (String rebooted : loaded.keySet()) {
      List<String> file = Objects.requireNonNull(files.get(rebooted));
      assertThat(file).containsAll(stored);
      for (NodeSpec master : spec.masters()) {
        String other = master.name().value();
        if (!other.equals(rebooted)) {
          assertThat(loaded.getOrDefault(other, List.of(IDENTITY))).contains(file.getFirst());
          assertThat(files.getOrDefault(other, file)).contains(file.getFirst());
        }
      }
    }
  }
}
