package dev.mainstay.ssh.mina;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.LineOutput;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.sshd.certificate.OpenSshCertificateBuilder;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class MinaHostsIT extends SshFixture {

  @Test
  void logsInWithAKeyFile() throws Exception {
    TestServer server = server();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    assertThat(host.label()).isEqualTo("m1 (127.0.0.1)");
    assertThat(host.fingerprint()).isEqualTo(KeyUtils.getFingerPrint(hostKey.getPublic()));
    Output output = host.run(RemoteCommand.of("echo out; echo err >&2; exit 7"));
    assertThat(output).isEqualTo(new Output(7, "out\n", "err\n"));
  }

  @Test
  void oneLoginServesManyCommandsAtOnce() throws Exception {
    TestServer server = server();
    MinaHosts hosts = hosts(HostKeyPolicy.ACCEPT_NEW);
    Host host = hosts.login(node(server));
    List<Thread> threads = new ArrayList<>();
    List<String> said = java.util.Collections.synchronizedList(new ArrayList<>());
    for (int i = 0; i < 8; i++) {
      String word = "w" + i;
      threads.add(
          Thread.ofVirtual()
              .start(() -> {
                try {
                  said.add(host.run(RemoteCommand.of("echo \"$1\"", word)).stdout().strip());
                } catch (InterruptedException stopped) {
                  Thread.currentThread().interrupt();
                }
              }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(said).containsExactlyInAnyOrder("w0", "w1", "w2", "w3", "w4", "w5", "w6", "w7");
    assertThat(hosts.login(node(server))).isSameAs(host);
    assertThat(server.logins).hasValue(1);
  }

  /** Twenty workers that join at once all ask the same master. */
  @Test
  void moreCommandsAtOnceThanTheServerOpensSessionsGetAnotherConnection() throws Exception {
    TestServer server = server();
    server.maxSessions(3);
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    List<CompletableFuture<String>> said = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      String word = "w" + i;
      CompletableFuture<String> one = new CompletableFuture<>();
      said.add(one);
      Thread.ofVirtual()
          .start(() -> {
            try {
              one.complete(host.run(RemoteCommand.of("sleep 0.2; echo " + word)).stdout());
            } catch (InterruptedException | RuntimeException failed) {
              one.completeExceptionally(failed);
            }
          });
    }
    for (int i = 0; i < 20; i++) {
      assertThat(said.get(i).get(60, TimeUnit.SECONDS)).isEqualTo("w" + i + "\n");
    }
    assertThat(server.refused).hasPositiveValue();
    assertThat(server.logins).hasValueBetween(2, 4);
  }

  /** As the CIS benchmark wants it, while a command that holds the cluster's lock goes on. */
  @Test
  void aServerWithOneSessionOnEachConnectionRunsCommandsBesideALongOne() throws Exception {
    TestServer server = server();
    server.maxSessions(1);
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    CountDownLatch running = new CountDownLatch(1);
    Started holder =
        Started.run(() ->
            host.run(
                RemoteCommand.of("echo running; exec sleep 60"),
                new LineOutput(_ -> running.countDown())));
    assertThat(running.await(20, TimeUnit.SECONDS)).isTrue();
    for (int i = 0; i < 5; i++) {
      assertThat(host.run(RemoteCommand.of("echo out")).stdout()).isEqualTo("out\n");
    }
    assertThat(server.logins).hasValue(2);
    holder.interrupt();
  }

  @Test
  void aServerThatOpensNoSessionIsNamed() throws Exception {
    TestServer server = server();
    server.maxSessions(0);
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    assertThatThrownBy(() -> host.run(RemoteCommand.of("true")))
        .isInstanceOf(Failure.Unreachable.class)
        .hasMessageContaining("refuses to open a session for a command");
  }

  @Test
  void whoWaitsForACommandCanBeInterrupted() throws Exception {
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server()));
    CountDownLatch running = new CountDownLatch(1);
    Started waiting =
        Started.run(() ->
            host.run(
                RemoteCommand.of("echo running; exec sleep 60"),
                new LineOutput(_ -> running.countDown())));
    assertThat(running.await(20, TimeUnit.SECONDS)).isTrue();
    assertThat(waiting.interrupt()).isInstanceOf(InterruptedException.class);
    // the login is still good
    assertThat(host.run(RemoteCommand.of("echo out")).stdout()).isEqualTo("out\n");
  }

  /**
   * How {@code waiting} ends when it is interrupted once it waits for the word of {@code silent}.
   */
  private static Throwable interrupted(ServerSocket silent, Waiting waiting) throws Exception {
    Started started = Started.run(waiting);
    silent.setSoTimeout(10_000);
    try (Socket _ = silent.accept()) {
      return started.interrupt();
    }
  }

  @Test
  void whoLogsInCanBeInterruptedAndNothingIsHeldAgainstTheHost() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"))) {
      MinaHosts hosts = hosts(HostKeyPolicy.ACCEPT_NEW);
      NodeSpec direct = node(ssh(silent.getLocalPort()));
      NodeSpec behind = node(through(jump(silent.getLocalPort()), silent.getLocalPort()));
      for (NodeSpec node : List.of(direct, direct, behind, behind)) {
        assertThat(interrupted(silent, () -> hosts.login(node)))
            .isInstanceOf(InterruptedException.class);
      }
    }
  }

  @Test
  void hostsThatLiveAreReachedWhileManyAreSilent() throws Exception {
    TestServer server = server();
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    try (ServerSocket full = new ServerSocket(0, 1, loopback);
        Socket _ = new Socket(loopback, full.getLocalPort());
        Socket _ = new Socket(loopback, full.getLocalPort())) {
      MinaHosts hosts = hosts(HostKeyPolicy.ACCEPT_NEW);
      List<Started> dead = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        NodeSpec node =
            new NodeSpec(
                new NodeName("d" + i),
                Role.MASTER,
                new Address("127.0.0.1"),
                ssh(full.getLocalPort()));
        dead.add(Started.run(() -> hosts.login(node)));
      }
      assertThat(hosts.login(node(server)).run(RemoteCommand.of("echo here")).stdout())
          .isEqualTo("here\n");
      for (Started one : dead) {
        assertThat(one.end()).isNotDone();
        one.interrupt();
      }
    }
  }

  @Test
  void whoWaitsForAnothersLoginToTheJumpHostCanBeInterrupted() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"))) {
      MinaHosts hosts = hosts(HostKeyPolicy.ACCEPT_NEW);
      Started first = Started.run(() -> hosts.login(behind(silent.getLocalPort(), 1)));
      silent.setSoTimeout(10_000);
      try (Socket _ = silent.accept()) {
        Started second = Started.run(() -> hosts.login(behind(silent.getLocalPort(), 2)));
        await().until(() -> second.thread().getState() == Thread.State.WAITING);
        assertThat(second.interrupt()).isInstanceOf(InterruptedException.class);
        assertThat(first.end()).isNotDone();
        assertThat(first.interrupt()).isInstanceOf(InterruptedException.class);
      }
    }
  }

  @Test
  void whoRunsACommandCanBeInterruptedWhileTheLoginIsMadeAgain() throws Exception {
    TestServer server = server();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    server.dropNextCommand();
    assertThatThrownBy(() -> host.run(RemoteCommand.of("true")))
        .isInstanceOf(Failure.Unreachable.class);
    server.close();
    try (ServerSocket silent =
        new ServerSocket(host.node().ssh().port(), 8, InetAddress.ofLiteral("127.0.0.1"))) {
      assertThat(interrupted(silent, () -> host.run(RemoteCommand.of("true"))))
          .isInstanceOf(InterruptedException.class);
    }
    assertThat(host.fingerprint()).isEqualTo(KeyUtils.getFingerPrint(hostKey.getPublic()));
  }

  @Test
  void logsInWithAnRsaHostKey() throws Exception {
    TestServer server = server(TestServer.key("ssh-rsa"));
    hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    assertThat(known.pinned(M1)).hasValueSatisfying(key -> assertThat(key).startsWith("ssh-rsa "));
    hosts(HostKeyPolicy.REFUSE).login(node(server));
    assertThat(server.logins).hasValue(2);
  }

  @Test
  void refusesAHostThatIsMetForTheFirstTime() throws Exception {
    TestServer server = server();
    Failure failure = refusal(hosts(HostKeyPolicy.REFUSE), node(server));
    assertThat(failure)
        .hasMessageContaining(KeyUtils.getFingerPrint(hostKey.getPublic()))
        .hasMessageContaining("not trusted yet");
    assertThat(failure.isRetryable()).isFalse();
    assertThat(known.file()).doesNotExist();
    assertThat(server.logins).hasValue(0);
  }

  @Test
  void asksThePolicyWithTypeAndFingerprint() throws Exception {
    TestServer server = server();
    List<String> asked = new ArrayList<>();
    hosts(
            (node, key) -> {
              asked.add(node.name() + " " + key);
              return true;
            })
        .login(node(server));
    assertThat(asked)
        .containsExactly("m1 ssh-ed25519 " + KeyUtils.getFingerPrint(hostKey.getPublic()));
  }

  @Test
  void aKeyOnceAcceptedIsKnownByTheNodesName() throws Exception {
    TestServer server = server();
    hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    assertThat(known.pinned(M1)).contains(PublicKeyEntry.toString(hostKey.getPublic()));
    hosts(HostKeyPolicy.REFUSE).login(node(server));
    assertThat(server.logins).hasValue(2);
  }

  @Test
  void aKeyOfTheFileNeedsNoPin() throws Exception {
    TestServer server = server();
    SshSpec pinned =
        new SshSpec(
            "root",
            Optional.of(userKey),
            server.port(),
            Optional.empty(),
            Optional.of(PublicKeyEntry.toString(hostKey.getPublic())));
    hosts(HostKeyPolicy.REFUSE).login(node(pinned));
    assertThat(known.file()).doesNotExist();
  }

  @Test
  void refusesAnotherMachineUnderAKnownName() throws Exception {
    known.pin(M1, PublicKeyEntry.toString(hostKey.getPublic()));
    KeyPair other = TestServer.key(ED25519);
    TestServer server = server(other);
    Failure failure = refusal(hosts(HostKeyPolicy.ACCEPT_NEW), node(server));
    assertThat(failure)
        .hasMessageContaining("a different machine responds")
        .hasMessageContaining(KeyUtils.getFingerPrint(other.getPublic()))
        .hasMessageContaining(KeyUtils.getFingerPrint(hostKey.getPublic()));
    assertThat(failure.isRetryable()).isFalse();
    assertThat(failure.advice()).contains(known.file().toString());
    assertThat(known.pinned(M1)).contains(PublicKeyEntry.toString(hostKey.getPublic()));
    assertThat(server.logins).hasValue(0);
  }

  @Test
  void namesTheNodeThatHoldsTheAddressUnlessClonesShareItsKey() throws Exception {
    KeyPair other = TestServer.key(ED25519);
    known.pin(M1, PublicKeyEntry.toString(hostKey.getPublic()));
    known.pin(new NodeName("w2"), PublicKeyEntry.toString(other.getPublic()));
    TestServer server = server(other);
    Failure failure = refusal(hosts(HostKeyPolicy.ACCEPT_NEW), node(server));
    assertThat(failure).hasMessageContaining("w2 holds the address of m1");
    assertThat(failure.code().id()).isEqualTo("host-key-changed");
    assertThat(failure.isOtherMachine()).isTrue();
    assertThat(failure.advice())
        .contains("remove the address", "from w2")
        .doesNotContain("--replace");
    assertThat(server.logins).hasValue(0);

    known.pin(new NodeName("w3"), PublicKeyEntry.toString(other.getPublic()));
    assertThat(refusal(hosts(HostKeyPolicy.ACCEPT_NEW), node(server)))
        .hasMessageContaining("a different machine responds");
  }

  @Test
  void asksForTheTypeOfKeyThatIsPinned() throws Exception {
    for (String type : List.of(ECDSA, ED25519)) {
      KeyPair ecdsa = TestServer.key(ECDSA);
      TestServer server = server(hostKey, ecdsa);
      known.forget(M1);
      KeyPair pinned = type.equals(ECDSA) ? ecdsa : hostKey;
      known.pin(M1, PublicKeyEntry.toString(pinned.getPublic()));
      Host host = hosts(HostKeyPolicy.REFUSE).login(node(server));
      assertThat(host.fingerprint()).isEqualTo(KeyUtils.getFingerPrint(pinned.getPublic()));
    }
  }

  private static OpenSshCertificate certificate(KeyPair host, KeyPair authority) throws Exception {
    return OpenSshCertificateBuilder.hostCertificate()
        .publicKey(host.getPublic())
        .id("a host")
        .principals(List.of("m1.example.org"))
        .sign(authority);
  }

  /** sshd offers its certificate first, and people renew them every few weeks. */
  @Test
  void aHostsCertificateIsPassedOverForItsKey() throws Exception {
    for (String type : List.of(ED25519, ECDSA, "ssh-rsa")) {
      known.forget(M1);
      KeyPair host = TestServer.key(type);
      TestServer server = server(host);
      KeyPair authority = TestServer.key(ED25519);
      server.hostCertificate(certificate(host, authority));
      hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
      assertThat(known.pinned(M1)).contains(PublicKeyEntry.toString(host.getPublic()));
      server.hostCertificate(certificate(host, authority));
      hosts(HostKeyPolicy.REFUSE).login(node(server));
      assertThat(server.logins).hasValue(2);
    }
  }

  @Test
  void aPinnedCertificateStandsForTheKeyInIt() throws Exception {
    known.pin(M1, PublicKeyEntry.toString(certificate(hostKey, TestServer.key(ED25519))));
    TestServer server = server(hostKey, TestServer.key(ECDSA));
    Host host = hosts(HostKeyPolicy.REFUSE).login(node(server));
    assertThat(host.fingerprint()).isEqualTo(KeyUtils.getFingerPrint(hostKey.getPublic()));
  }

  @Test
  void saysWhatAPinThatIsNoKeyIs() throws Exception {
    known.pin(M1, "ssh-ed25519 garbage");
    Failure failure = refusal(hosts(HostKeyPolicy.ACCEPT_NEW), node(server()));
    assertThat(failure)
        .hasMessage(
            "m1 (127.0.0.1): the pinned host key is not a valid public key: ssh-ed25519 garbage");
    assertThat(failure.isRetryable()).isFalse();
  }

  @Test
  void saysThatNoKeyWasAccepted() throws Exception {
    TestServer server = server();
    Path strange = writeKey("strange", TestServer.key(ED25519));
    Failure failure =
        refusal(
            hosts(HostKeyPolicy.ACCEPT_NEW),
            node(
                new SshSpec(
                    "root",
                    Optional.of(strange),
                    server.port(),
                    Optional.empty(),
                    Optional.empty())));
    assertThat(failure).hasMessageContaining("cannot log in as root: no key was accepted");
    assertThat(failure.isRetryable()).isFalse();
  }

  @Test
  void saysThatNoKeyWasAcceptedWhereThereIsNone() throws Exception {
    Failure failure = refusal(hosts(HostKeyPolicy.ACCEPT_NEW), keyless(server()));
    assertThat(failure).hasMessageContaining("no key was accepted");
  }

  @Test
  void usesTheUsualKeysOfTheUser() throws Exception {
    TestServer server = server();
    Path usual = Files.createDirectories(folder.resolve("no-usual-keys"));
    Files.copy(userKey, usual.resolve("id_ed25519"));
    Files.writeString(usual.resolve("id_rsa"), "not a key\n");
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(keyless(server));
    assertThat(host.run(RemoteCommand.of("echo hello")).stdout()).isEqualTo("hello\n");
  }

  @Test
  void saysThatNothingListens() throws Exception {
    int port;
    try (ServerSocket free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    Failure failure = refusal(hosts(HostKeyPolicy.ACCEPT_NEW), node(ssh(port)));
    assertThat(failure)
        .hasMessageContaining("the connection to 127.0.0.1:" + port + " was refused");
    assertThat(failure.isRetryable()).isTrue();
  }

  @Test
  void refusesAKeyFileThatOthersCanRead() throws Exception {
    Files.setPosixFilePermissions(userKey, PosixFilePermissions.fromString("rw-r--r--"));
    TestServer server = server();
    Failure failure = refusal(hosts(HostKeyPolicy.ACCEPT_NEW), node(server));
    assertThat(failure).hasMessageContaining("is readable by other users");
    assertThat(failure.advice()).isEqualTo("Run `chmod 600 " + userKey + "`.");
    assertThat(server.logins).hasValue(0);
  }

  @Test
  void namesAMissingKeyFile() throws Exception {
    Files.delete(userKey);
    Failure failure = refusal(hosts(HostKeyPolicy.ACCEPT_NEW), node(server()));
    assertThat(failure).hasMessageContaining(userKey + " does not exist");
  }

  @Test
  void namesAKeyFileThatHoldsNoKey() throws Exception {
    Files.writeString(userKey, "hello\n");
    Failure failure = refusal(hosts(HostKeyPolicy.ACCEPT_NEW), node(server()));
    assertThat(failure).hasMessageContaining(userKey.toString());
  }

  /** An agent of OpenSSH's with {@code keys} and the certificates that lie beside them. */
  private Path agent(Path... keys) throws Exception {
    assertThat(List.of(Path.of("/usr/bin/ssh-agent"), Path.of("/usr/bin/ssh-add")))
        .as("this test needs ssh-agent and ssh-add: install the Debian package openssh-client")
        .allMatch(Files::isExecutable);
    Path socket = folder.resolve("agent");
    Process agent =
        new ProcessBuilder("/usr/bin/ssh-agent", "-D", "-a", socket.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("agent.log").toFile())
            .start();
    open.add(agent::destroy);
    await().until(() -> Files.exists(socket));
    for (Path key : keys) {
      ProcessBuilder add = new ProcessBuilder("/usr/bin/ssh-add", "-q", key.toString());
      add.environment().put("SSH_AUTH_SOCK", socket.toString());
      assertThat(add.inheritIO().start().waitFor()).isZero();
    }
    return socket;
  }

  private static NodeSpec keyless(TestServer server) {
    return node(
        new SshSpec("root", Optional.empty(), server.port(), Optional.empty(), Optional.empty()));
  }

  @Test
  @Tag("openssh")
  void logsInWithAKeyThatOnlyTheAgentHas() throws Exception {
    TestServer server = server();
    Path socket = agent(userKey);
    MinaHosts hosts = hosts(HostKeyPolicy.ACCEPT_NEW, Optional.empty(), Optional.of(socket));
    assertThat(hosts.login(keyless(server)).run(RemoteCommand.of("echo hello")).stdout())
        .isEqualTo("hello\n");
  }

  @Test
  @Tag("openssh")
  void logsInWithAUsersCertificateThatTheAgentHas() throws Exception {
    KeyPair authority = TestServer.key(ED25519);
    KeyPair signed = TestServer.key(ED25519);
    Path key = writeKey("signed", signed);
    OpenSshCertificate certificate =
        OpenSshCertificateBuilder.userCertificate()
            .publicKey(signed.getPublic())
            .id("a user")
            .principals(List.of("root"))
            .sign(authority);
    Files.writeString(
        folder.resolve("signed-cert.pub"), PublicKeyEntry.toString(certificate) + "\n");
    TestServer server = server();
    server.accept(authority.getPublic());
    MinaHosts hosts = hosts(HostKeyPolicy.ACCEPT_NEW, Optional.empty(), Optional.of(agent(key)));
    assertThat(hosts.login(keyless(server)).acceptedKeys()).isEmpty();
    assertThat(server.logins).hasValue(1);
  }

  /** As one behind a connection that died, or that waits for a person who went away. */
  @Test
  void anAgentThatDoesNotAnswerIsNamedAndLetGo() throws Exception {
    known.pin(M1, PublicKeyEntry.toString(hostKey.getPublic()));
    Path socket = folder.resolve("silent");
    try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      listener.bind(UnixDomainSocketAddress.of(socket));
      MinaHosts hosts = hosts(HostKeyPolicy.REFUSE, Optional.empty(), Optional.of(socket));
      CompletableFuture<Failure> ended = new CompletableFuture<>();
      NodeSpec node = keyless(server());
      Thread.ofVirtual().start(() -> ended.complete(refusal(hosts, node)));
      try (SocketChannel asked = listener.accept()) {
        ByteBuffer question = ByteBuffer.allocate(64);
        while (asked.read(question) >= 0) {
          assertThat(question.hasRemaining()).isTrue();
        }
      }
      assertThat(ended.get(10, TimeUnit.SECONDS))
          .hasMessageContaining("the SSH agent did not respond");
    }
  }

  private Path[] strangeKeys(int count) throws Exception {
    Path[] keys = new Path[count];
    for (int i = 0; i < count; i++) {
      keys[i] = writeKey("strange-" + i, TestServer.key(ED25519));
    }
    return keys;
  }

  @Test
  @Tag("openssh")
  void offersTheKeyOfTheFileBeforeTheManyOfTheAgent() throws Exception {
    TestServer server = server();
    server.maxAuthTries(6);
    Path agent = agent(strangeKeys(8));
    hosts(HostKeyPolicy.ACCEPT_NEW, Optional.empty(), Optional.of(agent)).login(node(server));
    assertThat(server.logins).hasValue(1);
  }

  @Test
  @Tag("openssh")
  void offersTheAgentsKeysWhereTheOneOfTheFileIsNotAccepted() throws Exception {
    TestServer server = server();
    Path strange = writeKey("strange", TestServer.key(ED25519));
    SshSpec other =
        new SshSpec(
            "root", Optional.of(strange), server.port(), Optional.empty(), Optional.empty());
    MinaHosts hosts =
        hosts(HostKeyPolicy.ACCEPT_NEW, Optional.empty(), Optional.of(agent(userKey)));
    assertThat(hosts.login(node(other)).acceptedKeys())
        .containsExactly(
            PublicKeyEntry.toString(
                PrivateKeys.read(userKey, FilePasswordProvider.EMPTY).publicKey().orElseThrow()));
    assertThat(server.logins).hasValue(1);
    // the first one was to learn the host's key
    assertThat(server.connections).hasValue(2);
  }

  @Test
  @Tag("openssh")
  void saysThatTheAgentHasTooManyKeys() throws Exception {
    TestServer server = server();
    server.maxAuthTries(6);
    Path agent = agent(strangeKeys(8));
    Failure failure =
        refusal(
            hosts(HostKeyPolicy.ACCEPT_NEW, Optional.empty(), Optional.of(agent)), keyless(server));
    assertThat(failure).hasMessageContaining("Too many authentication failures");
    assertThat(failure.advice()).contains("ssh.key").contains("ssh-add -D");
    assertThat(failure.isRetryable()).isFalse();
  }

  @Test
  @Tag("openssh")
  void anAgentThatDiesLaterDoesNotKeepTheUsualKeysFromBeingUsed() throws Exception {
    Path usual = Files.createDirectories(folder.resolve("no-usual-keys"));
    Files.copy(userKey, usual.resolve("id_ed25519"));
    TestServer server = server();
    Path socket = agent();
    MinaHosts hosts = hosts(HostKeyPolicy.ACCEPT_NEW, Optional.empty(), Optional.of(socket));
    Files.delete(socket);
    hosts.login(keyless(server));
    assertThat(server.logins).hasValue(1);
  }

  @Test
  void aDeadAgentDoesNotKeepAKeyFileFromBeingUsed() throws Exception {
    TestServer server = server();
    MinaHosts hosts =
        hosts(HostKeyPolicy.ACCEPT_NEW, Optional.empty(), Optional.of(folder.resolve("no-agent")));
    assertThat(hosts.login(node(server)).run(RemoteCommand.of("echo hello")).stdout())
        .isEqualTo("hello\n");
  }

  @Test
  void reachesAHostThroughAJumpHost() throws Exception {
    TestServer target = server();
    KeyPair jumpKey = TestServer.key(ED25519);
    TestServer jump = server(jumpKey);
    jump.allowForwarding();
    SshSpec through = through(jump(jump.port()), target.port());
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(through));
    assertThat(host.run(RemoteCommand.of("echo hello")).stdout()).isEqualTo("hello\n");
    assertThat(jump.logins).hasValue(1);
    assertThat(jump.lines).isEmpty();
    assertThat(known.pinned(new NodeName("jump-127-0-0-1-" + jump.port())))
        .contains(PublicKeyEntry.toString(jumpKey.getPublic()));
    assertThat(known.pinned(M1)).contains(PublicKeyEntry.toString(hostKey.getPublic()));
  }

  @Test
  void aJumpHostWithAnotherKeyIsNotANodeToReplace() throws Exception {
    TestServer jump = server(TestServer.key(ED25519));
    String name = "jump-127-0-0-1-" + jump.port();
    known.pin(new NodeName(name), PublicKeyEntry.toString(hostKey.getPublic()));
    NodeSpec node = node(through(jump(jump.port()), server().port()));
    assertThatThrownBy(() -> hosts(HostKeyPolicy.ACCEPT_NEW).login(node))
        .isInstanceOfSatisfying(
            Failure.class,
            failure ->
                assertThat(failure.advice())
                    .contains("starts with \"" + name)
                    .doesNotContain("--replace"));
  }

  @Test
  void saysThatAJumpHostDoesNotForward() throws Exception {
    TestServer target = server();
    TestServer jump = server();
    SshSpec through = through(jump(jump.port()), target.port());
    refusal(hosts(HostKeyPolicy.ACCEPT_NEW), node(through));
    assertThat(target.logins).hasValue(0);
  }

  private NodeSpec behind(int jumpPort, int number) {
    return new NodeSpec(
        new NodeName("w" + number),
        Role.WORKER,
        new Address("127.0.0.1"),
        through(jump(jumpPort), 22));
  }

  @Test
  void aJumpHostWhoseKeyIsRefusedIsNotAskedAboutForEachNodeBehindIt() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    MinaHosts hosts =
        hosts((_, _) -> {
          asked.incrementAndGet();
          return false;
        });
    int port = server().port();
    for (int i = 0; i < 3; i++) {
      NodeSpec node = behind(port, i);
      assertThatThrownBy(() -> hosts.login(node))
          .isInstanceOf(Failure.Unreachable.class)
          .hasMessageContaining("jump-127-0-0-1-" + port)
          .hasMessageContaining("not trusted yet");
    }
    assertThat(asked).hasValue(1);
  }

  @Test
  void aJumpHostThatIsDownIsNotTriedAnewForEachNodeBehindIt() throws Exception {
    try (Hangup jump = new Hangup(0)) {
      MinaHosts hosts = hosts(HostKeyPolicy.ACCEPT_NEW);
      for (int i = 0; i < 3; i++) {
        NodeSpec node = behind(jump.listener.getLocalPort(), i);
        assertThatThrownBy(() -> hosts.login(node)).isInstanceOf(Failure.Unreachable.class);
      }
      assertThat(jump.attempts).hasValue(1);
    }
  }
}
