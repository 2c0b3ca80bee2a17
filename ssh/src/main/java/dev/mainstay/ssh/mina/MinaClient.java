package dev.mainstay.ssh.mina;

import dev.mainstay.ssh.mina.crypto.KeyExchanges;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import org.apache.sshd.client.ClientBuilder;
import org.apache.sshd.client.ClientFactoryManager;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKey;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.client.session.ClientSessionImpl;
import org.apache.sshd.client.session.SessionFactory;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.io.IoSession;
import org.apache.sshd.common.io.nio2.Nio2ServiceFactoryFactory;
import org.apache.sshd.common.keyprovider.KeyIdentityProvider;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionListener;
import org.apache.sshd.common.util.threads.ThreadUtils;
import org.apache.sshd.core.CoreModuleProperties;

/** Configures MINA's SSH client. What differs from host to host comes from each {@link Login}. */
final class MinaClient {
  /** How many logins may be in progress at the same time. */
  static final int LOGIN_WINDOW = 64;

  private MinaClient() {}

  /** A client that is not started yet. */
  static SshClient create(HostKeys hostKeys) {
    // the JDK's AES uses the processor's own instructions, Bouncy Castle's does not
    System.setProperty("org.apache.sshd.security.provider.BC.Cipher", "none");
    SshClient ssh = ClientBuilder.builder().keyExchangeFactories(KeyExchanges.offered()).build();
    ssh.setCipherFactories(
        ssh.getCipherFactories().stream()
            .sorted((a, b) -> Boolean.compare(isGcm(b.getName()), isGcm(a.getName())))
            .toList());
    ssh.setHostConfigEntryResolver(HostConfigEntryResolver.EMPTY);
    ssh.setKeyIdentityProvider(KeyIdentityProvider.EMPTY_KEYS_PROVIDER);
    ssh.setFilePasswordProvider(FilePasswordProvider.EMPTY);
    // a list of its own: a user's certificate is welcome, and the session's list leaves them out
    ssh.setUserAuthFactories(
        List.of(
            new UserAuthPublicKeyFactory(ssh.getSignatureFactories()) {
              @Override
              public UserAuthPublicKey createUserAuth(ClientSession session) {
                Login login = Login.of(session);
                return login == null
                    ? new UserAuthPublicKey(getSignatureFactories())
                    : new OfferedKeys(getSignatureFactories(), login);
              }
            }));
    ssh.setSessionFactory(
        new SessionFactory(ssh) {
          @Override
          protected ClientSessionImpl doCreateSession(IoSession io) throws Exception {
            return new NamedSession(getClient(), io);
          }
        });
    ssh.setServerKeyVerifier((session, address, key) -> hostKeys.verify(session, key));
    ssh.addSessionListener(
        new SessionListener() {
          @Override
          public void sessionCreated(Session session) {
            if (session instanceof ClientSession clientSession) {
              HostKeys.ask(clientSession);
            }
          }

          @Override
          public void sessionPeerIdentificationLine(
              Session session, String line, List<String> before) {
            Login login = session instanceof ClientSession ours ? Login.of(ours) : null;
            if (login != null) {
              login.isMet = line.startsWith("SSH-");
              login.greeting = line;
            }
          }
        });
    // Each unreachable host occupies a thread. A fixed pool would keep them all while autopilot is
    // idle.
    ssh.setIoServiceFactoryFactory(
        new Nio2ServiceFactoryFactory(() -> ThreadUtils.newCachedThreadPool("io")));
    // as OpenSSH does, treat a host with an invalid certificate as one with a plain key
    CoreModuleProperties.ABORT_ON_INVALID_CERTIFICATE.set(ssh, false);
    CoreModuleProperties.TCP_NODELAY.set(ssh, true);
    CoreModuleProperties.SOCKET_KEEPALIVE.set(ssh, true);
    CoreModuleProperties.IDLE_TIMEOUT.set(ssh, Duration.ZERO);
    CoreModuleProperties.NIO2_READ_TIMEOUT.set(ssh, Duration.ZERO);
    // a host that died in the middle is noticed after 3 unanswered beats
    CoreModuleProperties.HEARTBEAT_NO_REPLY_MAX.set(ssh, 3);
    CoreModuleProperties.HEARTBEAT_REQUEST.set(ssh, "keepalive@mainstay.dev");
    CoreModuleProperties.HEARTBEAT_INTERVAL.set(ssh, Duration.ofSeconds(5));
    return ssh;
  }

  /**
   * A session that reports the host's name as its connect address, because MINA compares that
   * address with the principals of a host certificate.
   */
  private static final class NamedSession extends ClientSessionImpl {
    NamedSession(ClientFactoryManager client, IoSession io) throws Exception {
      super(client, io);
    }

    @Override
    public SocketAddress getConnectAddress() {
      Login login = Login.of(this);
      return login == null
          ? super.getConnectAddress()
          : InetSocketAddress.createUnresolved(
              login.destination.trustedKeys().host(), login.destination.port());
    }
  }

  private static boolean isGcm(String cipher) {
    return cipher.endsWith("gcm@openssh.com");
  }
}
