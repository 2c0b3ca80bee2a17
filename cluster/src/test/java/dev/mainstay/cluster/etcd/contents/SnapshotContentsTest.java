package dev.mainstay.cluster.etcd.contents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.controller.volumes.Replica;
import dev.mainstay.model.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * etcd 3.6 wrote the snapshot, with objects from Kubernetes 1.36. It has branch pages, a value that
 * overflows its page, an overwritten claim db-1, a deleted claim db-3 and an encrypted Node.
 */
final class SnapshotContentsTest {
  private final Path file;

  SnapshotContentsTest(@TempDir Path directory) throws IOException {
    file = directory.resolve("snapshot.db");
    try (InputStream in =
        new GZIPInputStream(SnapshotContentsTest.class.getResourceAsStream("snapshot.db.gz"))) {
      Files.copy(in, file);
    }
  }

  @Test
  void hasTheLastRevisionOfEachObjectThatWasNotDeleted() throws IOException {
    assertThat(new SnapshotContents(file).list(StoredKind.CLAIM))
        .map(Fields::qualifiedName)
        .containsExactly("shop/db-1", "shop/db-2");
  }

  @Test
  void hasTheFieldsThatTieAClaimToItsVolumeAndItsDatabase() throws IOException {
    SnapshotContents contents = new SnapshotContents(file);
    JsonNode claim = contents.list(StoredKind.CLAIM).getFirst();
    assertThat(Replica.of(claim).orElseThrow().isPrimary()).isTrue();
    LocalVolume volume =
        contents.list(StoredKind.VOLUME).stream()
            .flatMap(object -> LocalVolume.of(object).stream())
            .filter(one -> one.belongsTo(claim))
            .findFirst()
            .orElseThrow();
    assertThat(volume.node()).matches("w\\d[.]shop[.]internal");
    assertThat(volume.path()).endsWith("_shop_db-1");
    assertThat(Fields.text(contents.list(StoredKind.STORAGE_CLASS).getFirst(), "/provisioner"))
        .isEqualTo(LocalVolume.PROVISIONER);
    assertThat(contents.configuration()).isEmpty();
  }

  @Test
  void anEncryptedObjectIsNotTakenForAMissingOne() throws IOException {
    SnapshotContents contents = new SnapshotContents(file);
    assertThatThrownBy(() -> contents.list(StoredKind.NODE))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("/registry/minions/w1");
  }

  @Test
  void rejectsATruncatedFileAndAnyOther() throws IOException {
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 10_000));
    assertThatThrownBy(() -> new SnapshotContents(file)).hasMessageContaining("truncated");
    Files.writeString(file, "text".repeat(100));
    assertThatThrownBy(() -> new SnapshotContents(file)).hasMessageContaining("not a database");
  }
}
