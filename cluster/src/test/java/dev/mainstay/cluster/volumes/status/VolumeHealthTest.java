package dev.mainstay.cluster.volumes.status;

import static dev.mainstay.cluster.volumes.VolumeObjects.claim;
import static dev.mainstay.cluster.volumes.VolumeObjects.volume;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.volumes.ClusterVolumes;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.VolumeObjects;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.BackupState;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

final class VolumeHealthTest {
  private static final Instant CREATED = Instant.parse("2027-01-01T00:00:00Z");
  private static final ClusterSpec SPEC =
      ClusterFile.decodeStored(
              """
              name: demo
              kubernetes: 1.36.8
              masters: {m1: 192.0.2.1}
              addons: {local-storage: {}}
              volumes: {backup: {every: 1h, password: a, s3: {url: "https://s3.example.com/b", accessKey: b, secretKey: c}}}
              """,
              Path.of("cluster.yaml"),
              Path.of("."))
          .orElseThrow();

  /** A volume whose backup, if it has one, was made at its creation. */
  private static List<String> codes(String annotations, String kind, String error, int minutes) {
    ObjectNode node = VolumeObjects.node("w1", "", "");
    Optional<Backup> last =
        Optional.of(kind)
            .filter(word -> !word.isEmpty())
            .map(word ->
                new Backup("0".repeat(64), CREATED.getEpochSecond(), 1, Backup.Kind.valueOf(word)));
    node.withObject("/metadata/annotations")
        .put(
            BackupState.ANNOTATION,
            BackupState.text(Map.of("shop/data", new BackupState("/data/a", last, error))));
    VolumeContext context =
        VolumeContext.of(
            SPEC,
            new RemoteScripts(new FakeHosts()),
            Clock.fixed(CREATED.plusSeconds(60L * minutes), ZoneOffset.UTC));
    return new VolumeHealth(context)
            .problems(
                ClusterVolumes.of(
                    List.of(volume("w1", "/data/a")),
                    List.of(claim(annotations)),
                    List.of(),
                    List.of(node),
                    List.of()))
            .stream()
            .map(problem -> problem.code().id())
            .toList();
  }

  @Test
  void reportsBackupsThatAreOldMissingOrFailing() {
    assertThat(codes("", "LIVE", "", 120)).isEmpty();
    assertThat(codes("", "LIVE", "", 121)).containsExactly("volume-backup-old");
    assertThat(codes("", "", "", 20)).isEmpty();
    assertThat(codes("", "", "", 60)).containsExactly("volume-backup-old");
    assertThat(codes("", "LIVE", "the bucket is full", 1)).containsExactly("volume-backup-failed");
    assertThat(codes("mainstay.dev/backup: 'off'", "", "", 600)).isEmpty();
  }

  @Test
  void warnsInAdvanceOfAPolicyThatCouldNotBeFollowed() {
    String restore = "mainstay.dev/on-node-loss: restore, mainstay.dev/max-backup-age: 2h";

    assertThat(codes(restore, "CONSISTENT", "", 1)).isEmpty();
    assertThat(codes(restore, "LIVE", "", 1)).containsExactly("volume-policy-blocked");
    assertThat(codes("mainstay.dev/on-node-loss: restor", "LIVE", "", 1))
        .containsExactly("volume-annotation-invalid");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/etc", "/data/../etc", "/data/.", "data/a", "/data/a/"})
  void aVolumeWithAnUnusualPathIsLeftAlone(String path) {
    assertThat(LocalVolume.of(volume("w1", path))).isEmpty();
  }
}
