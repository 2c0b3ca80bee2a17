package dev.mainstay.ssh.mina;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KeyMatches;
import dev.mainstay.ssh.KnownHosts;
import dev.mainstay.ssh.Passphrases;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.SshError;
import dev.mainstay.ssh.config.Destination;
import dev.mainstay.ssh.config.Destinations;
import dev.mainstay.ssh.config.SshConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.config.keys.PublicKeyEntry;

/**
 * Mutable: all SSH logins of one process, which share one MINA client.
 *
 * <p>Host keys are looked up by node name, never by address. A host that moved is therefore still
 * verified, and a different machine at its address is rejected.
 */
public final class MinaHosts implements Hosts {
  private static final Duration AGAIN = Duration.ofSeconds(5);
  private static final int JUMP_NAME_LENGTH = 42;

  private final SshUser user;
  private final SshClient client;
  private final Dialer dialer;
  private final KeyScan scan;
  private final Semaphore window = new Semaphore(MinaClient.LOGIN_WINDOW);
  // by all that is known of them: a machine and the one that takes its name may both be met
  private final Map<NodeSpec, MinaHost> hosts = new ConcurrentHashMap<>();
  private final Map<Object, Missed> missed = new ConcurrentHashMap<>();
  private final Map<Destination, MinaHost> jumps = new ConcurrentHashMap<>();

  /** A failed login and its time, from {@link System#nanoTime}. */
  private record Missed(Failure.Unreachable failure, long nanos) {}

  /** Starts a client with no login yet. */
  public MinaHosts(KnownHosts knownHosts, SshUser user) {
    HostKeys hostKeys = new HostKeys(knownHosts, user.policy());
    this.user = user;
    this.client = MinaClient.create(hostKeys);
    this.dialer =
        new Dialer(
            client, hostKeys, new PrivateKeys(user.passphrases(), user.storedKeys()), this::jump);
    this.scan = new KeyScan(dialer, user.destinations());
    client.start();
  }

  /**
   * Starts a client that never asks for a passphrase.
   *
   * @param sudoPassword for accounts that may not use sudo without one
   * @param agentSocket the socket of the user's SSH agent; one that nobody answers at is left out,
   *     as OpenSSH does: a terminal may well outlive its agent
   * @param userKeys the user's {@code ~/.ssh}, with keys, config and known_hosts
   */
  public MinaHosts(
      KnownHosts knownHosts,
      HostKeyPolicy policy,
      Optional<Secret> sudoPassword,
      Optional<Path> agentSocket,
      Path userKeys) {
    this(
        knownHosts,
        new SshUser(
            new Destinations(SshConfig.of(userKeys, environmentWith(agentSocket))),
            policy,
            Passphrases.NONE,
            sudoPassword));
  }

  private static Map<String, String> environmentWith(Optional<Path> agentSocket) {
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.put("SSH_AUTH_SOCK", agentSocket.map(Path::toString).orElse(""));
    return environment;
  }

  /**
   * A client that logs in as the user of this process would: with the SSH agent and the
   * configuration in {@code ~/.ssh}, and with a sudo that asks for no password.
   *
   * @param home where the keys of known hosts are kept
   */
  public static MinaHosts ofUser(ClusterHome home, HostKeyPolicy policy) {
    home.keepOutOfGit();
    return ofUser(new KnownHosts(home.knownHosts()), policy);
  }

  /** The same client for the given host keys. */
  public static MinaHosts ofUser(KnownHosts hostKeys, HostKeyPolicy policy) {
    return new MinaHosts(
        hostKeys,
        policy,
        Optional.empty(),
        Optional.ofNullable(System.getenv("SSH_AUTH_SOCK"))
            .filter(socket -> !socket.isBlank())
            .map(Path::of),
        Path.of(System.getProperty("user.home"), ".ssh"));
  }

  @Override
  public Host login(NodeSpec node) throws InterruptedException {
    if (!node.hasMachine()) {
      throw new Failure.Unreachable(
          SshError.NODE_WITHOUT_SERVER,
          node.name().value(),
          "no server is known for this node",
          Message.of("Run %s to see which servers are missing.", mainstay("plan")),
          false);
    }
    MinaHost known = hosts.get(node);
    if (known != null) {
      known.session();
      return known;
    }
    window.acquire();
    try {
      MinaHost host = new MinaHost(node, () -> openUnlessMissed(node), user.sudoPassword());
      host.session();
      hosts.put(node, host);
      return host;
    } finally {
      window.release();
    }
  }

  @Override
  public KeyMatches findKeys(List<NodeSpec> nodes, List<Address> addresses)
      throws InterruptedException {
    KeyMatches matches = scan.find(nodes, addresses);
    // A host that has just responded is worth another login.
    missed
        .keySet()
        .removeIf(host ->
            host instanceof NodeSpec node
                && matches
                    .addresses()
                    .getOrDefault(node.name(), List.of())
                    .contains(node.address()));
    return matches;
  }

  @Override
  public Optional<String> loginKey(NodeSpec node) {
    return new PrivateKeys(user.passphrases(), user.storedKeys())
        .load(user.destinations().of(node).identities(), true, node.name().value()).stream()
            .flatMap(key -> key.publicKey().stream())
            .map(PublicKeyEntry::toString)
            .findFirst();
  }

  /** A host that is off takes the whole deadline to say so: not once for each who asks. */
  private Connections.Opened openUnlessMissed(NodeSpec node) throws InterruptedException {
    throwIfMissed(node);
    try {
      return dialer.open(node, user.destinations().of(node));
    } catch (Failure.Unreachable failure) {
      if (failure.isRetryable()) {
        missed.put(node, new Missed(failure, System.nanoTime()));
      }
      throw failure;
    }
  }

  /** The session to a jump host, which all hosts behind it share. */
  private ClientSession jump(Destination destination) throws InterruptedException {
    return jumps
        .computeIfAbsent(
            destination,
            _ -> {
              NodeSpec node = jumpNode(destination);
              return new MinaHost(node, () -> openJump(node, destination), Optional.empty());
            })
        .session();
  }

  /** Remembers every failure, so that it is not repeated for each node behind the jump host. */
  private Connections.Opened openJump(NodeSpec node, Destination destination)
      throws InterruptedException {
    throwIfMissed(destination);
    try {
      return dialer.open(node, destination);
    } catch (Failure.Unreachable failure) {
      missed.put(destination, new Missed(failure, System.nanoTime()));
      throw failure;
    }
  }

  private void throwIfMissed(Object host) {
    Missed last = missed.get(host);
    if (last != null && System.nanoTime() - last.nanos() < AGAIN.toNanos()) {
      throw last.failure();
    }
  }

  private static NodeSpec jumpNode(Destination jump) {
    NodeName name = jumpName(jump.alias(), jump.port());
    SshSpec ssh = SshSpec.DEFAULT.withAddress(Optional.of(jump.alias()));
    return Address.parse(jump.hostName())
        .map(address -> new NodeSpec(name, Role.WORKER, address, ssh))
        .orElseGet(() -> NodeSpec.withUnknownAddress(name, Role.WORKER, ssh));
  }

  /** The name under which a jump host's key is pinned. */
  static NodeName jumpName(String alias, int port) {
    String host = alias.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
    String fitting =
        host.length() <= JUMP_NAME_LENGTH
            ? host
            : host.substring(0, JUMP_NAME_LENGTH) + "-" + Integer.toHexString(alias.hashCode());
    return new NodeName("jump-" + fitting + "-" + port);
  }

  @Override
  public void close() {
    hosts.values().forEach(MinaHost::close);
    jumps.values().forEach(MinaHost::close);
    client.stop();
  }
}
