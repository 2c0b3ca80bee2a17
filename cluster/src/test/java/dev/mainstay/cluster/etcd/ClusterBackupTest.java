package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.Failure;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterBackupTest {
  @TempDir Path folder = Path.of("");

  @Test
  void hasTheKeysAndHowTheClusterWasMade() throws Exception {
    ClusterBackup backup = ClusterBackups.in(folder, "10.96.0.0/12");
    assertThat(backup.clusterId()).isEqualTo(Fixture.ID);
    assertThat(new String(backup.keys().reveal(), StandardCharsets.US_ASCII))
        .isEqualTo(
"""
644 /etc/kubernetes/pki/ca.crt dGhlIENBCg==
600 /etc/kubernetes/pki/ca.key dGhlIGtleQo=
""");
    assertThat(backup.manifests())
        .containsOnlyKeys("kube-apiserver")
        .containsValue(ClusterBackups.manifest("10.96.0.0/12"));
  }

  @Test
  void aBackupWithoutKeysOrWithoutItsRecordMakesNoCluster() throws Exception {
    Path file = ClusterBackups.write(folder, "10.96.0.0/12");
    Optional<Path> identity =
        Optional.of(Files.writeString(folder.resolve("key"), AgeEncryptionTest.IDENTITY));
    Files.delete(BackupFile.recordOf(file));
    assertThatThrownBy(() -> ClusterBackup.open(file, identity))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("metadata file is missing");
    Files.delete(BackupFile.keysOf(file));
    assertThatThrownBy(() -> ClusterBackup.open(file, identity))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("the restore needs the cluster's CA keys");
  }
}
