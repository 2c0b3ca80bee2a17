package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SecurityReaderTest {
  private static List<Problem> problems(String settings) {
    return ClusterFile.decode(
            "name: a\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.1}\n" + settings,
            Path.of("/cluster.yaml"),
            Path.of("/"))
        .problems();
  }

  @Test
  void encryptionConflictsWithTheUsersOwnConfiguration() {
    String own = "apiServer: {encryption-provider-config: own.yaml}\n";
    assertThat(problems(own + "secrets: {encrypt: false}")).isEmpty();
    assertThat(problems(own + "secrets: {encrypt: true}"))
        .singleElement()
        .asString()
        .contains("cluster.yaml:4", "because secrets.encrypt is true");
  }

  @Test
  void encryptMustBeABoolean() {
    assertThat(problems("secrets: {encrypt: aescbc}"))
        .singleElement()
        .asString()
        .contains("must be true or false");
  }
}
