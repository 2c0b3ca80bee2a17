package dev.mainstay.ssh.mina;

import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.KnownHosts;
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

/** Holds a host to the key that is pinned for its node. */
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
    NodeSpec node = login.node;
    String label = node.label();
    String shown = KeyUtils.getFingerPrint(key);
    login.fingerprint = shown;
    if (login.trusted.revoke(presented)) {
      login.refusal =
          new Failure.Unreachable(
              label,
              "its host key " + shown + " is marked @revoked in your known_hosts",
              "give the host a new key, or check that this is the right host",
              false);
      return false;
    }
    if (!login.pinned.isEmpty()) {
      if (login.pinned.stream().anyMatch(expected -> KeyUtils.compareKeys(expected, key))) {
        return true;
      }
      login.refusal =
          Failure.Unreachable.provenOther(
              label,
              "another machine answers: its host key is "
                  + shown
                  + ", pinned for "
                  + node.name()
                  + " is "
                  + login.pinned.stream()
                      .map(KeyUtils::getFingerPrint)
                      .collect(Collectors.joining(" or ")),
              "nothing was changed. If the address is wrong, mend it in the file. If a node was"
                  + " reinstalled, or another machine is to take its place: mainstay apply"
                  + " --replace NAME. If it only got a new host key: remove the line '"
                  + node.name()
                  + " ...' from "
                  + knownHosts.file());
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
          label,
          "its host key " + shown + " is not known yet" + conflict,
          "compare it with the host's own (there: ssh-keygen -lf"
              + " /etc/ssh/ssh_host_ed25519_key.pub). Then answer yes on a terminal, pass"
              + " --accept-new-host-keys, or "
              + (login.isJumpHost()
                  ? "log in once with ssh, which adds it to your known_hosts"
                  : "write what is in that file as hostKey into the cluster file"),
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
          label,
          "the pinned host key is not a public key: " + key,
          "write it as in known_hosts: ssh-ed25519 AAAA...",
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
}
