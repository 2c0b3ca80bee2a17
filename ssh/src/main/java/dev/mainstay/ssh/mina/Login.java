package dev.mainstay.ssh.mina;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.config.Destination;
import java.security.PublicKey;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.AttributeRepository;
import org.jspecify.annotations.Nullable;

/**
 * Mutable: the state of one login attempt. It is attached to the session so that the host key can
 * be verified.
 */
final class Login {
  static final AttributeRepository.AttributeKey<Login> KEY =
      new AttributeRepository.AttributeKey<>();

  /** Which keys a login offers first. By default, sshd allows only six attempts. */
  enum First {
    KEY_FILE,
    AGENT
  }

  final NodeSpec node;
  final Destination destination;
  final String user;
  final List<PublicKey> pinned; // one of them is its own; none: it is not known yet
  final First first;

  /** What the user's known_hosts files have for this host. */
  volatile UserKnownHosts.Entries trusted = UserKnownHosts.Entries.NONE;

  volatile List<PrivateKeys.Key> keys = List.of();

  final List<String> acceptedKeys = new CopyOnWriteArrayList<>();

  /** A key that the user's known_hosts vouches for, to be pinned after the login. */
  volatile @Nullable PublicKey vouched;

  volatile @Nullable UnixAgent agent;

  /**
   * Whether the connection ends after the key exchange, which stores the key in {@link #proven}.
   */
  volatile boolean isProbe;

  volatile @Nullable PublicKey proven;

  /** Whether the server has said which SSH it speaks, and what it said before or instead. */
  volatile boolean isMet;

  volatile String greeting = "";
  @Nullable Failure refusal;
  @Nullable PublicKey unknown;
  String fingerprint = "";

  Login(NodeSpec node, Destination destination, String user, List<PublicKey> pinned, First first) {
    this.node = node;
    this.destination = destination;
    this.user = user;
    this.pinned = pinned;
    this.first = first;
  }

  static @Nullable Login of(ClientSession session) {
    AttributeRepository context = session.getConnectionContext();
    return context == null ? null : context.getAttribute(KEY);
  }

  /**
   * The host to connect to. A node that is specified by name is reached at the address that the
   * name was resolved to, unless the login goes through a proxy or a tunnel on loopback.
   */
  String host() {
    boolean isResolved =
        node.ssh().address().isEmpty() && node.ssh().name().isPresent() && node.hasKnownAddress();
    return isResolved && destination.proxy().isEmpty() && !isLoopback(destination.hostName())
        ? node.address().value()
        : destination.hostName();
  }

  private static boolean isLoopback(String host) {
    return host.equals("localhost") || Address.parse(host).filter(Address::isLoopback).isPresent();
  }

  boolean isJumpHost() {
    return node.name().equals(MinaHosts.jumpName(destination.alias(), destination.port()));
  }

  /** {@code host:port}, for messages. */
  String endpoint() {
    return Address.parse(host()).map(Address::inUrl).orElse(host()) + ":" + destination.port();
  }
}
