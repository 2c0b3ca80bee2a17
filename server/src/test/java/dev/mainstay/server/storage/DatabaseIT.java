package dev.mainstay.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.Engine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class DatabaseIT {
  @TempDir private Path directory = Path.of("");

  @Test
  void everyTableIsCopiedAndTheSchemaNumberIsThatOfTheLastMigration() throws IOException {
    try (Database database = Engine.SQLITE.open(directory);
        Stream<Path> migrations =
            Files.list(Path.of("src/main/resources/dev/mainstay/server/storage/migrations"))) {
      assertThat(
              database.list(
                  "SELECT name FROM sqlite_master WHERE type = 'table'", row -> row.text("name")))
          .filteredOn(table -> !table.endsWith("_jobs") && !table.startsWith("flyway"))
          .containsExactlyInAnyOrderElementsOf(CopyDatabase.TABLES);
      assertThat(migrations).hasSize(Database.SCHEMA);
    }
  }

  @Test
  void aDatabaseOfANewerVersionIsRefused() {
    Path file = directory.resolve("odd name?.db");
    try (Database database = Database.sqlite(file)) {
      database.update("UPDATE flyway_schema_history SET version = '99'");
    }
    assertThat(file).isNotEmptyFile();
    assertThatThrownBy(() -> Database.sqlite(file))
        .hasMessageContaining("newer version of Mainstay");
  }

  @ParameterizedTest
  @EnumSource(Engine.class)
  @Tag("postgres")
  void aSealedValueNeedsItsKeyAndItsPurpose(Engine engine) throws IOException {
    try (Database database = engine.open(directory)) {
      String sealed = Vault.open(directory.resolve("key"), database).seal("a", "sesame");
      Vault reopened = Vault.open(directory.resolve("key"), database);
      assertThat(reopened.tryUnseal("a", sealed)).contains("sesame");
      assertThat(reopened.tryUnseal("b", sealed)).isEmpty();
      assertThat(reopened.tryUnseal("a", "")).isEmpty();
      Path other =
          Files.writeString(
              directory.resolve("other"), Base64.getEncoder().encodeToString(new byte[32]));
      assertThatThrownBy(() -> Vault.open(other, database)).hasMessageContaining("a different key");
    }
  }

  @Test
  void noCopyOfTheDriversLibraryStaysInTheDataDirectory() throws IOException {
    Files.createFile(directory.resolve("sqlite-3.54.1.0-1234-libsqlitejdbc.so"));
    DataDirectory.create(directory).lock().close();
    Engine.SQLITE.open(directory).close();
    assertThat(directory.toFile().list())
        .containsExactlyInAnyOrder("lock", "workspaces", "mainstay.db");
  }
}
