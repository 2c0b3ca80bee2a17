package dev.mainstay.features.volumes.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.etcd.AgeIdentity;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeObjects;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RebuildReadinessTest {
  private static final String S3 =
      "s3: {url: 'https://s3.example.com/%s', accessKey: b, secretKey: c}";
  private static final String RECIPIENT = "recipient: " + AgeIdentity.generate().recipient();
  private static final String ETCD =
      "etcd: {backup: {every: 1h, " + RECIPIENT + ", " + S3.formatted("etcd") + "}}\n";
  private static final String VOLUMES =
      "volumes: {backup: {every: 1h, password: a, " + S3.formatted("volumes") + "}}\n";
  private static final String PROVIDER =
      "provider: {hetzner: {token: {env: T}}, machine: {type: a, locations: b, image: c}}\n";

  private static Optional<Problem> warning(String keys, List<Volume> volumes) {
    ClusterSpec spec =
        ClusterFile.decodeStored(
                "name: demo\n"
                    + "kubernetes: 1.36.8\n"
                    + "masters: {m1: 192.0.2.1}\n"
                    + "addons: {local-storage: {}}\n"
                    + keys,
                Path.of("cluster.yaml"),
                Path.of("."))
            .orElseThrow();
    return new RebuildReadiness(spec, volumes).warning();
  }

  private static List<String> missing(String keys, List<Volume> volumes) {
    return warning(keys, volumes)
        .map(problem -> List.of(problem.what().split(": ", 2)[1].split("; ", -1)))
        .orElse(List.of());
  }

  private static List<Volume> volume(String annotations) {
    return ClusterVolumes.of(
            List.of(VolumeObjects.volume("w1", "/data/a")),
            List.of(VolumeObjects.claim(annotations)),
            List.of(),
            List.of(),
            List.of())
        .bound();
  }

  @Test
  void aClusterWithoutVolumesAndWithoutAProviderGetsNoWarning() {
    assertThat(warning("", List.of())).isEmpty();
  }

  @Test
  void aClusterWithCompleteBackupsGetsNoWarning() {
    assertThat(warning(PROVIDER + ETCD + VOLUMES, volume(""))).isEmpty();
  }

  @Test
  void aProviderWithoutVolumesNeedsOnlyEtcdBackups() {
    assertThat(missing(PROVIDER, List.of()))
        .containsExactly("etcd.backup.recipient is not set", "etcd.backup.s3 is not set");
    assertThat(missing(PROVIDER + "etcd: {backup: {" + RECIPIENT + "}}", List.of()))
        .containsExactly("etcd.backup.s3 is not set");
    assertThat(warning(PROVIDER + ETCD, List.of())).isEmpty();
  }

  @Test
  void oneWarningListsEverythingAndIsNoError() {
    assertThat(missing("", volume("")))
        .containsExactly(
            "etcd.backup.recipient is not set",
            "etcd.backup.s3 is not set",
            "volumes.backup is not set");
    assertThat(warning("", volume("")).map(Problem::isError)).contains(false);
  }

  @Test
  void backupsNeedASchedule() {
    assertThat(missing((ETCD + VOLUMES).replace("every: 1h", "every: never"), volume("")))
        .containsExactly("etcd.backup.every is never", "volumes.backup.every is never");
  }

  @Test
  void namesClaimsWithoutBackupsOfTheirFiles() {
    String off = "mainstay.dev/backup: 'off'";
    String dump = "mainstay.dev/backup-command: pg_dumpall";
    assertThat(missing(ETCD + VOLUMES, volume(dump)))
        .containsExactly("only dumps are backed up for shop/data");
    assertThat(missing(ETCD + VOLUMES, volume(off + ", " + dump)))
        .containsExactly("backups are off for shop/data");
    assertThat(missing(ETCD + VOLUMES, Collections.nCopies(7, volume(off).getFirst())))
        .singleElement()
        .asString()
        .endsWith("shop/data and 2 more");
  }
}
