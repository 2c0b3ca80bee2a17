package dev.mainstay.cluster.diff;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.diff.FileDiff.Content;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.nodes.reconfigure.RestartMaster;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.ssh.Output;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script that reads files on a temporary directory. */
final class FindFileDiffsIT {
  private static final ClusterSpec SPEC = Fixture.spec(1, 0);

  private final Path directory;
  private final FakeHosts hosts = new FakeHosts();
  private String transferred = "";

  FindFileDiffsIT(@TempDir Path directory) throws IOException {
    this.directory =
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private String write(String name, String permissions, String content) throws IOException {
    return Files.setPosixFilePermissions(
            Files.writeString(directory.resolve(name), content),
            PosixFilePermissions.fromString(permissions))
        .toString();
  }

  private Output run(FakeHosts.Ran ran) {
    try {
      Process bash =
          new ProcessBuilder(
                  Stream.concat(
                          Stream.of("bash", "-c", Scripts.script(ran.script()), "mainstay"),
                          ran.arguments().stream())
                      .toList())
              .start();
      transferred = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Output(bash.onExit().join().exitValue(), transferred, "");
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  private List<FileDiff> find(HostFile... files) throws InterruptedException {
    Action action =
        new RestartMaster(
            SPEC.nodes().getFirst(), List.of(files), Set.of(), Optional.empty(), false);
    Step<Action> step =
        new Step<>(
            "phase/m1", "m1", StepReason.HOST_DIFFERS, "write", Disruption.NONE, Set.of(), action);
    return new FindFileDiffs(
            hosts,
            SPEC,
            Fixture.facts(List.of(FakeHost.of(SPEC, "m1").facts()), Optional.empty()),
            Fixture.bundle(directory))
        .find(new Plan<>(List.of(new Phase<>("phase", "write", List.of(step)))));
  }

  @Test
  void comparesPublicFilesAndLeavesSecretOnesOnTheHost() throws Exception {
    hosts.answer("diff/read-files", this::run);
    Files.createDirectory(
        directory.resolve("e"),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));

    List<FileDiff> diffs =
        find(
            new HostFile(write("a", "rw-r--r--", "old\n"), "644", "new\n"),
            new HostFile(directory + "/b/new", "644", "new\n"),
            HostFile.absent(write("c", "rw-r-----", "hunter2\n")),
            new HostFile(write("d", "rw-r--r--", "hunter2\n"), "600", "new\n"),
            new HostFile(write("e/file", "rw-r--r--", "hunter2\n"), "644", "new\n"),
            new HostFile(directory + "/e/new", "644", "hunter2\n"),
            new HostFile(write("f", "rw-r--r--", "same\n"), "644", "same\n"),
            HostFile.absent(directory + "/g"));

    assertThat(diffs)
        .extracting(diff -> diff.change().word() + " " + diff.content().word())
        .containsExactly(
            "modified shown",
            "created shown",
            "deleted secret",
            "modified secret",
            "modified secret",
            "created secret");
    assertThat(diffs.getFirst().lines()).endsWith("-old", "+new");
    assertThat(transferred)
        .doesNotContain(
            Base64.getEncoder().encodeToString("hunter2\n".getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void aHostThatDoesNotRespondIsNotTakenForOneWithoutTheFile() throws InterruptedException {
    hosts.answer("diff/read-files", new Output(1, "", "broken"));

    assertThat(
            find(
                new HostFile("/etc/example.conf", "644", "new\n"),
                HostFile.hosts("127.0.0.1 localhost\n10.77.0.11 m1\n")))
        .extracting(FileDiff::content)
        .containsExactly(Content.UNREADABLE, Content.SHOWN);
  }
}
