package dev.mainstay.e2e.providers;

import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.ssh.Channel;
import dev.mainstay.ssh.GeneratedKey;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.SshError;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Mutable: machines that have only host keys and a stored configuration. Hundreds of runs would
 * take too long on real ones.
 */
final class SimulatedHosts implements Machines, Hosts {
  static final String LOGIN_KEY = newKey();

  /** The address that every login comes from. */
  static final String SOURCE = "198.51.100.7";

  /** The key that each running machine presents, by node name. */
  final Map<String, String> keys = new ConcurrentHashMap<>();

  /** If present, all machines have Kubernetes. */
  volatile Optional<ClusterSpec> stored = Optional.empty();

  volatile boolean isApiDown;

  /** The machines without Kubernetes, although {@link #stored} is present. */
  final Set<String> empty = ConcurrentHashMap.newKeySet();

  volatile boolean ignoresUserData;

  /** For a provider that boots nothing. */
  volatile boolean acceptsAnyLogin;

  /** How many more boots a machine needs until it has its private interface, by node name. */
  final Map<String, Integer> missingInterfaces = new ConcurrentHashMap<>();

  final List<String> reboots = new CopyOnWriteArrayList<>();

  /** The machines on which cloud-init is disabled. */
  final Set<String> withoutCloudInit = ConcurrentHashMap.newKeySet();

  private final Map<String, String> lastingKeys = new ConcurrentHashMap<>();
  private final AtomicInteger addresses = new AtomicInteger();

  private static String newKey() {
    return withoutComment(GeneratedKey.create().publicKey());
  }

  private static String withoutComment(String key) {
    return key.substring(0, key.lastIndexOf(' '));
  }

  @Override
  public String boot(String name, String userData, String address) {
    keys.putIfAbsent(
        name.split("\\.", 2)[0],
        ignoresUserData
            ? newKey()
            : withoutComment(
                StandIn.JSON
                    .readTree(userData.split("\n", 2)[1])
                    .at("/ssh_keys/ed25519_public")
                    .asString()));
    return address.isEmpty() ? "10.0.0." + (2 + addresses.getAndIncrement() % 250) : address;
  }

  @Override
  public void stop(String name) {
    keys.remove(name.split("\\.", 2)[0]);
  }

  @Override
  public void delete(String name) {
    stop(name);
  }

  @Override
  public Optional<String> loginKey(NodeSpec node) {
    return Optional.of(LOGIN_KEY);
  }

  @Override
  public Host login(NodeSpec node) {
    String key = keys.get(node.name().value());
    if (!node.hasMachine() || (key == null && !acceptsAnyLogin)) {
      throw new Failure.Unreachable(
          SshError.SSH_HOST_UNREACHABLE, node.label(), "no response", "", true);
    }
    if (!acceptsAnyLogin && !node.ssh().hostKey().orElseThrow().equals(key)) {
      throw Failure.Unreachable.provenOther(
          SshError.HOST_KEY_CHANGED, node.label(), "another host key", "");
    }
    return new Host() {
      @Override
      public NodeSpec node() {
        return node;
      }

      @Override
      public String fingerprint() {
        return "";
      }

      @Override
      public Output run(RemoteCommand command) {
        return command.script().equals(Scripts.script("servers/await-address"))
                && missingInterfaces.getOrDefault(node.name().value(), 0) > 0
            ? new Output(1, "", "no interface has the address")
            : new Output(0, output(node, command.script()), "");
      }

      @Override
      public Output run(RemoteCommand command, OutputStream stdout) {
        throw new UnsupportedOperationException();
      }

      @Override
      public Channel open(int port, Duration deadline) {
        throw new UnsupportedOperationException();
      }
    };
  }

  private String output(NodeSpec node, String script) {
    String name = node.name().value();
    if (script.equals(Scripts.script("servers/new-key"))) {
      return lastingKeys.computeIfAbsent(name, _ -> newKey());
    }
    if (script.equals(Scripts.script("servers/switch-key"))) {
      keys.put(name, lastingKeys.get(name));
    }
    if (script.equals(Scripts.script("servers/reboot"))) {
      reboots.add(name);
      missingInterfaces.merge(name, -1, Integer::sum);
    }
    if (script.equals(Scripts.script("servers/disable-cloud-init"))) {
      withoutCloudInit.add(name);
    }
    if (script.equals(Scripts.script("servers/logins/source"))) {
      return "source " + SOURCE + "\n";
    }
    if (stored.isEmpty() || empty.contains(name)) {
      return "end\n";
    }
    if (script.equals(Scripts.script("discovery/identify"))) {
      return "hosts # BEGIN mainstay demo generation 1\n";
    }
    if (isApiDown || !script.equals(Scripts.script("stored/description"))) {
      return "";
    }
    String document =
        StandIn.JSON.writeValueAsString(Map.of("file", ClusterFileText.of(stored.orElseThrow())));
    return "node %s\ndescription %s\nend\n"
        .formatted(
            encode(new NodeIdentity("id", "demo", name, node.role().word(), "")),
            encode(Map.of("data", Map.of("cluster.json", document))));
  }

  private static String encode(Object value) {
    return Base64.getEncoder().encodeToString(StandIn.JSON.writeValueAsBytes(value));
  }

  @Override
  public void close() {}
}
