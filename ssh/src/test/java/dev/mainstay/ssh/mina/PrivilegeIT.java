package dev.mainstay.ssh.mina;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Failure;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class PrivilegeIT extends SshFixture {
  private static final String PASSWORD = "it's $ecret \u00e4";
  private static final String SUDO_WITHOUT_PASSWORD =
      """
      [ "$1" = -n ] && shift
      [ "$1" = -- ] && shift
      exec "$@"
      """;
  private static final String SUDO_WITH_PASSWORD =
      """
      if [ "$1" = -n ]; then echo "sudo: a password is required" >&2; exit 1; fi
      [ "$1 $2 $3 $4 $5" = "-k -S -p  --" ] || { echo "unexpected: $*" >&2; exit 99; }
      IFS= read -r password
      [ "$password" = "it's \\$ecret \u00e4" ] || { echo "sudo: 1 incorrect password attempt" >&2; exit 1; }
      shift 5
      exec "$@"
      """;

  @Test
  void rootNeedsNoSudo() throws Exception {
    TestServer server = server();
    server.sudo("exit 99\n");
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    assertThat(host.run(RemoteCommand.of("echo hello")).stdout()).isEqualTo("hello\n");
    assertThat(server.lines).containsExactly(ScriptInput.COMMAND_LINE);
  }

  @Test
  void whatALoginShellSaysByItselfIsNoOutput() throws Exception {
    TestServer server = server();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    server.before("printf 'Welcome to @m1, @mainstay'\necho -n '@mainstay-output, one day @'\n");
    Output output =
        host.run(RemoteCommand.of("cat; exit 3").withStdin(Stdin.of("@mainstay-output\n")));
    assertThat(output).isEqualTo(new Output(3, "@mainstay-output\n", ""));
    server.before("echo 'Please login as the user \"debian\".'; exit 142\n");
    assertThatThrownBy(() -> host.run(RemoteCommand.of("true")))
        .isInstanceOf(Failure.Unreachable.class)
        .hasMessageContaining("cannot run commands: Please login as the user \"debian\".")
        .extracting(failure -> ((Failure) failure).advice())
        .asString()
        .contains("ssh: {user: debian}");
    server.before("echo 'This account is currently not available.'; exit 1\n");
    assertThatThrownBy(() -> host.run(RemoteCommand.of("true")))
        .hasMessageContaining("root can log in but cannot run commands: This account is currently")
        .extracting(failure -> ((Failure) failure).advice())
        .asString()
        .contains("ssh: {user: NAME}");
  }

  @Test
  void anAccountWithoutAShellIsNotOneWhoseSudoWantsAPassword() throws Exception {
    TestServer server = server();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server, "backup"));
    server.before("echo 'This account is currently not available.'; exit 1\n");
    assertThatThrownBy(() -> host.run(RemoteCommand.of("true")))
        .hasMessageContaining(
            "backup can log in but cannot run commands: This account is currently");
  }

  @Test
  void saysThatTheServerLocksThisMachineOut() throws Exception {
    for (String said : List.of("Not allowed at this time\r\n", "Exceeded MaxStartups\r\n")) {
      try (ServerSocket sshd = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"))) {
        Started login =
            Started.run(
                () -> hosts(HostKeyPolicy.ACCEPT_NEW).login(node(ssh(sshd.getLocalPort()))));
        sshd.setSoTimeout(10_000);
        try (Socket connection = sshd.accept()) {
          connection.getOutputStream().write(said.getBytes(StandardCharsets.UTF_8));
          connection.shutdownOutput();
          connection.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
        assertThat(login.end().get(10, TimeUnit.SECONDS))
            .isInstanceOf(Failure.Unreachable.class)
            .hasMessageContaining(said.strip());
      }
    }
  }

  @Test
  void othersBecomeRootBySudo() throws Exception {
    TestServer server = server();
    server.sudo(SUDO_WITHOUT_PASSWORD);
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server, "admin"));
    Output output =
        host.run(RemoteCommand.of("echo \"$1\"; cat", "it's").withStdin(Stdin.of("input")));
    assertThat(output.stdout()).isEqualTo("it's\ninput");
    host.run(RemoteCommand.of("true"));
    assertThat(server.lines)
        .containsExactly(
            "sudo -n -- true",
            "sudo -n -- " + ScriptInput.COMMAND_LINE,
            "sudo -n -- " + ScriptInput.COMMAND_LINE);
  }

  @Test
  @Timeout(20)
  void closingDoesNotWaitForAHostThatHangs() throws Exception {
    TestServer server = server();
    Path asked = folder.resolve("asked");
    server.sudo("touch " + asked + "; exec sleep 60\n");
    MinaHosts hosts = hosts(HostKeyPolicy.ACCEPT_NEW);
    Host host = hosts.login(node(server, "admin"));
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    Thread.ofVirtual()
        .start(() -> {
          try {
            host.run(RemoteCommand.of("true"));
            ended.complete(new AssertionError("it ended by itself"));
          } catch (InterruptedException | RuntimeException end) {
            ended.complete(end);
          }
        });
    await().until(() -> Files.exists(asked));
    hosts.close();
    assertThat(ended.get(10, TimeUnit.SECONDS)).isInstanceOf(Failure.Unreachable.class);
  }

  @Test
  void sudosPasswordGoesByStandardInputAlone() throws Exception {
    TestServer server = server();
    server.sudo(SUDO_WITH_PASSWORD);
    MinaHosts hosts =
        hosts(HostKeyPolicy.ACCEPT_NEW, Optional.of(Secret.of(PASSWORD)), Optional.empty());
    Host host = hosts.login(node(server, "admin"));
    Output output = host.run(RemoteCommand.of("cat; exit 4").withStdin(Stdin.of("a\nb\n")));
    assertThat(output).isEqualTo(new Output(4, "a\nb\n", ""));
    assertThat(server.lines)
        .hasSize(3)
        .allSatisfy(line -> assertThat(line).startsWith("sudo ").doesNotContain("ecret"));
    assertThat(server.lines.getLast()).startsWith("sudo -k -S -p '' -- bash -c ");
  }

  @Test
  void saysThatSudoWantsAPassword() throws Exception {
    TestServer server = server();
    server.sudo(SUDO_WITH_PASSWORD);
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server, "admin"));
    assertThatThrownBy(() -> host.run(RemoteCommand.of("true")))
        .isInstanceOf(Failure.Unreachable.class)
        .hasMessageContaining("admin is not root, and sudo requires a password");
  }

  @Test
  void saysThatSudoRefusesAnAccount() throws Exception {
    TestServer server = server();
    server.sudo("echo 'admin is not in the sudoers file' >&2\nexit 1\n");
    MinaHosts hosts =
        hosts(HostKeyPolicy.ACCEPT_NEW, Optional.of(Secret.of(PASSWORD)), Optional.empty());
    Host host = hosts.login(node(server, "admin"));
    assertThatThrownBy(() -> host.run(RemoteCommand.of("true")))
        .isInstanceOf(Failure.Unreachable.class)
        .hasMessageContaining("sudo rejected the password of admin")
        .hasMessageContaining("not in the sudoers file")
        .hasMessageNotContaining("ecret");
  }

  @Test
  void saysThatThereIsNoSudo() throws Exception {
    TestServer server = server();
    server.sudo("echo 'bash: sudo: command not found' >&2\nexit 127\n");
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server, "admin"));
    assertThatThrownBy(() -> host.run(RemoteCommand.of("true")))
        .isInstanceOf(Failure.Unreachable.class)
        .hasMessageContaining("the host has no sudo");
  }

  @Test
  void aServerThatStopsIsUnreachableUntilItIsBack() throws Exception {
    TestServer server = server();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    server.close();
    await()
        .atMost(20, TimeUnit.SECONDS)
        .untilAsserted(() ->
            assertThatThrownBy(() -> host.run(RemoteCommand.of("true")))
                .isInstanceOf(Failure.Unreachable.class)
                .hasMessageContaining("was refused"));
  }

  @Test
  void aQueryThatLosesItsChannelIsRepeatedOnANewConnection() throws Exception {
    TestServer server = server();
    Host host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    server.dropsChannel.set(true);
    assertThat(host.query(RemoteCommand.of("echo whole")).stdout()).isEqualTo("whole\n");
    assertThat(server.logins).hasValue(2);
    server.dropNextCommand();
    assertThat(host.query(RemoteCommand.of("echo whole")).stdout()).isEqualTo("whole\n");
  }
}
