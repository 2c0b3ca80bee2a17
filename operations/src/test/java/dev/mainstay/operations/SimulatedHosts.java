package dev.mainstay.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeApi;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.cluster.fixture.ScriptOutputs;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Channel;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.SshError;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;
import org.awaitility.Awaitility;

/**
 * Mutable: the hosts of a healthy cluster. They keep the lock, the Nodes and the stage of a
 * restore. Other scripts succeed without an effect.
 */
final class SimulatedHosts implements Hosts {
  /** A script that was not a query. */
  record Call(String node, HostScript script, boolean wasLocked) {}

  final List<Call> calls = new CopyOnWriteArrayList<>();
  final List<String> runRecords = new CopyOnWriteArrayList<>();
  final Map<String, FakeHost> machines = new ConcurrentHashMap<>();
  final Map<String, String> lockOwners = new ConcurrentHashMap<>();
  final Set<String> unreachable = ConcurrentHashMap.newKeySet();
  final Set<String> unregistered = ConcurrentHashMap.newKeySet();
  final Set<String> missingImage = ConcurrentHashMap.newKeySet();

  /** By master: the ID, the snapshot's digest and the stage of its restore. */
  final Map<String, String> restores = new ConcurrentHashMap<>();

  /** Runs before each script. The script fails without an effect if this returns true. */
  volatile BiPredicate<String, HostScript> fails = (_, _) -> false;

  volatile boolean isApiReachable = true;

  private final Set<Thread> lockHolders = ConcurrentHashMap.newKeySet();
  private final ClusterSpec spec;
  private final Bundle bundle;
  private final ClusterApi api;

  SimulatedHosts(ClusterSpec spec, Bundle bundle) {
    this.spec = spec;
    this.bundle = bundle;
    this.api = Fixture.api(spec, bundle);
    spec.nodes().forEach(node -> reach(node, Stage.PROVISIONED));
  }

  void reach(NodeSpec node, Stage stage) {
    FakeHost empty = new FakeHost(node);
    machines.put(node.name().value(), stage == Stage.EMPTY ? empty : empty.at(stage, spec, bundle));
  }

  /** The nodes on which {@code script} has succeeded, sorted. */
  List<String> ran(HostScript script) {
    return calls.stream().filter(call -> call.script() == script).map(Call::node).sorted().toList();
  }

  /** Closes the connections that hold the lock, and waits until the run can notice that. */
  void dropLock() {
    lockHolders.forEach(Thread::interrupt);
    Awaitility.await().until(() -> lockHolders.stream().noneMatch(Thread::isAlive));
  }

  @Override
  public Host login(NodeSpec node) {
    if (unreachable.contains(node.name().value())) {
      throw new Failure.Unreachable(
          SshError.SSH_HOST_UNREACHABLE, node.label(), "no route to host", "", true);
    }
    return new Host() {
      @Override
      public NodeSpec node() {
        return node;
      }

      @Override
      public String fingerprint() {
        return "SHA256:" + node.name();
      }

      @Override
      public Output query(RemoteCommand command) {
        return respond(node, command);
      }

      @Override
      public Output run(RemoteCommand command) {
        if (HostScript.of(command) == HostScript.RECORD_RUN) {
          runRecords.add(command.arguments().getLast());
          return new Output(0, "", "");
        }
        Output output = respond(node, command);
        if (output.isSuccess()) {
          calls.add(new Call(node.name().value(), HostScript.of(command), !lockOwners.isEmpty()));
        }
        return output;
      }

      @Override
      public Output run(RemoteCommand command, OutputStream stdout) {
        try {
          return HostScript.of(command) == HostScript.LOCK
              ? lock(node.name().value(), command, stdout)
              : run(command);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }

      @Override
      public Channel open(int port, Duration deadline) {
        throw new AssertionError("no tunnel is expected");
      }
    };
  }

  private Output lock(String node, RemoteCommand command, OutputStream stdout) throws IOException {
    String owner = lockOwners.putIfAbsent(node, command.arguments().getFirst());
    if (owner != null) {
      stdout.write((owner + "\n").getBytes(UTF_8));
      return new Output(75, "", "");
    }
    lockHolders.add(Thread.currentThread());
    stdout.write("locked\n".getBytes(UTF_8));
    command.stdin().writeTo(stdout);
    lockOwners.remove(node);
    return new Output(0, "", "");
  }

  private Output respond(NodeSpec node, RemoteCommand command) {
    String name = node.name().value();
    HostScript script = HostScript.of(command);
    if (fails.test(name, script)) {
      return new Output(1, "", "simulated failure");
    }
    if (script == HostScript.API_RESPONDS && !isApiReachable) {
      return new Output(75, "", "no response");
    }
    change(node, script, command.arguments());
    FakeHost machine = Objects.requireNonNull(machines.get(name));
    String stdout =
        switch (script) {
          case OBSERVE_HOST ->
              (missingImage.contains(name)
                      ? Reports.text("images", "image")
                          + Reports.text(
                              "/etc/kubernetes/manifests/kube-apiserver.yaml",
                              "image: " + Fixture.PAUSE)
                      : "")
                  + ScriptOutputs.of(machine)
                      .replace("clock 0", "clock " + System.currentTimeMillis());
          case OBSERVE_CLUSTER ->
              ScriptOutputs.of(
                  Fixture.withNodes(
                      api,
                      api.nodes().stream()
                          .filter(one -> !unregistered.contains(shortName(one.name())))
                          .toList()));
          case OBSERVE_ETCD ->
              machine.stage == Stage.EMPTY
                  ? "end ok"
                  : String.join(
                      "\n",
                      "stage " + machine.stage.word(),
                      "cluster-id " + Fixture.ID,
                      "data 1",
                      restores.containsKey(name) ? "restore " + restores.get(name) : "",
                      "end ok");
          case CERTIFICATES -> "end\n";
          case READ_API, WRITE_API ->
              new FakeApi()
                  .answer("(GET|PATCH) /api/v1/nodes/[^/]+", 200, "{}")
                  .list(".*/(persistentvolumes|persistentvolumeclaims|poddisruptionbudgets|pods)")
                  .list(".*/(nodes|configmaps|deployments|statefulsets|customresourcedefinitions)")
                  .list(
                      "/api/v1/namespaces/kube-system/pods", "{\"spec\": {\"nodeName\": \"any\"}}")
                  .respond(input(command))
                  .stdout();
          default -> "";
        };
    return new Output(0, stdout, "");
  }

  private static String input(RemoteCommand command) {
    ByteArrayOutputStream input = new ByteArrayOutputStream();
    try {
      command.stdin().writeTo(input);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return input.toString(UTF_8);
  }

  private void change(NodeSpec node, HostScript script, List<String> arguments) {
    String name = node.name().value();
    switch (script) {
      case REGISTER -> unregistered.remove(name);
      case DELETE_NODES -> arguments.forEach(deleted -> unregistered.add(shortName(deleted)));
      case RESET -> reach(node, Stage.EMPTY);
      case INIT -> {
        reach(node, Stage.JOINED);
        isApiReachable = true;
      }
      case START_STATIC_PODS -> missingImage.remove(name);
      case PREPARE -> restores.put(name, arguments.get(0) + " " + arguments.get(1) + " prepared");
      case STOP -> advance(name, "stopped");
      case SWAP -> advance(name, "swapped");
      case START -> advance(name, "started");
      case FINISH -> advance(name, "done");
      case UNDO -> restores.remove(name);
      default -> {}
    }
  }

  private void advance(String master, String stage) {
    restores.computeIfPresent(master, (_, state) -> state.replaceFirst("\\w+$", stage));
  }

  private static String shortName(String node) {
    return node.split("\\.", 2)[0];
  }

  @Override
  public void close() {}
}
