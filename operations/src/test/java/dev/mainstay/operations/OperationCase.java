package dev.mainstay.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** Runs operations with the real planner, lock, engine and journal on {@link SimulatedHosts}. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class OperationCase {
  static final String FILE =
      """
      name: demo
      kubernetes: 1.36.3
      secrets: {encrypt: false}
      network: {plugin: none}
      masters: {m1: 10.77.0.11, m2: 10.77.0.12, m3: 10.77.0.13}
      workers: {w1: 10.77.0.21, w2: 10.77.0.22}
      """;
  static final List<String> MASTERS = List.of("m1", "m2", "m3");

  final Path directory;
  final SimulatedHosts hosts;
  final List<String> notes = new CopyOnWriteArrayList<>();
  String file = FILE;
  StopSignal stop = new StopSignal();
  Consumer<PlanResult> afterPlan = _ -> {};
  private final Bundle bundle;

  OperationCase(Path directory) throws IOException {
    this.directory = directory;
    bundle = Fixture.filledBundle(directory);
    hosts = new SimulatedHosts(spec(FILE), bundle);
  }

  static ClusterSpec spec(String text) {
    return ClusterFile.decode(text, Path.of("cluster.yaml"), Path.of("")).spec().orElseThrow();
  }

  static Set<NodeName> nodes(String... names) {
    return Stream.of(names).map(NodeName::new).collect(Collectors.toSet());
  }

  ManagedCluster cluster() {
    return new ManagedCluster(
        directory.resolve("cluster.yaml"),
        spec(file),
        _ -> hosts,
        (_, _) -> bundle,
        Clock.systemUTC());
  }

  RunResult run(Operation operation) throws InterruptedException {
    return run(operation, Approval.AUTOMATIC);
  }

  RunResult run(Operation operation, Approval approval) throws InterruptedException {
    stop = new StopSignal();
    return operation.run(
        approval,
        new RunObserver() {
          @Override
          public void note(Message message) {
            notes.add(message.toString());
          }

          @Override
          public void finished(PlanResult result) {

            afterPlan.accept(result);
          }
        },
        stop);
  }

  /** Each recorded run as {@code COMMAND: RESULT}. */
  List<String> journal() {
    return new RunHistory(cluster())
        .list().stream().map(run -> RunHistory.command(run) + ": " + run.result()).toList();
  }

  void failOn(String node, HostScript script) {
    hosts.fails = (on, ran) -> on.equals(node) && ran == script;
  }

  void stopFailing() {
    hosts.fails = (_, _) -> false;
  }

  void during(HostScript script, Runnable event) {
    hosts.fails =
        (_, ran) -> {
          if (ran == script) {
            event.run();
          }
          return false;
        };
  }

  void assertRefused(Operation operation, String code) {
    assertRefused(operation, Approval.AUTOMATIC, code);
  }

  /** The operation must fail with {@code code} before it changes or records anything. */
  void assertRefused(Operation operation, Approval approval, String code) {
    List<SimulatedHosts.Call> calls = List.copyOf(hosts.calls);
    List<String> journal = journal();
    assertThatThrownBy(() -> run(operation, approval))
        .isInstanceOfSatisfying(
            Failure.class,
            failure -> assertThat(failure.code().id()).as(failure.text()).isEqualTo(code));
    assertThat(hosts.calls).isEqualTo(calls);
    assertThat(journal()).isEqualTo(journal);
  }

  void assertRespectsTheLock(Operation operation) throws InterruptedException {
    hosts.lockOwners.put("m3", "ann@desk");
    assertThat(operation.plan().plan().steps()).isNotEmpty();
    assertRefused(operation, "cluster-locked");
    assertThat(hosts.calls).isEmpty();
    assertThat(hosts.lockOwners.remove("m3")).isEqualTo("ann@desk");
  }

  @AfterEach
  void theLockIsReleased() {
    assertThat(hosts.lockOwners).isEmpty();
  }
}
