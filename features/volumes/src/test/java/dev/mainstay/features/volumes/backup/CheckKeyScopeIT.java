package dev.mainstay.features.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.etcd.bucket.BucketAccess;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.endpoint.S3Server;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.VolumeBackupKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real S3 server on which each known key opens every bucket, as in a project at Hetzner. */
@Tag("rclone")
final class CheckKeyScopeIT {
  private final Path directory;
  private final S3Server server;
  private final FakeHost master = FakeHost.of(Fixture.spec(1, 0), "m1");

  CheckKeyScopeIT(@TempDir Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    Files.writeString(
        Files.createDirectories(directory.resolve("etcd/prod")).resolve("backup"), "data");
    server = new S3Server("127.0.0.1", directory);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private ClusterSpec spec(String keyOfVolumes) {
    return ClusterFile.decode(
            """
            name: demo
            kubernetes: 1.36.3
            masters: {m1: 10.77.0.11}
            addons: {local-storage: {}}
            etcd:
              backup:
                recipient: age1ctsqh3r2x5cetkk4qkgxnnlhukn5hdz7pknau2f4q569qlrh2qgsd6wtyq
                s3: {url: "%1$s/etcd/prod", accessKey: %2$s, secretKey: %4$s}
            volumes: {backup: {password: x, s3: {url: "%1$s/volumes", accessKey: %3$s, secretKey: %4$s}}}
            """
                .formatted(server.url(), S3Server.ACCESS_KEY, keyOfVolumes, S3Server.SECRET_KEY),
            Path.of("cluster.yaml"),
            Path.of("/"))
        .spec()
        .orElseThrow();
  }

  private List<Problem> review(ClusterSpec spec) throws InterruptedException {
    ClusterFacts facts = Fixture.facts(List.of(master.facts()), Optional.empty());
    return new VolumeBackupsFeature()
        .review(
            new FakeHosts(),
            Plans.input(spec, facts, Fixture.bundle(directory)),
            new Plan<>(List.of()));
  }

  @Test
  void refusesANewKeyThatCanDeleteTheEtcdBackups() throws InterruptedException {
    assertThatThrownBy(() -> review(spec(S3Server.OTHER_ACCESS_KEY)))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("can delete the etcd backups");
    assertThat(directory.resolve("etcd/prod/backup")).exists();
    assertThat(review(spec("key-of-another-project"))).isEmpty();
  }

  @Test
  void aKeyThatTheNodesAlreadyHaveIsAWarning() throws InterruptedException {
    ClusterSpec spec = spec(S3Server.OTHER_ACCESS_KEY);
    BackupFiles.secrets(spec, VolumeBackupKeys.of(spec).orElseThrow(), Map.of())
        .forEach(file -> master.files.put(file.path(), file.sha256()));
    master.files.put(
        BucketAccess.PATH, new BucketAccess(spec.etcdBackup().uploadsTo().orElseThrow()).sha256());

    assertThat(review(spec))
        .extracting(Problem::code)
        .containsExactly(VolumeError.VOLUME_BACKUP_SETTINGS_INVALID);
  }

  @Test
  void anOutageProvesNothing() throws InterruptedException {
    server.close();
    assertThat(review(spec(S3Server.OTHER_ACCESS_KEY)))
        .extracting(Problem::code)
        .containsExactly(QueryError.OBSERVATION_FAILED);
  }
}
