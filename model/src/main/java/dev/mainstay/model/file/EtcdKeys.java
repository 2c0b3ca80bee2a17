package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.EtcdBackupSpec;
import dev.mainstay.model.GoDuration;
import java.util.List;
import java.util.TreeMap;

/** Declares the {@code etcd} keys. */
final class EtcdKeys {
  private static final String RECIPIENT_EXAMPLE =
      "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

  static final String S3_EXAMPLE =
      "{url: \"https://s3.example.com/bucket/prefix\", accessKey: {env: S3_KEY}, secretKey: {env:"
          + " S3_SECRET}}";

  private static final Key<ClusterSpec> S3 =
      section(
              "s3",
              "An S3-compatible bucket for backups. In each backup interval (`every`), one master"
                  + " uploads its backup, and the other masters skip their upload. You must also"
                  + " set `recipient`.")
          .example(bucketExample(""))
          .onChange("Each master tests the new settings before it uses them.")
          .containing(
              spec -> spec.etcdBackup().bucket(), BucketKeys.of("S3", EtcdKeys::bucketExample));

  private static final Key<ClusterSpec> BACKUP =
      section(
              "backup",
              "Settings for scheduled etcd backups. Each master takes an etcd snapshot, verifies it"
                  + " and stores it on its own disk. The masters can also upload backups to an S3"
                  + " bucket.")
          .onChange("The change takes effect immediately.")
          .containing(
              List.of(
                  key(
                          "every",
                          Type.either(Type.DURATION, Type.choice(List.of("never"))),
                          "The interval between backups. The minimum is five minutes. `never`"
                              + " disables scheduled backups.")
                      .byDefault(interval(EtcdBackupSpec.DEFAULT))
                      .example("etcd:\n  backup: {every: 6h}")
                      .storedAs(spec -> interval(spec.etcdBackup())),
                  key(
                          "keep",
                          Type.integer(1, 1000),
                          "The number of backups that each master keeps. If you configure a bucket,"
                              + " the masters keep the same number of backups there.")
                      .byDefault(EtcdBackupSpec.DEFAULT.keep())
                      .example("etcd:\n  backup: {keep: 28}")
                      .storedAs(spec -> spec.etcdBackup().keep()),
                  key(
                          "recipient",
                          Type.json("age public key, or list of them", "string", "array"),
                          "The [age](https://age-encryption.org) public key that Mainstay encrypts"
                              + " backups with. An encrypted backup includes the cluster's CA keys,"
                              + " so you can use it to rebuild a cluster that has lost all its"
                              + " masters. If you list several public keys, the private key of any"
                              + " one of them can decrypt a backup.")
                      .defaultRule("Backups are not encrypted.")
                      .example("etcd:\n  backup: {recipient: " + RECIPIENT_EXAMPLE + "}")
                      .storedAs(spec -> spec.etcdBackup().recipients()),
                  S3));

  static final Key<ClusterSpec> ETCD =
      section("etcd", "Settings for the etcd members on the masters.")
          .containing(
              List.of(
                  BACKUP,
                  key(
                          "flags",
                          Type.mapOf(
                              "mapping of flags to values",
                              Type.json("string or integer", "string", "integer")),
                          """
                          Flags of etcd, without the leading dashes. Mainstay supports only flags that do not affect etcd membership. Supported flags include `quota-backend-bytes`, `heartbeat-interval`, `election-timeout` and `auto-compaction-retention`.

                          `listen-metrics-urls` lets Prometheus scrape etcd's metrics without a certificate. The host in that URL must be `0.0.0.0` or `127.0.0.1`. Whichever URL you set, etcd also serves HTTP on 127.0.0.1:2381, because the health checks use that address.\
                          """)
                      .example(
                          "etcd:\n"
                              + "  flags: {quota-backend-bytes: 8589934592, listen-metrics-urls:"
                              + " \"http://0.0.0.0:2381\"}")
                      .onChange(ComponentKeys.ROLLING_RESTART)
                      .storedAs(spec -> new TreeMap<>(spec.settings().etcd()))));

  private EtcdKeys() {}

  private static String bucketExample(String moreKeys) {
    return """
    etcd:
      backup:
        recipient: %s
        s3:
          url: https://s3.example.com/bucket/prefix
          accessKey: {env: S3_KEY}
          secretKey: {env: S3_SECRET}%s
    """
        .formatted(RECIPIENT_EXAMPLE, moreKeys);
  }

  private static String interval(EtcdBackupSpec backup) {
    return backup.every().map(GoDuration::text).orElse("never");
  }
}
