package dev.mainstay.ssh.mina;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.mainstay.model.Failure;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.Channel;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.RemoteCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class MinaChannelIT extends SshFixture {

  /** Mutable: what listens on the host itself, and gives back all that comes. */
  private static final class Echo implements AutoCloseable {
    final ServerSocket listener = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"));
    final Thread acceptor = Thread.ofVirtual().start(this::accept);

    Echo() throws IOException {}

    private void accept() {
      try {
        while (true) {
          Socket client = listener.accept();
          Thread.ofVirtual().start(() -> giveBack(client));
        }
      } catch (IOException closed) {
        // the test has ended
      }
    }

    private static void giveBack(Socket client) {
      try (client) {
        client.getInputStream().transferTo(client.getOutputStream());
        client.getOutputStream().write('.');
      } catch (IOException gone) {
        // the other side is
      }
    }

    int port() {
      return listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
      listener.close();
      try {
        // the port is given back by the thread that listens, once it wakes
        acceptor.join();
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private Echo echo() throws IOException {
    Echo echo = new Echo();
    open.add(echo);
    return echo;
  }

  private static final Duration SOON = Duration.ofSeconds(10);

  @Test
  void aChannelPassesBothDirectionsAndTheirEnds() throws Exception {
    TestServer server = server();
    server.allowForwarding();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    Echo echo = echo();
    byte[] sent = new byte[5_000_000];
    new Random(1).nextBytes(sent);
    try (Channel channel = host.open(echo.port(), SOON)) {
      channel.out().write("hello".getBytes(StandardCharsets.US_ASCII));
      channel.out().flush();
      assertThat(channel.in().readNBytes(5)).asString().isEqualTo("hello");
      Thread writer =
          Thread.ofVirtual()
              .start(() -> {
                try (OutputStream out = channel.out()) {
                  out.write(sent);
                } catch (IOException broken) {
                  throw new UncheckedIOException(broken);
                }
              });
      // more than a window: who reads slowly holds up who writes, and nothing is lost
      assertThat(channel.in().readNBytes(sent.length)).isEqualTo(sent);
      writer.join();
      // its end was passed on: the other side says its last word, and ends
      assertThat(channel.in().readAllBytes()).asString().isEqualTo(".");
      assertThat(channel.in().available()).isZero();
    }
    assertThat(server.logins).hasValue(1);
  }

  @Test
  void whoReadsAChannelIsToldWhenTheOtherSideEndsFirst() throws Exception {
    TestServer server = server();
    server.allowForwarding();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
        Channel channel = host.open(listener.getLocalPort(), SOON)) {
      CompletableFuture<byte[]> read =
          CompletableFuture.supplyAsync(() -> {
            try {
              return channel.in().readAllBytes();
            } catch (IOException broken) {
              throw new UncheckedIOException(broken);
            }
          });
      try (Socket peer = listener.accept()) {
        peer.getOutputStream().write('x');
        peer.shutdownOutput();
        // our own direction is open still
        assertThat(read.get(10, TimeUnit.SECONDS)).asString().isEqualTo("x");
      }
    }
  }

  @Test
  void aChannelLeadsThroughAJumpHost() throws Exception {
    TestServer target = server();
    target.allowForwarding();
    TestServer jump = server(TestServer.key(ED25519));
    jump.allowForwarding();
    SshSpec through = through(jump(jump.port()), target.port());
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(through));
    try (Channel channel = host.open(echo().port(), SOON)) {
      channel.out().close();
      assertThat(channel.in().readAllBytes()).asString().isEqualTo(".");
    }
  }

  @Test
  void closingAChannelClosesItsConnectionOnTheHostEvenWhileDataArrives() throws Exception {
    TestServer server = server();
    server.allowForwarding();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      for (int i = 0; i < 100; i++) {
        Channel channel = host.open(listener.getLocalPort(), SOON);
        try (Socket peer = listener.accept()) {
          peer.setSoTimeout((int) SOON.toMillis());
          peer.getOutputStream().write(1);
          channel.close();
          assertThat(catchThrowable(peer.getInputStream()::readAllBytes))
              .satisfiesAnyOf(
                  error -> assertThat(error).isNull(),
                  error -> assertThat(error).hasMessage("Connection reset"));
        }
      }
    }
    assertThat(server.logins).hasValue(1);
  }

  @Test
  void closingAChannelWakesWhoReadsIt() throws Exception {
    TestServer server = server();
    server.allowForwarding();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    Channel channel = host.open(echo().port(), SOON);
    CompletableFuture<Integer> read =
        CompletableFuture.supplyAsync(() -> {
          try {
            return channel.in().read();
          } catch (IOException closed) {
            return -1;
          }
        });
    channel.close();
    assertThat(read.get(10, TimeUnit.SECONDS)).isEqualTo(-1);
    assertThat(host.run(RemoteCommand.of("echo on")).stdout()).isEqualTo("on\n");
  }

  @Test
  void saysThatNothingListensOnAPortOrThatItDoesNotForward() throws Exception {
    TestServer server = server();
    server.refuseForwarding();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    Echo echo = echo();
    Failure.Unreachable closed =
        catchThrowableOfType(Failure.Unreachable.class, () -> host.open(echo.port(), SOON));
    assertThat(closed)
        .hasMessageContaining("does not allow forwarding to 127.0.0.1:" + echo.port());
    assertThat(closed.advice()).contains("AllowTcpForwarding");
    server.allowForwarding();
    int port = echo.port();
    echo.close();
    assertThatThrownBy(() -> host.open(port, SOON))
        .isInstanceOf(Failure.Unreachable.class)
        .hasMessage("m1 (127.0.0.1): nothing is listening on 127.0.0.1:" + port + " on the host");
  }
}
