package dev.mainstay.server.clusters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.SecretSource;
import dev.mainstay.ssh.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfinementTest {
  private static final Path ROOT = Path.of("/data/workspaces/1");

  @Test
  void noPathLeavesTheTreesOfItsWorkspace() {
    long seed = 41;
    Random random = new Random(seed);
    List<String> pieces =
        List.of(
            "..", "..", "/", "/", "/", ".", "~", "a", "\\", "\0", "files", ".mainstay", " ", "\n");
    for (int i = 0; i < 20_000; i++) {
      String path =
          random
              .ints(random.nextInt(10), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining());
      assertThat(ROOT.relativize(FileNames.locate(ROOT, path).normalize()).getName(0).toString())
          .as("seed %d: %s", seed, path)
          .matches("files|root|home|up\\d+|invalid-path");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"values.yaml", "charts/web", "../../ca.pem", "~/ca.pem", "/etc/ca.pem"})
  void messagesShowAPathAsItWasWritten(String path) {
    assertThat(FileNames.restore(ROOT, FileNames.locate(ROOT, path) + " does not exist"))
        .isEqualTo(path + " does not exist");
  }

  @Test
  void secretsComeOnlyFromTheClusterAndOnlyForTheirOwnUse(@TempDir Path directory)
      throws IOException {
    String file = Files.writeString(directory.resolve("secret"), "of the server").toString();
    ConfinedReferences references =
        new ConfinedReferences(directory, Map.of("env:MINE", "sesame", "ssh-key:key", "private"));
    Map<String, String> environment = Map.of("MINE", "of the server", "OTHER", "of the server");

    assertThat(references.secretVariable("MINE").reveal("password", environment))
        .isEqualTo("sesame");
    assertThat(references.secretVariable("MINE").toString()).doesNotContain("sesame");
    for (SecretSource source :
        List.of(
            references.secretVariable("OTHER"),
            references.secretFile(file),
            references.secretFile("key"))) {
      assertThatThrownBy(() -> source.reveal("password", environment))
          .hasMessageContaining("the console has no secret named");
    }
    assertThatThrownBy(() -> references.find(Optional.of(references.sshKey(file)), "m1"))
        .hasMessageContaining("the console has no secret named");
    assertThat(references.find(Optional.of(references.sshKey("./key").toAbsolutePath()), "m1"))
        .isEqualTo(Secret.of("private"));
  }
}
