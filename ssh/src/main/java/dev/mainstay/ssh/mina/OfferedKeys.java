package dev.mainstay.ssh.mina;

import dev.mainstay.ssh.config.Destination.Identities;
import java.io.IOException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.sshd.client.auth.pubkey.KeyPairIdentity;
import org.apache.sshd.client.auth.pubkey.PublicKeyIdentity;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKey;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.NamedFactory;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.apache.sshd.common.session.SessionContext;
import org.apache.sshd.common.signature.Signature;
import org.apache.sshd.common.signature.SignatureFactoriesManager;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Mutable: the keys of one login, in the order in which they are offered. sshd accepts only six
 * attempts, so configured keys come before the agent's other keys. All are tried on one connection,
 * because servers penalize connections that end without a login (PerSourcePenalties).
 */
final class OfferedKeys extends UserAuthPublicKey {
  private final Login login;
  private final List<PublicKey> offered = new ArrayList<>();
  private @Nullable List<PublicKey> inAgent;

  OfferedKeys(List<NamedFactory<Signature>> factories, Login login) {
    super(factories);
    this.login = login;
  }

  /** Lazy: the agent may ask a person, so it is only contacted when a key of its own is next. */
  @Override
  protected Iterator<PublicKeyIdentity> createPublicKeyIterator(
      ClientSession session, SignatureFactoriesManager manager) {
    List<Supplier<List<PublicKeyIdentity>>> groups = new ArrayList<>();
    login.keys.forEach(key -> groups.add(() -> ofFile(key, session, manager)));
    if (!login.destination.identities().only()) {
      groups.add(login.first == Login.First.AGENT ? 0 : groups.size(), this::ofAgent);
    }
    return groups.stream()
        .flatMap(group -> group.get().stream())
        .filter(identity -> isNew(identity.getKeyIdentity().getPublic()))
        .iterator();
  }

  /** The server sends this request only for a key that it accepts. */
  @Override
  protected boolean processAuthDataRequest(ClientSession session, String service, Buffer buffer)
      throws Exception {
    boolean isSigned = super.processAuthDataRequest(session, service, buffer);
    PublicKey key = current.getKeyIdentity().getPublic();
    if (isSigned && !(key instanceof OpenSshCertificate)) {
      Buffer encoded = new ByteArrayBuffer();
      encoded.putRawPublicKey(key);
      login.acceptedKeys.add(
          KeyUtils.getKeyType(key)
              + " "
              + Base64.getEncoder().encodeToString(encoded.getCompactData()));
    }
    return isSigned;
  }

  private boolean isNew(PublicKey key) {
    return !UserKnownHosts.contains(offered, key) && offered.add(key);
  }

  /** A key's certificates, then the key itself. The agent signs where the file cannot. */
  private List<PublicKeyIdentity> ofFile(
      PrivateKeys.Key key, ClientSession session, SignatureFactoriesManager manager) {
    if (key.pair().isPresent()) {
      KeyPair pair = key.pair().get();
      return Stream.concat(key.certificates().stream(), Stream.of(pair.getPublic()))
          .<PublicKeyIdentity>map(
              shown -> new KeyPairIdentity(manager, session, new KeyPair(shown, pair.getPrivate())))
          .toList();
    }
    List<PublicKey> held =
        agentKeys().stream()
            .filter(one ->
                UserKnownHosts.contains(
                    key.publicKey().stream().toList(), UserKnownHosts.plain(one)))
            .toList();
    return held.isEmpty()
        ? List.of()
        : Stream.concat(
                key.certificates().stream()
                    .map(shown -> new InAgent(login, shown, held.getFirst())),
                held.stream().map(one -> new InAgent(login, one, one)))
            .map(PublicKeyIdentity.class::cast)
            .toList();
  }

  /** The agent's keys, each after the certificates that ssh_config names for it. */
  private List<PublicKeyIdentity> ofAgent() {
    Identities identities = login.destination.identities();
    List<PublicKey> certificates =
        Stream.concat(
                identities.certificates().stream()
                    .flatMap(file -> PrivateKeys.publicKey(file).stream()),
                login.keys.stream().flatMap(key -> key.certificates().stream()))
            .toList();
    List<PublicKeyIdentity> all = new ArrayList<>();
    for (PublicKey held : agentKeys()) {
      certificates.stream()
          .filter(one -> KeyUtils.compareKeys(UserKnownHosts.plain(one), held))
          .forEach(shown -> all.add(new InAgent(login, shown, held)));
      all.add(new InAgent(login, held, held));
    }
    return all;
  }

  /** Empty where there is no agent, or it has exited since the run began. */
  private List<PublicKey> agentKeys() {
    if (inAgent == null) {
      inAgent = new ArrayList<>();
      Optional<UnixAgent> agent =
          login.destination.identities().agent().flatMap(UnixAgent::connect);
      login.agent = agent.orElse(null);
      try {
        if (agent.isPresent()) {
          for (Map.Entry<PublicKey, String> entry : agent.get().getIdentities()) {
            inAgent.add(entry.getKey());
          }
        }
      } catch (IOException gone) {
        // the key files are all that is left
        inAgent.clear();
      }
    }
    return inAgent;
  }

  /**
   * A key in the SSH agent. The server receives {@code shown}, which is the key or its certificate,
   * and the agent signs with {@code held}.
   */
  private record InAgent(Login login, PublicKey shown, PublicKey held)
      implements PublicKeyIdentity {
    private static final String CERTIFICATE = "-cert-v01@openssh.com";

    @Override
    public KeyPair getKeyIdentity() {
      return new KeyPair(shown, null);
    }

    @Override
    public Map.Entry<String, byte[]> sign(SessionContext session, String algorithm, byte[] data)
        throws IOException {
      UnixAgent agent = login.agent;
      if (agent == null) {
        throw new IOException("the SSH agent is not connected");
      }
      boolean isHeldAsShown = KeyUtils.getKeyType(held).equals(KeyUtils.getKeyType(shown));
      String asked =
          isHeldAsShown
              ? algorithm
              : algorithm.replace(CERTIFICATE, algorithm.startsWith("sk-") ? "@openssh.com" : "");
      // MINA expects the algorithm of the certificate, and agents report that of its key
      return Map.entry(algorithm, agent.sign(session, held, asked, data).getValue());
    }
  }
}
