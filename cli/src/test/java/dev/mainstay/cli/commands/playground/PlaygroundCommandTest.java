package dev.mainstay.cli.commands.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cli.Captured;
import dev.mainstay.cli.Main;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostState;
import dev.mainstay.playground.PlaygroundHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Uses a playground that exists only as files, in which m1b has replaced m1. */
final class PlaygroundCommandTest {
  private static final String FILE =
      """
      name: play
      kubernetes: 1.36.3
      ssh: {user: root}
      masters: {m1: 10.77.0.101}
      workers: {w1: 10.77.0.21}
      """;

  @TempDir Path home = Path.of("");
  private Path its = home;

  @BeforeEach
  void record() throws IOException {
    its = Files.createDirectories(home.resolve("data/mainstay/playground/play"));
    Files.writeString(its.resolve("cluster.yaml"), FILE);
    String host =
        """
        "%s": {"role": "%s", "address": "%s", "rootFileSystem": "debian-12-0", "options":
          {"debian": 12, "sshPort": 22, "accounts": [], "rootLogin": true, "packages": []}}\
        """;
    Files.writeString(
        its.resolve("playground.json"),
        "{\"subnet\": \"10.77.0.0/24\", \"hosts\": {%s, %s, %s}}"
            .formatted(
                host.formatted("m1", "MASTER", "10.77.0.11"),
                host.formatted("m1b", "MASTER", "10.77.0.101"),
                host.formatted("w1", "WORKER", "10.77.0.21")));
  }

  private Captured run(int code, String... arguments) {
    Captured captured = Captured.in(home);
    assertThat(captured.run(arguments)).describedAs(captured.err()).isEqualTo(code);
    return captured;
  }

  private static ClusterSpec spec() {
    return ClusterFile.decode(FILE, Path.of("cluster.yaml"), Path.of("/")).spec().orElseThrow();
  }

  private static List<PlaygroundHost> hosts() {
    return List.of(
        host("m1", Role.MASTER, "10.77.0.11"),
        host("m1b", Role.MASTER, "10.77.0.101"),
        host("w1", Role.WORKER, "10.77.0.21"));
  }

  private static PlaygroundHost host(String name, Role role, String address) {
    return new PlaygroundHost(new NodeName(name), role, new Address(address), HostState.RUNNING);
  }

  private PlaygroundUpCommand up(String... arguments) {
    PlaygroundUpCommand up = new PlaygroundUpCommand();
    new CommandLine(new Main(Captured.in(home).session()))
        .addSubcommand(up)
        .parseArgs(Stream.concat(Stream.of("up"), Stream.of(arguments)).toArray(String[]::new));
    return up;
  }

  private List<String> ignored(Optional<ClusterSpec> present, String... arguments) {
    PlaygroundUpCommand up = up(arguments);
    return up.ignored(up.asked(), present, hosts()).stream().map(Message::toString).toList();
  }

  @Test
  void upAcceptsOnlyAllAddons() {
    assertThat(run(2, "playground", "up", "--name", "play", "--addons", "ingress").err())
        .contains("Use `--addons all`");
    assertThat(its.resolve("cluster.yaml")).hasContent(FILE);
  }

  @Test
  void upSaysWhichOptionsAPlaygroundThatExistsIgnores() {
    assertThat(ignored(Optional.of(spec()), "--workers", "3"))
        .containsExactly(
            "Ignoring --workers 3, because playground demo already exists (masters: 1, workers: 1,"
                + " Kubernetes 1.36.3, ipv4).",
            "    To add a worker, run `mainstay playground add --worker NAME`.",
            "    To start over with these options, first run `mainstay playground down`.");
  }

  @Test
  void upSaysNothingOfOptionsThatAskForWhatIsThere() {
    assertThat(ignored(Optional.of(spec()))).isEmpty();
    assertThat(
            ignored(
                Optional.of(spec()),
                "--masters=1",
                "--workers=1",
                "--kubernetes=1.36.3",
                "--ip-family=ipv4"))
        .isEmpty();
  }

  @Test
  void removeRefusesAHostThatIsANode() {
    assertThat(run(6, "playground", "remove", "--name", "play", "--yes", "m1b").err())
        .contains("m1b was not removed")
        .contains("10.77.0.101");
    assertThat(run(2, "playground", "remove", "--name", "play", "m1").err())
        .contains("[not-confirmed]");
    assertThat(run(1, "playground", "remove", "--name", "play", "--yes", "m7").err())
        .contains("has no host named m7", "m1, m1b, w1");
  }

  @Test
  void aPlaygroundThatDoesNotExistNamesThoseThatDo() {
    assertThat(run(0, "playground", "hosts").err()).contains("with one of: play");
  }

  @Test
  void kubectlOnAMasterIsItsAdministratorsUnlessItHasAKubeconfig() {
    List<String> command = List.of("kubectl", "get", "nodes");
    String administrators = "/etc/kubernetes/admin.conf";
    assertThat(PlaygroundCommand.Exec.withKubeconfig(command, Set.of(administrators)::contains))
        .containsExactly("env", "KUBECONFIG=" + administrators, "kubectl", "get", "nodes");
    assertThat(PlaygroundCommand.Exec.withKubeconfig(command, Set.of()::contains))
        .isEqualTo(command);
    assertThat(
            PlaygroundCommand.Exec.withKubeconfig(
                command, Set.of(administrators, "/root/.kube/config")::contains))
        .isEqualTo(command);
  }

  @Test
  void suggestsCommandsForTheHostsThatAreNodes() {
    assertThat(up("--name=play").suggestions(spec(), hosts(), Optional.of("pause:3")))
        .contains("playground exec --name play w1 -- kubectl")
        .contains("exec --name play m1b -- kubectl create deployment hello --image pause:3 ")
        .doesNotContain("playground stop");
  }
}
