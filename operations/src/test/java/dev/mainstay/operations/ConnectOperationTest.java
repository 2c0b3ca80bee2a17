package dev.mainstay.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.access.ProcessMark;
import dev.mainstay.model.Message;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConnectOperationTest {
  @Test
  void kubeconfigsOfProcessesThatEndedHereAreTakenAwayAndNoOthers(@TempDir Path folder)
      throws Exception {
    ProcessMark here = ProcessMark.ofThisProcess();
    Path ended =
        folder.resolve("%d.1.%s@%s.yaml".formatted(here.pid(), here.namespace(), here.host()));
    List<Path> others =
        List.of(
            folder.resolve(here + ".yaml"),
            folder.resolve("%d.1.%s@elsewhere.yaml".formatted(here.pid(), here.namespace())),
            folder.resolve("notes.yaml"));
    Files.createFile(ended);
    for (Path other : others) {
      Files.createFile(other);
    }
    ConnectOperation.removeLeftovers(folder, _ -> {});
    assertThat(ended).doesNotExist();
    assertThat(others).allSatisfy(other -> assertThat(other).exists());
    ConnectOperation.removeLeftovers(folder.resolve("none"), _ -> {});
  }

  /** As a process of this machine that was killed leaves it. */
  private static String left(String ended) {
    return """
    apiVersion: v1
    kind: Config
    current-context: demo-connect-6001
    contexts:
    - {name: prod, context: {cluster: prod, user: me}}
    - name: demo-connect-6001
      context:
        cluster: demo-connect-6001
        user: demo-connect-6001
        extensions:
        - name: mainstay.dev
          extension: {cluster: demo, authority: "sha256:1", process: %1$s, before: prod}
    users:
    - {name: me, user: {token: mine}}
    - name: demo-connect-6001
      user:
        client-key-data: S0VZ
        extensions:
        - name: mainstay.dev
          extension: {cluster: demo, authority: "sha256:1", process: %1$s}
    """
        .formatted(ended);
  }

  @Test
  void whatAProcessThatEndedHereMergedIsTakenOutOfThatFile(@TempDir Path folder) throws Exception {
    ProcessMark here = ProcessMark.ofThisProcess();
    String ended = "%d.1.%s@%s".formatted(here.pid(), here.namespace(), here.host());
    Path config = Files.writeString(folder.resolve("config"), "half: [written\n");
    Path connections = Files.createDirectory(folder.resolve("connect"));
    Path note = Files.writeString(connections.resolve(ended + ".merged"), config.toString());
    List<Message> notes = new ArrayList<>();
    ConnectOperation.removeLeftovers(connections, notes::add);
    assertThat(notes).singleElement().asString().contains("is not valid YAML");
    assertThat(config).hasContent("half: [written\n");
    // the next one tries it again
    assertThat(note).exists();
    Files.writeString(config, left(ended));
    ConnectOperation.removeLeftovers(connections, _ -> {});
    assertThat(Files.readString(config))
        .contains("current-context: prod", "token: mine")
        .doesNotContain("demo-connect-6001");
    assertThat(note).doesNotExist();
  }
}
