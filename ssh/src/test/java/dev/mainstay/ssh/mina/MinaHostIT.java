package dev.mainstay.ssh.mina;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.LineOutput;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.Stdin;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.keyverifier.AcceptAllServerKeyVerifier;
import org.apache.sshd.client.session.ClientSession;
import org.junit.jupiter.api.Test;

final class MinaHostIT extends SshFixture {

  @Test
  void argumentsArriveUnchanged() throws Exception {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    int[] letters =
        ("ab '\"\\$`!*?[]{}()<>|&;#~%\n\t"
                + "\u00e4\u20ac"
                + new String(Character.toChars(0x1f980)))
            .codePoints()
            .toArray();
    List<String> words = new ArrayList<>(List.of("", "it's", "$HOME `id`", "two\nlines\n"));
    for (int i = 0; i < 50; i++) {
      StringBuilder word = new StringBuilder();
      random
          .ints(random.nextInt(20), 0, letters.length)
          .forEach(index -> word.appendCodePoint(letters[index]));
      words.add(word.toString());
    }
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server()));
    Output output =
        host.run(
            new RemoteCommand("printf '%s\\0' \"$@\"", words, Stdin.EMPTY, Duration.ofSeconds(30)));
    assertThat(output.stdout())
        .describedAs("seed %d", seed)
        .isEqualTo(String.join("\0", words) + "\0");
  }

  @Test
  void inputOfManyMegabytesArrivesWhole() throws Exception {
    byte[] bytes = new byte[6_000_001];
    new Random(7).nextBytes(bytes);
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server()));
    Output output = host.run(RemoteCommand.of("sha256sum").withStdin(out -> out.write(bytes)));
    assertThat(output.stdout())
        .startsWith(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes)));
  }

  @Test
  void outputOfManyMegabytesComesBackWhole() throws Exception {
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server()));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Output output = host.run(RemoteCommand.of("seq 1 800000; seq 1 100000 >&2"), out);
    assertThat(output.isSuccess()).isTrue();
    assertThat(output.stdout()).isEmpty();
    assertThat(out.toString(StandardCharsets.UTF_8)).hasSize(5_488_895).endsWith("\n800000\n");
    assertThat(output.stderr()).hasSize(588_895).endsWith("\n100000\n");
  }

  @Test
  void eachLineOfInputIsAnsweredWhileTheCommandRuns() throws Exception {
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server()));
    Semaphore answers = new Semaphore(0);
    List<Boolean> answered = new ArrayList<>();
    Stdin beats =
        out -> {
          try {
            for (int i = 0; i < 3; i++) {
              out.write('\n');
              out.flush();
              answered.add(answers.tryAcquire(20, TimeUnit.SECONDS));
            }
          } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
          }
        };
    Output output =
        host.run(
            RemoteCommand.of("while read -r line; do echo; done")
                .withStdin(beats)
                .within(Duration.ofSeconds(90)),
            new LineOutput(_ -> answers.release()));
    assertThat(output.exit()).isZero();
    assertThat(answered).containsExactly(true, true, true);
  }

  @Test
  void inputThatCannotBeReadIsAFailureWhateverTheCommandSays() throws Exception {
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server()));
    RemoteCommand command = RemoteCommand.of("cat");
    Stdin broken =
        out -> {
          out.write('a');
          throw new IOException("the disk is gone");
        };
    assertThatThrownBy(() -> host.run(command.withStdin(broken)))
        .isInstanceOf(Failure.Failed.class)
        .hasMessageStartingWith("m1 (127.0.0.1): ")
        .hasMessageContaining("the disk is gone");
    Failure reason =
        new Failure.Failed(GeneralError.LOCAL_IO, "the backup cannot be decrypted", "");
    Stdin refused =
        _ -> {
          throw reason;
        };
    assertThatThrownBy(() -> host.run(command.withStdin(refused))).isSameAs(reason);
    assertThat(host.run(command.withStdin(Stdin.of("all"))).stdout()).isEqualTo("all");
  }

  @Test
  void inputThatNobodyReadsHoldsNothingUp() throws Exception {
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server()));
    byte[] bytes = new byte[6_000_000];
    assertThat(host.run(RemoteCommand.of("exit 3").withStdin(out -> out.write(bytes))).exit())
        .isEqualTo(3);
    assertThat(host.run(RemoteCommand.of("echo on")).stdout()).isEqualTo("on\n");
  }

  @Test
  void aCommandPastItsDeadlineFailsAndTheLoginLivesOn() throws Exception {
    TestServer server = server();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    assertThatThrownBy(
            () -> host.run(RemoteCommand.of("exec sleep 600").within(Duration.ofSeconds(1))))
        .isInstanceOf(Failure.Failed.class)
        .hasMessage("m1 (127.0.0.1): the command did not finish within 1 s");
    assertThat(host.run(RemoteCommand.of("echo on")).stdout()).isEqualTo("on\n");
    assertThat(server.logins).hasValue(1);
  }

  @Test
  void aDeadlineHoldsWhileInputIsStuck() throws Exception {
    TestServer server = server();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    byte[] bytes = new byte[8_000_000];
    assertThatThrownBy(() ->
            host.run(
                RemoteCommand.of("exec sleep 600")
                    .withStdin(out -> out.write(bytes))
                    .within(Duration.ofSeconds(1))))
        .isInstanceOf(Failure.Failed.class)
        .hasMessageContaining("did not finish within 1 s");
    assertThat(host.run(RemoteCommand.of("echo on")).stdout()).isEqualTo("on\n");
  }

  @Test
  void aConnectionThatBreaksInTheMiddleIsSaidAndMadeAgain() throws Exception {
    TestServer server = server();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    server.dropNextCommand();
    assertThatThrownBy(() -> host.run(RemoteCommand.of("true"), out))
        .isInstanceOfSatisfying(
            Failure.Unreachable.class, lost -> assertThat(lost.isRetryable()).isTrue())
        .hasMessageContaining("m1 (127.0.0.1): ")
        .hasMessageContaining("lost while a command was running");
    assertThat(host.run(RemoteCommand.of("echo again")).stdout()).isEqualTo("again\n");
    assertThat(server.logins).hasValue(2);
  }

  /** A session that is closed by the time that it is used. */
  private Connections.Opened closed(SshClient client, TestServer server) {
    try {
      ClientSession session =
          client
              .connect("root", "127.0.0.1", server.port())
              .verify(Duration.ofSeconds(20))
              .getClientSession();
      session.addPublicKeyIdentity(user);
      session.auth().verify(Duration.ofSeconds(20));
      session.close(true).await(Duration.ofSeconds(20));
      return new Connections.Opened(session, "", List.of());
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  @Test
  void aSessionThatClosesJustBeforeItIsUsedIsALostConnection() throws Exception {
    TestServer server = server();
    try (SshClient client = SshClient.setUpDefaultClient()) {
      client.setServerKeyVerifier(AcceptAllServerKeyVerifier.INSTANCE);
      client.start();
      MinaHost host = new MinaHost(node(server), () -> closed(client, server), Optional.empty());
      assertThatThrownBy(() -> host.run(RemoteCommand.of("true")))
          .isInstanceOfSatisfying(
              Failure.Unreachable.class, lost -> assertThat(lost.isRetryable()).isTrue())
          .hasMessageStartingWith("m1 (127.0.0.1): the connection was lost: ");
      assertThatThrownBy(() -> host.open(1, Duration.ofSeconds(5)))
          .isInstanceOf(Failure.Unreachable.class);
    }
  }

  @Test
  void aHostThatWasLostIsNotTriedAnewForEachWhoAsks() throws Exception {
    TestServer server = server();
    MinaHosts hosts = hosts(HostKeyPolicy.ACCEPT_NEW);
    NodeSpec node = node(server);
    Host host = hosts.login(node);
    server.close();
    try (Hangup nobody = new Hangup(node.ssh().port())) {
      for (int i = 0; i < 5; i++) {
        assertThatThrownBy(() -> host.run(RemoteCommand.of("true")))
            .isInstanceOf(Failure.Unreachable.class);
        assertThatThrownBy(() -> hosts.login(node)).isInstanceOf(Failure.Unreachable.class);
      }
      assertThat(nobody.attempts).hasValue(1);
    }
  }
}
