package dev.mainstay.features.volumes.status;

import static dev.mainstay.features.volumes.VolumeObjects.claim;
import static dev.mainstay.features.volumes.VolumeObjects.volume;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.BackupMetrics;
import dev.mainstay.controller.volumes.BackupState;
import dev.mainstay.controller.volumes.ClaimOptions;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.controller.volumes.copy.Obstacle;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeObjects;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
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
    Optional<Backup> last =
        Optional.of(kind)
            .filter(word -> !word.isEmpty())
            .map(word ->
                new Backup("0".repeat(64), CREATED.getEpochSecond(), 1, Backup.Kind.valueOf(word)));
    return problems(annotations, new BackupState("/data/a", last, error), minutes).stream()
        .map(problem -> problem.code().id())
        .toList();
  }

  private static List<Problem> problems(String annotations, BackupState state, int minutes) {
    return problems(annotations, state, CREATED, minutes);
  }

  private static List<Problem> problems(
      String annotations, BackupState state, Instant turnedOn, int minutes) {
    FakeHosts hosts = new FakeHosts();
    hosts.api.list(
        ".*/clusterrolebindings", "{\"metadata\": {\"creationTimestamp\": \"" + turnedOn + "\"}}");
    ObjectNode node = VolumeObjects.node("w1", "", "");
    node.withObject("/metadata/annotations")
        .put(BackupState.ANNOTATION, BackupState.text(Map.of("shop/data", state)));
    VolumeContext context =
        VolumeContext.of(
            SPEC,
            new RemoteScripts(hosts),
            Clock.fixed(CREATED.plusSeconds(60L * minutes), ZoneOffset.UTC));
    return new VolumeHealth(context)
        .problems(
            ClusterVolumes.of(
                List.of(volume("w1", "/data/a")),
                List.of(claim(annotations)),
                List.of(),
                List.of(node),
                List.of()));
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
  void anOldVolumeGetsTwoIntervalsAfterBackupsAreTurnedOn() {
    BackupState unreported = new BackupState("/data/a", Optional.empty(), "");
    Instant turnedOn = CREATED.plusSeconds(60 * 1000);

    assertThat(problems("", unreported, turnedOn, 1001)).isEmpty();
    assertThat(problems("", unreported, turnedOn, 1119))
        .singleElement()
        .matches(problem -> !problem.isError());
    assertThat(problems("", unreported, turnedOn, 1121)).singleElement().matches(Problem::isError);
  }

  @Test
  void anOldVolumeGetsTwoIntervalsAfterItsClaimNoLongerOptsOut() {
    ClaimOptions off = new ClaimOptions(claim("mainstay.dev/backup: 'off'"), claim(""));
    ClaimOptions on = new ClaimOptions(claim(""), claim(""));
    BackupState before = new BackupState("/data/a", Optional.empty(), "").seen(off, CREATED);
    BackupState after =
        before.seen(on, CREATED.plusSeconds(60 * 1000)).seen(on, CREATED.plusSeconds(60 * 1100));

    assertThat(problems("", before, 999)).isEmpty();
    assertThat(problems("", after, 1119)).singleElement().matches(problem -> !problem.isError());
    assertThat(problems("", after, 1121)).singleElement().matches(Problem::isError);
    assertThat(BackupMetrics.text(Map.of("a/off", before, "a/on", after), _ -> CREATED, 3600))
        .contains("overdue_seconds{claim=\"a/on\"} " + (CREATED.getEpochSecond() + 60 * 1120))
        .doesNotContain("a/off");
  }

  private static Optional<Backup> backup(String digit, int minutes, long bytes, Backup.Kind kind) {
    return Optional.of(
        new Backup(digit.repeat(64), CREATED.getEpochSecond() + 60L * minutes, bytes, kind));
  }

  @Test
  void liveBackupsInPlaceOfConsistentOnesBecomeAnErrorAfterTwoIntervals() {
    BackupState state =
        new BackupState(
            "/data/a",
            backup("0", 110, 1, Backup.Kind.LIVE),
            "no room",
            Optional.of(Obstacle.SPACE),
            Optional.of(
                new BackupState.Findings(CREATED.getEpochSecond(), Optional.empty(), "", 0, 0)),
            Optional.empty());

    assertThat(problems("", state, 120)).singleElement().matches(problem -> !problem.isError());
    assertThat(problems("", state, 121))
        .singleElement()
        .matches(Problem::isError)
        .asString()
        .contains("Free space");
  }

  @Test
  void warnsOfACollapseUntilItIsAccepted() {
    BackupState state =
        new BackupState(
            "/data/a",
            backup("0", 60, 1, Backup.Kind.CONSISTENT),
            "",
            Optional.empty(),
            Optional.of(
                new BackupState.Findings(
                    0, backup("a", 0, 1000, Backup.Kind.CONSISTENT), "aaaaaaaa", 0, 0)),
            Optional.empty());
    String accept = "mainstay.dev/backup-accept-shrink: ";

    assertThat(problems(accept + "bbbbbbbb", state, 61))
        .map(problem -> problem.code().id())
        .containsExactly("volume-backup-shrunk");
    assertThat(problems(accept + "aaaaaaaa", state, 61)).isEmpty();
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
