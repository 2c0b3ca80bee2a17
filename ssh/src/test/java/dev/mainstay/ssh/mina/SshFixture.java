package dev.mainstay.ssh.mina;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.KnownHosts;
import dev.mainstay.ssh.Secret;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.sshd.common.config.keys.writer.openssh.OpenSSHKeyPairResourceWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Keys, SSH servers on loopback and clients, which are closed after each test. */
@Timeout(600)
abstract class SshFixture {
  static final String ED25519 = "ssh-ed25519";
  static final String ECDSA = "ecdsa-sha2-nistp256";
  static final NodeName M1 = new NodeName("m1");

  @TempDir Path folder = Path.of("");
  final List<AutoCloseable> open = new ArrayList<>();
  Path userKey = Path.of("");
  KeyPair user = new KeyPair(null, null);
  KeyPair hostKey = user;
  KnownHosts known = new KnownHosts(folder);

  @BeforeEach
  void makeKeys() throws Exception {
    user = TestServer.key(ED25519);
    userKey = writeKey("user", user);
    hostKey = TestServer.key(ED25519);
    known = new KnownHosts(folder.resolve("known_hosts"));
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable one : open.reversed()) {
      one.close();
    }
  }

  Path writeKey(String name, KeyPair pair) throws IOException, GeneralSecurityException {
    Path file = folder.resolve(name);
    try (OutputStream out =
        Files.newOutputStream(
            Files.createFile(
                file,
                PosixFilePermissions.asFileAttribute(
                    PosixFilePermissions.fromString("rw-------"))))) {
      OpenSSHKeyPairResourceWriter.INSTANCE.writePrivateKey(pair, "test", null, out);
    }
    return file;
  }

  TestServer server(KeyPair... hostKeys) throws IOException {
    TestServer server =
        TestServer.start(
            Files.createTempDirectory(folder, "server"),
            hostKeys.length == 0 ? new KeyPair[] {hostKey} : hostKeys);
    server.accept(user.getPublic());
    open.add(server);
    return server;
  }

  MinaHosts hosts(HostKeyPolicy policy) {
    return hosts(policy, Optional.empty(), Optional.empty());
  }

  MinaHosts hosts(HostKeyPolicy policy, Optional<Secret> sudoPassword, Optional<Path> agent) {
    MinaHosts hosts =
        new MinaHosts(known, policy, sudoPassword, agent, folder.resolve("no-usual-keys"));
    open.add(hosts);
    return hosts;
  }

  SshSpec ssh(int port) {
    return new SshSpec("root", Optional.of(userKey), port, Optional.empty(), Optional.empty());
  }

  /** How a port of 127.0.0.1 is reached through {@code jump}. */
  SshSpec through(SshSpec.Jump jump, int port) {
    return new SshSpec("root", Optional.of(userKey), port, Optional.of(jump), Optional.empty());
  }

  SshSpec.Jump jump(int port) {
    return new SshSpec.Jump(
        "127.0.0.1", "jumper", port, Optional.of(userKey), SshSpec.Defaults.NONE);
  }

  static NodeSpec node(SshSpec ssh) {
    return new NodeSpec(M1, Role.MASTER, new Address("127.0.0.1"), ssh);
  }

  NodeSpec node(TestServer server) {
    return node(ssh(server.port()));
  }

  NodeSpec node(TestServer server, String account) {
    return node(
        new SshSpec(
            account, Optional.of(userKey), server.port(), Optional.empty(), Optional.empty()));
  }

  static Failure.Unreachable refusal(MinaHosts hosts, NodeSpec node) {
    Failure.Unreachable failure =
        catchThrowableOfType(Failure.Unreachable.class, () -> hosts.login(node));
    assertThat(failure).isNotNull();
    assertThat(failure.exitCode()).isEqualTo(4);
    assertThat(failure).hasMessageStartingWith("m1 (127.0.0.1): ");
    return failure;
  }

  interface Waiting {
    void run() throws InterruptedException;
  }

  /** Runs in {@code thread}, whose end it remembers. */
  record Started(Thread thread, CompletableFuture<Throwable> end) {
    static Started run(Waiting waiting) {
      CompletableFuture<Throwable> end = new CompletableFuture<>();
      return new Started(
          Thread.ofVirtual()
              .start(() -> {
                try {
                  waiting.run();
                  end.complete(new AssertionError("it ended by itself"));
                } catch (InterruptedException | RuntimeException ended) {
                  end.complete(ended);
                }
              }),
          end);
    }

    Throwable interrupt() throws Exception {
      thread.interrupt();
      return end.get(10, TimeUnit.SECONDS);
    }
  }

  /** Mutable: counts who connects, and sends them off. */
  static final class Hangup implements AutoCloseable {
    final AtomicInteger attempts = new AtomicInteger();
    final ServerSocket listener;

    Hangup(int port) throws IOException {
      listener = new ServerSocket(port, 50, InetAddress.ofLiteral("127.0.0.1"));
      Thread.ofVirtual()
          .start(() -> {
            try {
              while (true) {
                Socket one = listener.accept();
                attempts.incrementAndGet();
                one.close();
              }
            } catch (IOException closed) {
              // the test is over
            }
          });
    }

    @Override
    public void close() throws IOException {
      listener.close();
    }
  }
}
