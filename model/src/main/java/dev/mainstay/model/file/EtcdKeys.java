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
  private static final Key<ClusterSpec> BACKUP =
      section(
              "backup",
              "Scheduled etcd backups: verified snapshots that each master takes and stores"
                  + " locally.")
          .onChange("The change takes effect immediately.")
          .containing(
              List.of(
                  key(
                          "every",
                          Type.either(Type.DURATION, Type.choice(List.of("never"))),
                          "The interval between backups, at least five minutes. `never` disables"
                              + " them.")
                      .byDefault(interval(EtcdBackupSpec.DEFAULT))
                      .example("etcd:\n  backup: {every: 6h}")
                      .storedAs(spec -> interval(spec.etcdBackup())),
                  key("keep", Type.integer(1, 1000), "How many backups each master keeps.")
                      .byDefault(EtcdBackupSpec.DEFAULT.keep())
                      .example("etcd:\n  backup: {keep: 28}")
                      .storedAs(spec -> spec.etcdBackup().keep())));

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
                          Flags of etcd, without the leading dashes. Only flags that do not affect membership are supported, such as `quota-backend-bytes`, `heartbeat-interval`, `election-timeout` and `auto-compaction-retention`.

                          `listen-metrics-urls` lets Prometheus scrape etcd's metrics without a certificate. The host in that URL must be `0.0.0.0` or `127.0.0.1`. etcd always keeps serving HTTP on 127.0.0.1:2381, which the health checks use.\
                          """)
                      .example(
                          "etcd:\n"
                              + "  flags: {quota-backend-bytes: 8589934592, listen-metrics-urls:"
                              + " \"http://0.0.0.0:2381\"}")
                      .onChange(ComponentKeys.ROLLING_RESTART)
                      .storedAs(spec -> new TreeMap<>(spec.settings().etcd()))));

  private EtcdKeys() {}

  private static String interval(EtcdBackupSpec backup) {
    return backup.every().map(GoDuration::text).orElse("never");
  }
}
