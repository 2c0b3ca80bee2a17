package dev.mainstay.ssh.mina;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.mainstay.model.Failure;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.SshError;
import dev.mainstay.ssh.Stdin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class QuerySessionIT extends SshFixture {
  private static final RemoteCommand ECHO = RemoteCommand.of("printf %s \"$1\"", "hello");

  private TestServer server;
  private Host host;
  private Path cache;

  @BeforeEach
  void logIn() throws Exception {
    server = server();
    host = hosts(HostKeyPolicy.ACCEPT_NEW).login(node(server));
    cache = folder.resolve("scripts");
  }

  private QuerySession session() {
    return new QuerySession(host, cache.toString());
  }

  @Test
  void aQueryHasTheSameResultAsACommand() throws Exception {
    QuerySession session = session();
    for (RemoteCommand query :
        List.of(
            RemoteCommand.of(
                "printf '[%s]' \"$@\"; echo \"$0 ${a:-}\"", "", "it's $(id)", "a\nb ", "größe"),
            RemoteCommand.of("cat; printf '\\n\\n'; echo 'no .' >&2; exit 7")
                .withStdin(Stdin.of("1 output 2\n\\ü")),
            RemoteCommand.of("trap 'exit 74' USR1; kill -USR1 $$; echo late"),
            RemoteCommand.of("ls /proc/$$/fd | grep -cx '[34]' > /dev/null; yes | head -n 1"))) {
      assertThat(session.run(query)).contains(host.run(query));
    }
  }

  @Test
  void queriesRunInParallelInOneCommand() throws Exception {
    QuerySession session = session();
    // None prints before all have started.
    String script =
        "touch \"$1/$2\"; until [ \"$(ls \"$1\" | wc -l)\" = 12 ]; do sleep 0.05; done; yes \"$2\""
            + " | head -n 50000";
    String directory = Files.createDirectory(folder.resolve("started")).toString();
    List<Future<Optional<Output>>> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 12; i++) {
        RemoteCommand query = RemoteCommand.of(script, directory, "q" + i);
        results.add(threads.submit(() -> session.run(query)));
      }
    }
    for (int i = 0; i < 12; i++) {
      assertThat(results.get(i).get()).contains(new Output(0, ("q" + i + "\n").repeat(50000), ""));
    }
    assertThat(server.lines).hasSize(1);
  }

  @Test
  void aGreetingOfTheAccountIsNoOutput() throws Exception {
    Files.writeString(folder.resolve(".bashrc"), "echo welcome");
    server.before(
        "export HOME=%1$s BASH_ENV=%1$s/.bashrc SSH_CLIENT=yes SHLVL=0; ".formatted(folder));
    assertThat(session().run(ECHO)).contains(new Output(0, "hello", ""));
  }

  @Test
  void aSlowQueryTimesOutAlone() throws Exception {
    QuerySession session = session();
    assertThat(
            catchThrowableOfType(
                    Failure.class,
                    () -> session.run(RemoteCommand.of("sleep 5").within(Duration.ofMillis(100))))
                .code())
        .isEqualTo(SshError.REMOTE_COMMAND_TIMEOUT);
    assertThat(session.run(ECHO)).contains(new Output(0, "hello", ""));
  }

  @Test
  void theHostKeepsAScriptForLaterSessions() throws Exception {
    session().run(ECHO);
    Files.writeString(stored(), "printf stored");
    assertThat(session().run(ECHO)).contains(new Output(0, "stored", ""));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(cache)))
        .isEqualTo("rwx------");
  }

  private Path stored() throws Exception {
    try (Stream<Path> files = Files.list(cache)) {
      return files.findFirst().orElseThrow();
    }
  }

  @Test
  void aDeletedScriptIsNotAnEmptyResult() throws Exception {
    QuerySession session = session();
    session.run(ECHO);
    Files.delete(stored());
    assertThat(session.run(ECHO)).isEmpty();
    assertThat(session.isOver()).isTrue();
    assertThat(session().run(ECHO)).contains(new Output(0, "hello", ""));
  }

  @Test
  void aKilledQueryIsNotASuccess() throws Exception {
    assertThat(session().run(RemoteCommand.of("echo half; kill -KILL $$")))
        .map(Output::exit)
        .contains(137);
    assertThat(session().run(RemoteCommand.of("echo half 0; kill -KILL $PPID"))).isEmpty();
  }

  @Test
  void aHostThatIsNoNodeKeepsNoFiles() throws Exception {
    cache = folder.resolve("missing/scripts");
    QuerySession session = session();
    assertThat(session.run(ECHO)).isEmpty();
    assertThat(session.isOver()).isFalse();
    assertThat(folder.resolve("missing")).doesNotExist();
  }

  @Test
  void binaryInputNeedsACommandOfItsOwn() throws Exception {
    assertThat(session().run(ECHO.withStdin(Stdin.of("a\0b")))).isEmpty();
  }
}
