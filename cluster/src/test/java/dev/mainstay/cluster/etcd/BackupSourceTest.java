package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.Failure;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BackupSourceTest {
  @TempDir private Path directory = Path.of("");

  private BackupSource source(String name) {
    ClusterHome home = new ClusterHome(directory.resolve("demo"));
    return new BackupSource(Fixture.spec(1, 0), home, Clock.systemUTC(), name, Optional.empty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing.db", "/no/such/file.db", "demo-20260131T120000Z.db.age"})
  void reportsAMissingFileWithoutConnecting(String name) {
    assertThatThrownBy(() -> source(name))
        .isInstanceOf(Failure.Usage.class)
        .hasMessage(name + " does not exist");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "latest",
        "demo-m1-20260131T120000Z.db",
        "demo-0123abcd-20260131T120000Z-m1.db.age",
        "m1:etcd-before-upgrade-20260131T120000Z/before.db",
        "etcd-before-upgrade-20260131T120000Z/before.db",
        "https://s3.example.com/bucket/demo.db.age"
      })
  void acceptsTheNamesOfBackupsThatAreStoredElsewhere(String name) {
    try (BackupSource source = source(name)) {
      assertThat(source.name()).isEqualTo(name);
    }
  }
}
