package dev.mainstay.operations.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.ScriptOutputs;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.operations.simulation.World.Machine;
import dev.mainstay.ssh.Channel;
import dev.mainstay.ssh.GeneratedKey;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.SshError;
import dev.mainstay.ssh.Stdin;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts of a {@link World}. Each script has its effect there in one piece, or none. A script
 * that is not listed succeeds without an effect.
 */
record SimulatedHosts(World world, Bundle bundle) implements Hosts {
  private static final String LOGIN_KEY = newKey();
  private static final Map<String, String> NAMES =
      Stream.of(
              """
              lock/lock lock/joined lock/members observe/observe observe/cluster stored/description
              discovery/identify certificates/certificates servers/new-key servers/switch-key
              hosts/delivery/receive hosts/files/configure nodes/join/credentials nodes/join/init
              nodes/join/join nodes/join/joined-worker nodes/join/serve steps/kubeadm-reset
              steps/remove-member steps/apply-manifest steps/delete-nodes steps/register
              steps/members-healthy nodes/drain/drain nodes/drain/evict
              nodes/drain/replicas api/read api/write
              nodes/remove/retire-master nodes/remove/return-master nodes/remove/remove-members
              nodes/remove/reset etcd/backups etcd/read-backup etcd/receive-backup verify/image
              certificates/recovery-tokens
              """
                  .strip()
                  .split("\\s+", -1))
          .collect(Collectors.toMap(Scripts::script, name -> name));

  static String newKey() {
    return GeneratedKey.create().publicKey().replaceFirst(" \\S+$", "");
  }

  @Override
  public Optional<String> loginKey(NodeSpec node) {
    return Optional.of(LOGIN_KEY);
  }

  @Override
  public Host login(NodeSpec node) {
    synchronized (world) {
      machineAt(node);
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
      public Output run(RemoteCommand command) {
        String script = NAMES.getOrDefault(command.script(), "other");
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        try {
          (script.equals("hosts/delivery/receive") ? Stdin.EMPTY : command.stdin()).writeTo(input);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }

        synchronized (world) {
          world.request(script);
          Output output =
              respond(machineAt(node), node, script, command.arguments(), input.toString(UTF_8));
          world.schedule();
          world.rules.afterRequest();
          return output;
        }
      }

      @Override
      public Output run(RemoteCommand command, OutputStream stdout) {
        try {
          if ("lock/lock".equals(NAMES.get(command.script()))) {
            return lock(node.name().value(), command, stdout);
          }
          Output output = run(command);
          stdout.write(output.stdout().getBytes(UTF_8));
          return output;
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

  private Machine machineAt(NodeSpec node) {
    Machine machine =
        world.machines.values().stream()
            .filter(one -> one.isRunning && one.address.equals(node.address().value()))
            .filter(one -> !one.hangsAtBoot)
            .findFirst()
            .orElseThrow(() ->
                new Failure.Unreachable(
                    SshError.SSH_HOST_UNREACHABLE, node.label(), "no route to host", "", true));
    if (!node.ssh().hostKey().orElse(machine.hostKey).equals(machine.hostKey)) {
      throw Failure.Unreachable.provenOther(
          SshError.HOST_KEY_CHANGED, node.label(), "another host key", "");
    }
    return machine;
  }

  private Output lock(String node, RemoteCommand command, OutputStream stdout) throws IOException {
    String owner = world.lockOwners.putIfAbsent(node, command.arguments().getFirst());
    stdout.write(((owner == null ? "locked" : owner) + "\n").getBytes(UTF_8));
    if (owner != null) {
      return new Output(75, "", "");
    }
    try {
      command.stdin().writeTo(stdout);
    } finally {
      world.lockOwners.remove(node);
    }
    return new Output(0, "", "");
  }

  private Output respond(
      Machine machine, NodeSpec node, String script, List<String> arguments, String input) {
    FakeHost host = machine.host != null ? machine.host : new FakeHost(node);
    SimulatedApi api = new SimulatedApi(world);
    if (script.equals("nodes/drain/drain") && !api.drain(arguments.getFirst())) {
      return new Output(76, "", "    a PodDisruptionBudget allows no eviction");
    }
    if (script.equals("api/read")) {
      return api.read(input);
    }
    if (script.equals("api/write")) {
      return api.write(input);
    }
    if (script.equals("verify/image")) {
      return new Output(1, "", "test pods are not simulated");
    }
    change(machine, host, script, arguments, input);
    api.change(script, arguments, input);
    return new Output(
        0,
        switch (script) {
          case "observe/observe" ->
              host.traces.stream().map(path -> "trace " + path + "\n").collect(Collectors.joining())
                  + ScriptOutputs.of(host)
                      .replace("clock 0", "clock " + System.currentTimeMillis());
          case "discovery/identify" ->
              machine.host == null ? "" : "hosts # BEGIN mainstay demo generation 1\n";
          case "stored/description" ->
              host.identity.map(its -> line("node", its.file().content())).orElse("")
                  + (host.ready ? line("description", api.configMap()) : "")
                  + "end\n";
          case "certificates/certificates" -> "end\n";
          case "certificates/recovery-tokens" -> "token\n".repeat(arguments.size());
          case "lock/joined" -> world.members.containsKey(machine.node) ? "yes" : "no";
          case "servers/new-key" -> machine.lastingKey;
          case "nodes/join/credentials" -> line("token -", "token") + line("ca -", "ca");
          case "etcd/backups" ->
              machine.backups.entrySet().stream()
                  .map(backup -> backup.getKey() + "\t" + backup.getValue() + "\n")
                  .collect(Collectors.joining());
          default -> api.query(script);
        },
        "");
  }

  static String line(String key, String text) {
    return key + " " + Base64.getEncoder().encodeToString(text.getBytes(UTF_8)) + "\n";
  }

  private void change(
      Machine machine, FakeHost host, String script, List<String> arguments, String input) {
    switch (script) {
      case "servers/switch-key" -> machine.hostKey = machine.lastingKey;
      case "hosts/delivery/receive" -> {
        machine.host = host;
        bundle.artifactsFor(host.node.role()).forEach(one -> host.artifacts.add(one.sha256()));
      }
      case "hosts/files/configure" -> {
        machine.host = host;
        input.lines().forEach(line -> write(host, line));
      }
      case "nodes/join/init", "nodes/join/join" -> {
        host.stage = Stage.JOINED;
        host.kubelet = "v1.36.3";
        if (script.endsWith("init")) {
          host.files.put(HostPaths.KUBELET_SETTINGS, HostFile.sha256(arguments.get(1)));
        }
        input.lines().forEach(line -> write(host, line));
        host.ready = machine.isMaster();
        host.traces.add("/etc/kubernetes/kubelet.conf");
        world.nodes.put(machine.node, new World.Node(machine.address));
        if (machine.isMaster()) {
          world.members.put(machine.node, ++world.lastId);
        } else {
          host.files.put(HostPaths.RECOVERY_TOKEN, "digest");
        }
      }
      case "nodes/join/joined-worker", "nodes/join/serve" -> {
        host.stage = Stage.PROVISIONED;
        host.settled = machine.address;
        if (machine.isMaster()) {
          host.files.put(ProxyConfig.PATH, HostFile.sha256(input));
        }
      }
      case "steps/register" -> world.nodes.put(machine.node, new World.Node(machine.address));
      case "steps/kubeadm-reset" -> {
        host.stage = Stage.EMPTY;
        host.ready = false;
        host.traces.clear();
      }
      case "nodes/remove/retire-master" -> {
        world.rules.beforeRemoval(machine.node);
        host.ready = false;
        host.traces.add(HostFacts.Traces.RETIRED);
      }
      case "nodes/remove/return-master" -> {
        host.ready = true;
        host.traces.remove(HostFacts.Traces.RETIRED);
      }
      case "nodes/remove/reset" -> {
        world.rules.beforeReset(machine);
        machine.host = null;
        machine.backups.clear();
      }
      case "etcd/receive-backup" -> {
        if (arguments.getFirst().endsWith(".json")) {
          machine.backups.put(
              "/inherited/" + arguments.getFirst().replace(".json", ""), input.replace("\n", ""));
        }
      }
      default -> {}
    }
  }

  private static void write(FakeHost host, String line) {
    String[] words = line.split(" ", 3);
    String path = words[1];
    String text = new String(Base64.getDecoder().decode(words[2]), UTF_8);
    if (words[0].equals("absent")) {
      host.files.remove(path);
    } else if (path.equals("/etc/hosts")) {
      host.hostsFile = text;
    } else {
      host.files.put(path, HostFile.sha256(text));
    }
    if (path.endsWith("/node.json")) {
      host.identity = NodeIdentity.parse(text);
    }
    if (path.matches(".*[.](service|timer)") && !words[0].equals("absent")) {
      host.units.put(path.replaceAll(".*/|[.]service", ""), "active enabled");
    }
  }

  @Override
  public void close() {}
}
