package dev.mainstay.controller.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real restic and a real S3 server that loses, alters and refuses objects. */
@Tag("restic")
final class DamagedBucketIT {
  private static final String REPOSITORY = "s3/bucket/prefix/a/one/";

  private TestNode node;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException, InterruptedException {
    node = new TestNode(directory);
    node.claim("one");
    node.sh("head -c 3000000 /dev/urandom > volumes/one/static; echo 1 > volumes/one/log");
  }

  @AfterEach
  void stop() throws IOException {
    node.close();
  }

  /** The largest object in {@code directory} of the repository. */
  private String largest(String directory) {
    return node.sh(
        "find "
            + REPOSITORY
            + directory
            + " -type f -printf '%s %p\\n' | sort -n | tail -n 1 | cut -d' ' -f2");
  }

  private static String name(String file) {
    return file.substring("s3/bucket/prefix/".length());
  }

  private void flip(String file) throws IOException {
    byte[] bytes = Files.readAllBytes(node.root.resolve(file));
    bytes[bytes.length / 3] ^= 1;
    node.objects().write(name(file), bytes);
  }

  private void restoresTheVolume(Backup backup) throws IOException {
    node.restore("one", backup);
    node.sh("diff -r volumes/one restored/one");
  }

  private BackupState.Findings findings() {
    return node.state("one").findings().orElse(BackupState.Findings.NONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"flip", "delete", "truncate"})
  void aDamagedPackIsRepairedFromTheLiveDataWhichAlsoHealsOlderBackups(String damage)
      throws IOException {
    Backup first = node.succeeds("one");
    switch (damage) {
      case "flip" -> flip(largest("data"));
      case "delete" -> node.objects().delete(name(largest("data")));
      default ->
          node.objects()
              .write(
                  name(largest("data")),
                  Arrays.copyOf(Files.readAllBytes(node.root.resolve(largest("data"))), 2_000_000));
    }

    Backup second = node.succeeds("one");

    assertThat(findings().repaired()).isEqualTo(second.time());
    assertThat(findings().lost()).isZero();
    restoresTheVolume(first);
    restoresTheVolume(node.succeeds("one"));
    node.restic("one", "check --read-data");
  }

  @ParameterizedTest
  @ValueSource(strings = {"index", "snapshots", "keys", "config"})
  void otherDamagedObjectsAreRepairedToo(String directory) throws IOException {
    node.succeeds("one");
    flip(largest(directory));

    restoresTheVolume(node.succeeds("one"));
    node.restic("one", "check --read-data");
  }

  @Test
  void aBackupThatCannotBeHealedIsNoLongerOfferedAndTakesNoGoodOnesPlace() throws IOException {
    Backup good = node.succeeds("one");
    node.sh("head -c 4000000 /dev/urandom > volumes/one/log");
    node.succeeds("one");
    flip(largest("data"));
    node.sh("head -c 4000000 /dev/urandom > volumes/one/log");

    Backup latest = node.succeeds("one");

    assertThat(findings().lost()).isOne();
    assertThat(node.snapshots("one").stream().flatMap(one -> one.backup().stream()))
        .containsExactly(good, latest);
    restoresTheVolume(latest);
    restoresTheVolume(node.succeeds("one"));
  }

  /** The steps at the end are those of the manual. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBackupWhoseObjectsWereMissingForAWhileCanBeRecovered(boolean onlyContent)
      throws IOException {
    node.retention = new Retention(1, 0, 0);
    Backup old = node.succeeds("one");
    Map<String, byte[]> missing = new HashMap<>();
    for (String file :
        node.sh("find %sdata -type f %s".formatted(REPOSITORY, onlyContent ? "-size +1M" : ""))
            .split("\n", -1)) {
      missing.put(name(file), Files.readAllBytes(node.root.resolve(file)));
      node.objects().delete(name(file));
    }
    node.sh("mv volumes/one/static expected; head -c 3000000 /dev/urandom > volumes/one/static");
    node.succeeds("one");
    missing.forEach(node.objects()::write);
    node.succeeds("one");
    assertThat(node.snapshots("one")).map(Snapshot::id).doesNotContain(old.id());

    String original = name(node.sh("ls %sdamaged/*/%s".formatted(REPOSITORY, old.id())));
    node.objects()
        .write("a/one/snapshots/" + old.id(), node.objects().read(original).orElseThrow());
    node.restic("one", "repair index");

    node.restore("one", old);
    node.sh("cmp expected restored/one/static");
  }

  @Test
  void dataIsDeletedAgainAWeekAfterARepair() throws IOException {
    node.retention = new Retention(1, 0, 0);
    node.succeeds("one");
    String pack = largest("data");
    node.objects()
        .write(
            "a/one/damaged/%s/id".formatted(LocalDate.now(ZoneOffset.UTC).minusDays(8)),
            new byte[1]);
    node.sh("head -c 3000000 /dev/urandom > volumes/one/static");

    node.succeeds("one");

    assertThat(node.root.resolve(pack)).doesNotExist();
  }

  @Test
  void nothingIsDeletedWhileNewBackupsCannotBeReadBack() throws IOException {
    node.retention = new Retention(1, 0, 0);
    Backup good = node.succeeds("one");
    node.sh("echo 2 > volumes/one/log");
    node.bucket.fault = request -> request.matches("GET .*/data/.*") ? 403 : 0;

    BackupState state = node.backUp(node.claim("one"));

    assertThat(state.error()).contains("HTTP 403 AccessDenied");
    assertThat(state.last()).contains(good);
    assertThat(node.snapshots("one").stream().flatMap(one -> one.backup().stream()))
        .containsExactly(good);
  }

  @Test
  void theLastLargeBackupOfAnEmptiedVolumeAndThoseOfAnotherClusterStay() throws IOException {
    node.retention = new Retention(1, 0, 0);
    node.cluster = "original";
    Backup foreign = node.succeeds("one");
    node.cluster = "copy";
    Backup large = node.succeeds("one");
    node.sh("rm volumes/one/*");

    node.succeeds("one");
    Backup latest = node.succeeds("one");

    assertThat(findings().large()).contains(large);
    assertThat(node.snapshots("one"))
        .map(Snapshot::id)
        .containsExactly(foreign.id(), large.id(), latest.id());
  }

  @Test
  void aBackupDuringARestoreSucceedsAndDeletesNothing() throws Exception {
    node.retention = new Retention(1, 0, 0);
    Backup old = node.succeeds("one");
    String pack = Path.of(largest("data")).getFileName().toString();
    node.sh("mv volumes/one/static expected; head -c 3000000 /dev/urandom > volumes/one/static");
    CompletableFuture<Boolean> reached = new CompletableFuture<>();
    CompletableFuture<Integer> released = new CompletableFuture<>();
    node.bucket.fault =
        request -> request.contains(pack) && reached.complete(true) ? released.join() : 0;
    // After this time, restic repeats the request that is held, and the restore ends too early.
    node.silence = Duration.ofMinutes(10);
    try (ExecutorService executor = Executors.newSingleThreadExecutor()) {
      Future<Boolean> restore =
          executor.submit(() -> {
            node.restore("one", old);
            return true;
          });
      try {
        reached.get(1, TimeUnit.MINUTES);
        node.succeeds("one");
        assertThat(restore).isNotDone();
      } finally {
        released.complete(0);
      }
      restore.get();
    }

    node.sh("cmp expected restored/one/static");
    assertThat(node.snapshots("one")).hasSize(2);
    node.succeeds("one");
    assertThat(node.snapshots("one")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    ".*, 403, HTTP 403 AccessDenied",
    ".*, 503, HTTP 503 ServiceUnavailable",
    "PUT .*, 507, HTTP 507 StorageFull",
    ".*, -1, did not respond",
    "PUT .*/data/.*, 403, AccessDenied",
    "PUT .*/data/.*, 507, keep failing: client.PutObject: StorageFull",
    "PUT .*/data/.*, -1, does not respond"
  })
  void aBucketThatFailsGivesItsCauseAndLeavesNothingBehind(
      String requests, int status, String cause) throws IOException {
    Backup good = node.succeeds("one");
    node.sh("echo 2 > volumes/one/log");
    node.silence = Duration.ofMillis(1500);
    node.bucket.fault = request -> request.matches(requests) ? status : 0;

    BackupState state = node.backUp(node.claim("one"));

    assertThat(state.error()).contains(cause).doesNotContain("{");
    assertThat(state.last()).contains(good);
    node.silence = Duration.ofSeconds(15);
    node.bucket.fault = _ -> 0;
    node.succeeds("one");
    assertThat(node.snapshots("one")).hasSize(2);
  }

  @Test
  void anOutageCostsOneTimeoutForAllClaims() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    node.silence = Duration.ofSeconds(3);
    node.bucket.fault = _ -> requests.incrementAndGet() > 0 ? FaultyBucket.HANG : 0;
    List<Task> tasks = IntStream.range(0, 20).mapToObj(i -> node.claim("small" + i)).toList();
    Jobs jobs = new Jobs(node.site(), new Locks(node.root.resolve("locks")));

    tasks.forEach(task -> jobs.start(List.of(task), true));

    assertThat(jobs.await(Duration.ofMinutes(2))).isTrue();
    assertThat(jobs.results().values())
        .hasSize(20)
        .allMatch(state -> state.error().contains("did not respond"));
    assertThat(requests).hasValue(1);
  }

  /** A kernel with SELinux would refuse the removal. Without it, the label is a plain attribute. */
  @Test
  @Tag("root")
  void aRestoreLeavesSelinuxLabelsToTheNode() throws IOException {
    String attributes =
        "tar --xattrs --xattrs-include='*' -c %s | tar --xattrs --xattrs-include='*' -tvv";
    node.sh(
        "tar --format=posix --pax-option SCHILY.xattr.security.selinux:=label -C volumes/one -cf"
            + " labelled.tar log && tar --xattrs --xattrs-include='*' -C volumes/one -xf"
            + " labelled.tar");
    assertThat(node.sh(attributes.formatted("volumes/one"))).contains("security.selinux");

    restoresTheVolume(node.succeeds("one"));

    assertThat(node.sh(attributes.formatted("restored/one")))
        .contains("user.mainstay.series")
        .doesNotContain("security.selinux");
  }

  @Test
  void aFullBucketStillRestores() throws IOException {
    Backup good = node.succeeds("one");
    node.silence = Duration.ofSeconds(2);
    node.bucket.fault = request -> request.startsWith("PUT") ? 507 : 0;

    restoresTheVolume(good);
  }

  @Test
  void continuesARepositoryOfTheLastReleaseButNotWithAnotherPassword() throws IOException {
    node.restic("one", "init");
    String series = new VolumeDirectory(node.root.resolve("volumes/one")).series();
    node.restic(
        "one",
        "backup --host mainstay --tag uid=uid,kind=live,series=" + series + " $PWD/volumes/one");
    Backup old = node.snapshots("one").getFirst().backup().orElseThrow();
    node.password = "wrong";
    assertThat(node.backUp(node.claim("one")).error()).contains("another password");
    node.password = TestNode.PASSWORD;

    node.succeeds("one");

    restoresTheVolume(old);
    node.succeeds("one");
    assertThat(node.snapshots("one")).map(Snapshot::id).hasSize(2).doesNotContain(old.id());
  }
}
