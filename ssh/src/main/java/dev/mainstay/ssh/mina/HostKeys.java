package dev.mainstay.ssh.mina;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.KnownHosts;
import dev.mainstay.ssh.SshError;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.NamedFactory;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.signature.Signature;

/** Verifies that a host presents the key that is pinned for its node. */
final class HostKeys {
  private final KnownHosts knownHosts;
  private final HostKeyPolicy policy;
  private final UserKnownHosts userKnownHosts = new UserKnownHosts();

  HostKeys(KnownHosts knownHosts, HostKeyPolicy policy) {
    this.knownHosts = knownHosts;
    this.policy = policy;
  }

  /** The keys of which a host has to have one; none where it is not known yet. */
  List<PublicKey> pinned(NodeSpec node) {
    return node.ssh().hostKey().map(List::of).orElseGet(() -> knownHosts.find(node)).stream()
        .map(key -> parse(key, node.label()))
        .toList();
  }

  /** What the user already trusts. For a host with a pinned key, only revocations matter. */
  UserKnownHosts.Entries trusted(Login login) {
    return login.pinned.isEmpty()
        ? userKnownHosts.find(login.destination.trustedKeys())
        : userKnownHosts.findRevoked(login.destination.trustedKeys());
  }

  boolean verify(ClientSession session, PublicKey presented) {
    PublicKey key = UserKnownHosts.plain(presented);
    Login login = Login.of(session);
    if (login == null) {
      return false;
    }
    if (login.isProbe) {
      // MINA has already verified the host's signature of the key exchange.
      login.proven = key;
      return false;
    }
    NodeSpec node = login.node;
    String label = node.label();
    String shown = KeyUtils.getFingerPrint(key);
    login.fingerprint = shown;
    if (login.trusted.revoke(presented)) {
      login.refusal =
          new Failure.Unreachable(
              SshError.HOST_KEY_REVOKED,
              label,
              "its SSH host key " + shown + " is marked @revoked in your known_hosts",
              "Check that this is the right host. If it is, generate a new host key on it.",
              false);
      return false;
    }
    if (!login.pinned.isEmpty()) {
      if (login.pinned.stream().anyMatch(expected -> KeyUtils.compareKeys(expected, key))) {
        return true;
      }
      login.refusal = wrongKey(login, key);
      return false;
    }
    if (login.trusted.vouchFor(presented)) {
      login.vouched = key;
      return true;
    }
    // a person may have to be asked, for which this thread and the login's deadline do not wait
    login.unknown = key;
    return false;
  }

  /** Pins the key of a host that is met for the first time, if the policy trusts it. */
  void meet(Login login, PublicKey key) {
    NodeSpec node = login.node;
    String label = node.label();
    if (isPinned(node, key)) {
      return; // it may have been replaced, and was not (or this is the machine that it was)
    }
    String shown = KeyUtils.getFingerPrint(key);
    String conflict =
        login.trusted.keys().isEmpty()
            ? ""
            : " (your known_hosts has a different key for " + login.trusted.host() + ")";
    String fingerprint = KeyUtils.getKeyType(key) + " " + shown + conflict;
    if (!(conflict.isEmpty()
        ? policy.accepts(node, fingerprint)
        : policy.acceptsDespiteConflict(node, fingerprint))) {
      throw new Failure.Unreachable(
          SshError.HOST_KEY_UNKNOWN,
          label,
          "its SSH host key " + shown + " is not trusted yet" + conflict,
          "Compare the fingerprint with the output of `ssh-keygen -lf"
              + " /etc/ssh/ssh_host_ed25519_key.pub` on the host. If they match, trust the key in"
              + " one of these ways: run the command in a terminal and confirm the prompt, pass"
              + " `--accept-new-host-keys`, or "
              + (login.isJumpHost()
                  ? "log in once with `ssh` to add the key to your known_hosts."
                  : "set hostKey in the cluster file to the content of that .pub file."),
          false);
    }
    pin(node, key);
  }

  void pin(NodeSpec node, PublicKey key) {
    if (!isPinned(node, key)) {
      knownHosts.pin(node.name(), PublicKeyEntry.toString(key));
    }
  }

  private boolean isPinned(NodeSpec node, PublicKey key) {
    return knownHosts
        .pinned(node.name())
        .filter(pinned -> KeyUtils.compareKeys(parse(pinned, node.label()), key))
        .isPresent();
  }

  private static PublicKey parse(String key, String label) {
    try {
      PublicKey parsed = PublicKeyEntry.parsePublicKeyEntry(key).resolvePublicKey(null, null, null);
      // earlier versions pinned a host's certificate where it had one
      return UserKnownHosts.plain(parsed);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException broken) {
      throw new Failure.Unreachable(
          SshError.PINNED_KEY_INVALID,
          label,
          "the pinned host key is not a valid public key: " + key,
          "Write the key as in known_hosts: the key type, such as ssh-ed25519, and then the Base64"
              + " key.",
          false);
    }
  }

  /**
   * Asks a host for a key of a type that is pinned or trusted, since it may have several. A
   * certificate changes with each renewal, so it is only requested where a CA has to vouch for a
   * host that is not pinned yet.
   */
  static void ask(ClientSession session) {
    List<NamedFactory<Signature>> asked = new ArrayList<>(session.getSignatureFactories());
    Login login = Login.of(session);
    if (login == null || login.trusted.authorities().isEmpty()) {
      asked.removeIf(algorithm -> algorithm.getName().contains("-cert-v01@"));
    }
    if (login != null) {
      List<PublicKey> known = login.pinned.isEmpty() ? login.trusted.keys() : login.pinned;
      asked.sort(Comparator.comparing(algorithm -> !signsAny(algorithm.getName(), known)));
    }
    session.setSignatureFactories(asked);
  }

  private static boolean signsAny(String algorithm, List<PublicKey> keys) {
    return keys.stream()
        .map(KeyUtils::getKeyType)
        .anyMatch(type ->
            algorithm.equals(type)
                || (type.equals("ssh-rsa") && algorithm.startsWith("rsa-sha2-")));
  }

  private Failure.Unreachable wrongKey(Login login, PublicKey key) {
    NodeSpec node = login.node;
    String shown = KeyUtils.getFingerPrint(key);
    List<String> owners = knownHosts.namesOf(PublicKeyEntry.toString(key));
    // Cloned machines share a key, which then identifies none of them.
    if (owners.size() == 1 && !owners.contains(node.name().value()) && !login.isJumpHost()) {
      String owner = owners.getFirst();
      return Failure.Unreachable.provenOther(
          SshError.HOST_KEY_CHANGED,
          node.label(),
          "%s holds the address of %s: the SSH host key at this address is %s, which is pinned for %s"
              .formatted(owner, node.name(), shown, owner),
          Message.of(
              "Nothing was changed. If the hosts have new addresses, correct them in the cluster"
                  + " file. Otherwise, remove the address %s from %s: check `ip address` there, and"
                  + " the address pools of your DHCP server and load balancers.",
              node.address(), owner));
    }
    return Failure.Unreachable.provenOther(
        SshError.HOST_KEY_CHANGED,
        node.label(),
        "a different machine responds at this address: its SSH host key is %s, but the key pinned for %s is %s"
            .formatted(
                shown,
                node.name(),
                login.pinned.stream()
                    .map(KeyUtils::getFingerPrint)
                    .collect(Collectors.joining(" or "))),
        adviceForChangedKey(login));
  }

  private Message adviceForChangedKey(Login login) {
    NodeName name = login.node.name();
    Message reinstalled =
        login.isJumpHost()
            ? Message.from("If the jump host was reinstalled or its host key changed,")
            : Message.of(
                "If the host was reinstalled or replaced, run %s. If only its host key changed,",
                mainstay("apply --replace " + name));
    return Message.of(
        "Nothing was changed. If the address is wrong, correct it in the cluster file. %s remove"
            + " the line that starts with \"%s \" from %s.",
        reinstalled, name, knownHosts.file());
  }
}
