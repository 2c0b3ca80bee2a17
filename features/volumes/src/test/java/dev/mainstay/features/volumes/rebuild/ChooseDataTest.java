package dev.mainstay.features.volumes.rebuild;

import static dev.mainstay.features.volumes.VolumeObjects.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.BackupState;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.VolumeObjects;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The etcd backup is from minute 100. */
final class ChooseDataTest {
  private static final String PRIMARY = "database=d1 role=primary";
  private static final String STANDBY = "database=d1 role=standby";

  private final List<JsonNode> volumes = new ArrayList<>();
  private final Map<String, ObjectNode> claims = new HashMap<>();
  private final List<JsonNode> nodes = new ArrayList<>();
  private final Map<ClaimName, List<Snapshot>> bucket = new HashMap<>();
  private Optional<Instant> at = Optional.empty();
  private Set<String> survivors = Set.of();

  private static Instant minute(int number) {
    return Instant.EPOCH.plus(Duration.ofMinutes(number));
  }

  private ObjectNode pending(String name) {
    claims.put(
        name,
        yaml(
            "{metadata: {namespace: shop, name: %s, uid: %s}, spec: {storageClassName:"
                + " local-path}}",
            name, name));
    return claims.get(name);
  }

  private ObjectNode bound(String name, String node) {
    ObjectNode volume = VolumeObjects.volume(node, "/data/" + name);
    volume.withObject("/metadata").put("name", "pv-" + name);
    volume.withObject("/spec/claimRef").put("name", name).put("uid", name);
    volumes.add(volume);
    ObjectNode claim = pending(name);
    claim.withObject("/spec").put("volumeName", "pv-" + name);
    return claim;
  }

  private void instance(String name, String role, String... suffixes) {
    for (String suffix : Stream.concat(Stream.of(""), Stream.of(suffixes)).toList()) {
      bound(name + suffix, "node-" + name)
          .withObject("/metadata")
          .setAll(
              yaml(
                  "{labels: {cnpg.io/instanceName: %s, cnpg.io/instanceRole: %s}, ownerReferences:"
                      + " [{kind: Cluster, uid: d1}]}",
                  name, role));
    }
  }

  private Snapshot backUp(String name, int minute, String tags) {
    Map<String, String> all =
        new HashMap<>(Map.of("kind", "consistent", "cluster", "own", "uid", name));
    Stream.of(tags.split(" ", -1))
        .filter(tag -> !tag.isEmpty())
        .map(tag -> tag.split("=", -1))
        .forEach(tag -> all.put(tag[0], tag[1]));
    Snapshot snapshot =
        new Snapshot("%064d".formatted(minute), "", minute(minute), 1, "/data/" + name, all);
    bucket.computeIfAbsent(new ClaimName("shop", name), _ -> new ArrayList<>()).add(snapshot);
    return snapshot;
  }

  /** Each claim as {@code NAME FATE}, or as {@code NAME SOURCE@MINUTE}. */
  private List<String> choice() {
    ClusterVolumes cluster =
        ClusterVolumes.of(
            volumes,
            List.copyOf(claims.values()),
            List.of(yaml("{metadata: {name: local-path}, provisioner: rancher.io/local-path}")),
            nodes,
            List.of());
    return new ChooseData(cluster, minute(100), bucket, at, minute(200), survivors)
        .all().stream()
            .map(one ->
                (one.claim()
                        + " "
                        + one.origin()
                            .map(origin ->
                                origin.claim() + "@" + origin.time().getEpochSecond() / 60)
                            .orElse(one.fate().word()))
                    .replace("shop/", ""))
            .toList();
  }

  @Test
  void aClaimGetsItsLastCompleteBackupThatIsNotFromTheFuture() {
    bound("files", "w1");
    backUp("files", 90, "");
    backUp("files", 110, "");
    backUp("files", 120, "kind=");
    backUp("files", 130, "repaired=");
    backUp("files", 900, "");
    assertThat(choice()).containsExactly("files files@110");
    at = Optional.of(minute(109));
    assertThat(choice()).containsExactly("files files@90");
  }

  @Test
  void aClaimWaitsWithoutABackupOfItsOwnFiles() {
    bound("none", "w1");
    bound("dumped", "w1");
    backUp("dumped", 90, "kind=dump");
    bound("recreated", "w1");
    backUp("recreated", 50, "uid=earlier");
    assertThat(choice()).containsExactly("dumped wait", "none wait", "recreated wait");
  }

  @Test
  void claimsThatGotTheirDataAfterTheEtcdBackupAreRestoredAndDeletedOnesAreNot() {
    pending("bound-later");
    backUp("bound-later", 110, "");
    pending("unused");
    backUp("created-later", 120, "");
    backUp("deleted", 90, "");
    assertThat(choice())
        .containsExactly("bound-later bound-later@110", "created-later created-later@120");
  }

  @Test
  void aSurvivingVolumeKeepsItsData() {
    bound("files", "w1");
    backUp("files", 110, "");
    survivors = Set.of("w1:/data/other");
    assertThat(choice()).containsExactly("files files@110");
    survivors = Set.of("w1:/data/files");
    assertThat(choice()).containsExactly("files keep");
  }

  @Test
  void theBackupsOfAnUnrelatedClusterAreIgnored() {
    bound("files", "w1");
    backUp("files", 90, "");
    backUp("files", 150, "cluster=staging uid=other");
    backUp("scratch", 150, "cluster=staging");
    assertThat(choice()).containsExactly("files files@90");
  }

  @Test
  void aSuccessorCountsButACopyThatRanAtTheSameTimeDoesNot() {
    bound("files", "w1");
    backUp("files", 80, "cluster=copy");
    BackupState state = new BackupState("/data/files", backUp("files", 90, "").backup(), "");
    ObjectNode node = yaml("{metadata: {name: w1}}");
    node.withObject("/metadata/annotations")
        .put(BackupState.ANNOTATION, BackupState.text(Map.of("shop/files", state)));
    nodes.add(node);
    backUp("files", 150, "cluster=copy");
    assertThat(choice()).containsExactly("files files@90");
    backUp("files", 140, "cluster=rebuilt");
    assertThat(choice()).containsExactly("files files@140");
    backUp("files", 160, "cluster=rebuilt series=empty");
    assertThat(choice()).containsExactly("files wait");
  }

  @Test
  void theBackupOfALaterPrimaryGoesToThePrimaryOfTheEtcdBackupWithItsWal() {
    instance("db-1", "primary", "-wal");
    instance("db-2", "replica", "-wal");
    backUp("db-1", 90, PRIMARY);
    backUp("db-1-wal", 90, "database=d1");
    backUp("db-4", 120, PRIMARY);
    backUp("db-4-wal", 120, "database=d1");
    backUp("db-2", 130, STANDBY);
    assertThat(choice())
        .containsExactly(
            "db-1 db-4@120", "db-1-wal db-4-wal@120", "db-2 discard", "db-2-wal discard");
  }

  @Test
  void aStandbyCountsIfItWasPromotedBeforeTheEtcdBackupOrIsTheOnlyOne() {
    instance("db-1", "replica");
    instance("db-2", "primary");
    backUp("db-1", 60, STANDBY);
    assertThat(choice()).containsExactly("db-1 discard", "db-2 db-1@60");
    backUp("db-1", 80, PRIMARY);
    backUp("db-2", 90, STANDBY);
    assertThat(choice()).containsExactly("db-1 discard", "db-2 db-2@90");
  }

  @Test
  void aDatabaseGetsNeitherLiveFilesNorAWalFromAnotherMoment() {
    instance("db-1", "primary", "-wal");
    backUp("db-1", 80, PRIMARY);
    backUp("db-1-wal", 70, "database=d1");
    backUp("db-1", 90, PRIMARY + " kind=live");
    assertThat(choice()).containsExactly("db-1 db-1@80", "db-1-wal wait");
  }

  @Test
  void aSurvivingReplicaIsNewerThanAnyBackup() {
    instance("db-1", "primary");
    instance("db-2", "replica");
    backUp("db-1", 110, PRIMARY);
    survivors = Set.of("node-db-2:/data/db-2");
    assertThat(choice()).containsExactly("db-1 discard", "db-2 keep");
  }

  @Test
  void aDatabaseThatIsNewerThanTheEtcdBackupWaits() {
    nodes.add(yaml("{metadata: {name: w1}}"));
    backUp("db-1", 110, PRIMARY + " node=w1");
    backUp("foreign", 110, "cluster=other node=elsewhere");
    assertThat(choice()).containsExactly("db-1 wait");
  }

  @Test
  void backupsWithoutRolesStillRestoreADatabase() {
    instance("db-1", "primary");
    instance("db-2", "replica");
    backUp("db-1", 90, "cluster=");
    assertThat(choice()).containsExactly("db-1 db-1@90", "db-2 discard");
  }
}
