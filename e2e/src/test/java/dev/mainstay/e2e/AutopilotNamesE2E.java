package dev.mainstay.e2e;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.Address;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.ssh.config.SshConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose hosts have names, and for which autopilot may search no range. */
@Tag("long")
final class AutopilotNamesE2E {
  private static final Cluster HOSTS = new Cluster("named");
  private static final List<String> NODES = List.of("m1", "w1");
  private static final NodeName WORKER = new NodeName("w1");

  @TempDir private Path work = Path.of("");

  @BeforeEach
  @AfterEach
  void removeHosts() {
    HOSTS.down();
  }

  private void nameHosts() throws IOException {
    Files.writeString(
        work.resolve("ssh_config"),
        HOSTS.playground.hosts().stream()
            .map(host ->
                "Host host-%s\nHostName %s\nIdentityFile %s\n"
                    .formatted(host.name(), host.address(), HOSTS.playground.keyFile()))
            .collect(joining()));
  }

  private void apply(String autopilot) throws IOException {
    Files.writeString(
        work.resolve("cluster.yaml"),
        "name: named\nkubernetes: %s\nmasters: {m1: host-m1}\nworkers: {w1: host-w1}\nautopilot: %s\n"
            .formatted(DefaultBundle.VERSION, autopilot));
    mainstay(0, "apply --yes --accept-new-host-keys");
  }

  private Result mainstay(int exit, String command) {
    Result result =
        Program.here(Map.of(SshConfig.VARIABLE, work.resolve("ssh_config").toString()))
            .run((command + " -f " + work.resolve("cluster.yaml")).split(" "));
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result;
  }

  @Test
  void followsANameUpdatesAnAbsentNodeLaterAndStopsWhenTheWindowEnds() throws IOException {
    HOSTS.playground.up(PreparedHost.SPEC.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
    nameHosts();
    apply("{addresses: {}}");

    String address = HOSTS.playground.host(WORKER).address().value().replaceFirst("[0-9]+$", "77");
    HOSTS.playground.stop(WORKER);
    HOSTS.playground.move(Map.of(new NodeName("m1"), new Address(address)), false);
    nameHosts();
    mainstay(11, "autopilot --once");
    assertThat(HOSTS.kubectl("get nodes -o wide")).contains(address);
    HOSTS.playground.start(WORKER);
    assertThat(HOSTS.on("w1", "cat /etc/hosts")).doesNotContain(address);
    mainstay(0, "autopilot --once");
    assertThat(HOSTS.on("w1", "cat /etc/hosts")).contains(address);

    PackageRepository repository = new PackageRepository(HOSTS, NODES);
    repository.offerUpdate(1, false);
    ZonedDateTime end =
        ZonedDateTime.now(ZoneOffset.UTC).plusSeconds(100).truncatedTo(ChronoUnit.MINUTES);
    HOSTS.on(
        "m1",
        "echo 'DPkg::Post-Invoke {\"until [ $(date +%s) -gt "
            + end.toEpochSecond()
            + " ]; do sleep 1; done\";};' > /etc/apt/apt.conf.d/99outlast-window");
    apply(
        "{maintenance: {osUpdates: true, window: '%s-%s UTC'}}"
            .formatted(end.minusHours(2).toLocalTime(), end.toLocalTime()));
    mainstay(0, "autopilot --once");
    assertThat(NODES).map(repository::installedVersion).containsExactly(2, 1);
    // The worker's new block has a higher generation, so the master is checked once more.
    assertThat(mainstay(0, "autopilot status -o json").json().path("history").valueStream())
        .allMatch(entry -> entry.path("outcome").asString().equals("done"))
        .map(entry ->
            entry.at("/changes/0/kind").asString() + " " + entry.at("/changes/0/node").asString())
        .containsExactly("move m1", "catch-up w1", "catch-up m1", "update-os m1");
    mainstay(0, "status");
  }
}
