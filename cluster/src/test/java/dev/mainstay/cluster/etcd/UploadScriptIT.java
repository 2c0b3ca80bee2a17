package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.tools.SharedHostTools;
import dev.mainstay.cluster.etcd.bucket.BucketAccess;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.endpoint.S3Server;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.BucketSpec;
import dev.mainstay.model.EtcdBackupSpec;
import dev.mainstay.model.SecretSource;
import dev.mainstay.ssh.Shell;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A master encrypts and uploads its backups with the real host tools, to rclone's S3 server with a
 * private CA. Only etcd is faked.
 */
@Tag("apt")
@Tag("rclone")
final class UploadScriptIT extends ScriptSandbox {
  private static final String SECRET = "s3cr\\et/+=";
  private static final String BACKUP = "bash /etc/mainstay/etcd-backup.sh";
  private static final String METRICS =
      "sed -n 's/^mainstay_etcd_backup_\\(.*ok\\){.*}/\\1/p' /var/lib/mainstay/metrics/*.prom\n";

  /** Intervals of a century keep a test within one interval. */
  private static final Duration RARELY = Duration.ofDays(36_500);

  @TempDir private static Path shared = Path.of("");

  @BeforeAll
  static void downloadToolsAndCreateCertificate() throws Exception {
    Path tools = SharedHostTools.of(Architecture.here()).archive().file();
    String script =
        """
        mkdir tools && tar -xzf "$1" -C tools &&
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=s3 \\
          -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out ca.pem 2> /dev/null
        """;
    assertThat(
            new ProcessBuilder("bash", "-c", script, "bash", tools.toString())
                .directory(shared.toFile())
                .start()
                .waitFor())
        .isZero();
  }

  private static BucketSpec bucket(String secret, boolean trustsCa) {
    return new BucketSpec(
        URI.create("https://127.0.0.1:9000/bucket/k8s/prod"),
        new SecretSource.Literal("my-id"),
        new SecretSource.Literal(secret),
        Optional.empty(),
        Optional.of(shared.resolve("ca.pem")).filter(_ -> trustsCa));
  }

  private String connect(BucketSpec bucket) throws IOException {
    byte[] settings = new BucketAccess(bucket).settings().reveal();
    return fed("etcd/bucket/connect", new String(settings, StandardCharsets.UTF_8)) + "\n";
  }

  private Path objects() {
    return folder.resolve("s3/bucket/k8s/prod");
  }

  /** A master with a running S3 server. The shell function {@code become} renames the master. */
  private String master(Duration every, int keep) throws IOException {
    Files.createDirectories(objects());
    Path snapshot = Files.write(folder.resolve("snapshot"), BackupFileTest.snapshot(100_000));
    String script =
        EtcdBackupFiles.of(
                new EtcdBackupSpec(
                    Optional.of(every),
                    keep,
                    List.of(AgeEncryptionTest.RECIPIENT),
                    Optional.empty()))
            .getFirst()
            .content()
            .replace(
                "# not a master yet, or no longer\n",
                """
                take_snapshot() {
                  cp %s "$scratch/snapshot.db"
                  copy_encryption_config "$scratch/encryption.yaml"
                  revision=4 compacted=1 hash=5 keys=2 members=1
                }
                """
                    .formatted(snapshot));
    return """
    mkdir -p /usr/local/lib/mainstay /etc/kubernetes/{manifests,pki/etcd,pki/encryption}
    ln -s SHARED/tools /usr/local/lib/mainstay/tools
    echo '    server: https://api.demo.internal:7443' > /etc/kubernetes/admin.conf
    for file in pki/{{ca,front-proxy-ca,etcd/ca}.{crt,key},sa.key,sa.pub,encryption/config.yaml} manifests/{etcd,kube-apiserver,kube-controller-manager}.yaml; do
      echo "content of $file" > /etc/kubernetes/$file
    done
    echo provisioned > /etc/mainstay/stage
    printf '#!/bin/sh\\ncat /run/etcd-status\\n' > /usr/local/bin/etcdctl
    echo '{"member_id":1,"leader":1}' > /run/etcd-status
    cp SCRIPT /etc/mainstay/etcd-backup.sh
    become() {
      echo '{"clusterId":"0123abcd-0000","cluster":"demo","node":"'$1'"}' > /etc/mainstay/node.json
    }
    start_s3() {
      RCLONE --config /dev/null serve s3 FOLDER/s3 --addr 127.0.0.1:9000 --auth-key 'my-id,SECRET' \\
        --cert SHARED/ca.pem --key SHARED/key.pem 2> /run/s3.log &
      s3=$!
      until (: > /dev/tcp/127.0.0.1/9000) 2> /dev/null; do kill -0 $s3 || { cat /run/s3.log; exit 1; }; sleep 0.1; done
    }
    become m1
    start_s3
    """
        .replace("SHARED", shared.toString())
        .replace("SCRIPT", input(script).toString())
        .replace("FOLDER", folder.toString())
        .replace("SECRET", SECRET)
        .replace("RCLONE", Shell.quote(S3Server.program().toString()));
  }

  private String connected(Duration every, int keep) throws IOException {
    return master(every, keep) + connect(bucket(SECRET, true));
  }

  private void existing(String... backups) throws IOException {
    Files.createDirectories(objects());
    for (String backup : backups) {
      for (String suffix : List.of(".db.age", ".db.age.pki", ".db.age.json")) {
        Files.writeString(objects().resolve(backup + suffix), "old");
      }
    }
  }

  /** The snapshots in the bucket, sorted, with NOW for the time of the new ones. */
  private List<String> snapshots() throws IOException {
    try (Stream<Path> files = Files.list(objects())) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".db.age"))
          .sorted()
          .map(name -> name.replace(".db.age", "").replaceFirst("-(?!2020)\\d{8}T\\d{6}Z", "-NOW"))
          .toList();
    }
  }

  @Test
  void anUploadedBackupCanRebuildTheCluster() throws Exception {
    Result result =
        sandbox(
            connected(RARELY, 3)
                + BACKUP
                + " --due > /dev/null; echo \"exit $?\"\n"
                + METRICS
                + """
                grep -c '^mainstay_etcd_backup_upload_last_success_seconds.* [0-9]*$' /var/lib/mainstay/metrics/*.prom
                stat -c %a /etc/mainstay/etcd-bucket.conf /var/lib/mainstay/etcd-backups/*
                """);
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("exit 0\nlast_try_ok 1\nupload_last_try_ok 1\n1\n600\n600\n600\n600\n");

    assertThat(objects().toFile().list()).hasSize(3);
    BackupFolder.Backup uploaded = BackupFolder.list(objects()).getFirst();
    Optional<Path> identity = Optional.of(input(AgeEncryptionTest.IDENTITY));
    ClusterBackup backup = ClusterBackup.open(uploaded.file(), identity);
    assertThat(new String(backup.keys().reveal(), StandardCharsets.US_ASCII))
        .contains("pki/ca.key", "pki/etcd/ca.key", "pki/sa.key", "pki/encryption/config.yaml");
    assertThat(backup.domain()).contains("demo.internal");
    assertThat(backup.manifests()).containsKeys("etcd", "kube-apiserver");
    assertThat(uploaded.record().encryptionConfig())
        .contains(sha256("content of pki/encryption/config.yaml\n"));

    Files.delete(BackupFile.keysOf(uploaded.file()));
    assertThatThrownBy(
            () -> BackupKeys.encryptionConfigOf(BackupFile.open(uploaded.file(), identity), "any"))
        .hasMessageContaining("the file with their keys is missing");
  }

  @Test
  void uploadsNothingWithoutALeaderOrDuringACaRotation() throws Exception {
    Result result =
        sandbox(
            connected(RARELY, 3)
                + """
                touch /etc/kubernetes/pki/signing-ca.pem
                %1$s
                rm /etc/kubernetes/pki/signing-ca.pem
                echo '{"member_id":1}' > /run/etcd-status
                %1$s
                """
                    .formatted(BACKUP));
    assertThat(result.err()).containsSubsequence("a CA rotation is unfinished", "had no leader");
    assertThat(objects().toFile().list()).isNullOrEmpty();
  }

  @Test
  void settingsThatDoNotWorkAreNotInstalled() throws Exception {
    Result result =
        sandbox(
            connected(RARELY, 3)
                + "before=$(cat /etc/mainstay/etcd-bucket.conf)\n"
                + connect(bucket("wrong-secret", true))
                + connect(bucket(SECRET, false))
                + "kill $s3; wait\n"
                + connect(bucket("other-secret", true))
                + "[ \"$before\" = \"$(cat /etc/mainstay/etcd-bucket.conf)\" ] && echo unchanged\n"
                + "ls /run/mainstay\n");
    assertThat(result.out()).as(result.err()).isEqualTo("unchanged\nstep.lock\n");
    assertThat(result.err())
        .containsSubsequence(
            "mainstay-error: bucket-request-failed",
            "cannot write to https://127.0.0.1:9000/bucket/k8s/prod/: HTTP 403"
                + " SignatureDoesNotMatch",
            "certificate",
            "Failed to connect")
        .doesNotContain("-secret", "my-id");
  }

  @Test
  void threeMastersUploadOneBackupInEachInterval() throws Exception {
    Result result =
        sandbox(
            connected(RARELY, 3)
                + "for master in m1 m2 m3 m1; do become $master; %s --due > /dev/null; done\n"
                    .formatted(BACKUP)
                + "ls /var/lib/mainstay/etcd-backups/*.age | wc -l\n"
                + METRICS);
    assertThat(result.out()).as(result.err()).isEqualTo("3\nlast_try_ok 1\nupload_last_try_ok 1\n");
    assertThat(snapshots()).containsExactly("demo-0123abcd-NOW-m1");
  }

  @Test
  void aNewRecipientGetsABackupInTheSameInterval() throws Exception {
    Result result =
        sandbox(
            connected(RARELY, 3)
                + """
                BACKUP --due > /dev/null
                sed -i 's/^recipients="/&age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p /' /etc/mainstay/etcd-backup.sh
                become m2
                BACKUP --due > /dev/null
                """
                    .replace("BACKUP", BACKUP));
    assertThat(BackupFolder.list(objects()))
        .as(result.err())
        .extracting(backup -> backup.record().encrypted().orElseThrow().recipients().size())
        .containsExactly(2, 1);
  }

  @Test
  void retentionCountsIntervalsAndLeavesForeignObjects() throws Exception {
    existing(
        "demo-0123abcd-20200101T010000Z-m1",
        "demo-0123abcd-20200102T010000Z-m2",
        "demo-0123abcd-20200103T010000Z-m1",
        "demo-0123abcd-20200103T010001Z-m2",
        "demo-0123abcd-20200103T010002Z-m3",
        "demo-0123abcd-copy",
        "demo-ffffffff-20200101T010000Z-m1");
    // an interrupted upload is no backup, and more than one page of objects precedes the real ones
    Files.writeString(objects().resolve("demo-0123abcd-20200104T010000Z-m1.db.age"), "partial");
    for (int i = 0; i < 1100; i++) {
      Files.writeString(objects().resolve("demo-0123abcd-0-note-" + i), "theirs");
    }

    Result result = sandbox(connected(Duration.ofDays(1), 3) + BACKUP + " > /dev/null; echo $?\n");

    assertThat(result.out()).as(result.err()).isEqualTo("0\n");
    assertThat(snapshots())
        .containsExactly(
            "demo-0123abcd-20200102T010000Z-m2",
            "demo-0123abcd-20200103T010000Z-m1",
            "demo-0123abcd-20200103T010001Z-m2",
            "demo-0123abcd-20200103T010002Z-m3",
            "demo-0123abcd-NOW-m1",
            "demo-0123abcd-copy",
            "demo-ffffffff-20200101T010000Z-m1");
    assertThat(objects().toFile().list()).hasSize(1100 + 7 * 3);
  }

  @Test
  void aFailedUploadDeletesNothingAndIsRetriedWithoutANewSnapshot() throws Exception {
    existing("demo-0123abcd-20200101T010000Z-m1");
    Result result =
        sandbox(
            connected(Duration.ofDays(1), 1)
                + "kill $s3; wait\n"
                + BACKUP
                + " --due > /dev/null; echo \"exit $?\"; cut -c1-15 /var/lib/mainstay/etcd-upload\n"
                + METRICS
                + "ls %s | grep -c 2020; start_s3\n".formatted(objects())
                + BACKUP
                + " --due | cut -c1-9\n"
                + METRICS);
    assertThat(result.out())
        .as(result.err())
        .isEqualTo(
            """
            exit 1
            0 - cannot list
            last_try_ok 1
            upload_last_try_ok 0
            3
            no backup
            uploaded\s
            last_try_ok 1
            upload_last_try_ok 1
            """);
    assertThat(snapshots()).containsExactly("demo-0123abcd-NOW-m1");
  }

  @Test
  void aBackupWithoutCaKeysDoesNotDisplaceAGoodOne() throws Exception {
    existing("demo-0123abcd-20200101T010000Z-m1");
    Result result =
        sandbox(
            connected(Duration.ofDays(1), 1)
                + "rm /etc/kubernetes/pki/ca.key\n"
                + BACKUP
                + " > /dev/null\n"
                + METRICS);
    assertThat(result.out()).isEqualTo("last_try_ok 1\nupload_last_try_ok 0\n");
    assertThat(result.err()).contains("it has no CA keys");
    assertThat(snapshots()).containsExactly("demo-0123abcd-20200101T010000Z-m1");
  }
}
