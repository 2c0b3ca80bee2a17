package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.EtcdBackupSpec;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.VolumeBackupSpec;
import dev.mainstay.model.VolumesSpec;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Declares and reads the {@code volumes} keys. */
public final class VolumeBackupKeys {
  private static final List<Key<VolumeBackupSpec>> BACKUP =
      List.of(
          key(
                  "every",
                  Type.either(Type.DURATION, Type.choice(List.of("never"))),
                  "The interval between the backups of a volume. The minimum is five minutes. With"
                      + " `never`, only `mainstay volumes backup` creates backups.")
              .byDefault(GoDuration.text(VolumeBackupSpec.DEFAULT_EVERY))
              .example(example("\n    every: 6h", ""))
              .storedAs(backup -> backup.every().map(GoDuration::text).orElse("never")),
          key("keep", Type.integer(1, 1000), "How many of its latest backups each volume keeps.")
              .byDefault(VolumeBackupSpec.DEFAULT_KEEP)
              .example(example("\n    keep: 28", ""))
              .storedAs(VolumeBackupSpec::keep),
          key(
                  "keepDaily",
                  Type.integer(0, 1000),
                  "For how many days each volume also keeps the last backup of the day.")
              .byDefault(VolumeBackupSpec.DEFAULT_KEEP_DAILY)
              .example(example("\n    keepDaily: 14", ""))
              .storedAs(VolumeBackupSpec::keepDaily),
          key(
                  "keepWeekly",
                  Type.integer(0, 1000),
                  "For how many weeks each volume also keeps the last backup of the week.")
              .byDefault(VolumeBackupSpec.DEFAULT_KEEP_WEEKLY)
              .example(example("\n    keepWeekly: 12", ""))
              .storedAs(VolumeBackupSpec::keepWeekly),
          key(
                  "password",
                  DeliveryKeys.SECRET,
                  "The password that encrypts the backups. Specify the value directly, or use"
                      + " `{env: NAME}` or `{file: PATH}`. Nobody can restore a backup without it.")
              .required()
              .onChange(
                  "The existing backups keep their password, so also choose a new prefix in"
                      + " `s3.url`.")
              .storedAs(_ -> Map.of("env", "VOLUMES_PASSWORD")),
          section(
                  "s3",
                  "An S3-compatible bucket. Every node gets its credentials, so they must not be"
                      + " those of `etcd.backup.s3`.")
              .required()
              .containing(
                  backup -> Optional.of(backup.bucket()),
                  BucketKeys.of("VOLUMES_S3", more -> example("", more))));

  private static final List<Key<VolumesSpec>> KEYS =
      List.of(
          section(
                  "backup",
                  "Encrypted, incremental [backups of volumes](../tasks/back-up-volumes.md), which"
                      + " each node makes by itself.")
              .containing(VolumesSpec::backup, BACKUP),
          key(
                  "keepDeleted",
                  Type.DURATION,
                  "How long the directory of a [deleted"
                      + " claim](../tasks/restore-volumes.md#restore-a-deleted-claim) stays on its"
                      + " node. A node deletes it earlier if its disk runs short. `0s` keeps"
                      + " nothing.")
              .byDefault("7d")
              .example("volumes: {keepDeleted: 30d}")
              .onChange("The new value also applies to the claims that are already deleted.")
              .storedAs(volumes ->
                  Optional.of(volumes.keepDeleted())
                      .filter(time -> !time.equals(VolumesSpec.DEFAULT.keepDeleted()))
                      .map(GoDuration::text)));

  public static final FeatureKey<VolumesSpec> VOLUMES =
      key("volumes", Type.mapping(KEYS), "Settings for the volumes of the add-on `local-storage`.")
          .example(example("", ""))
          .onChange(
              "Mainstay updates the backup service on every node. Keeping fewer backups, or ending"
                  + " them, needs [consent](../tasks/accept-a-loss.md).")
          .readWithFiles(
              VolumesSpec.DEFAULT,
              (top, fields) ->
                  Optional.of(
                      new VolumesSpec(
                          read(top.section("volumes"), fields),
                          keepDeleted(top.section("volumes")))),
              volumes -> Key.write(KEYS, volumes));

  private VolumeBackupKeys() {}

  /** The backups of {@code spec}. Without the add-on, the key has no effect. */
  public static Optional<VolumeBackupSpec> of(ClusterSpec spec) {
    return spec.get(VOLUMES).backup().filter(_ -> spec.has(BuiltInAddon.LOCAL_STORAGE));
  }

  private static String example(String moreKeys, String moreBucketKeys) {
    return """
    volumes:
      backup:%s
        password: {env: VOLUMES_PASSWORD}
        s3:
          url: https://s3.example.com/volumes/prefix
          accessKey: {env: VOLUMES_S3_KEY}
          secretKey: {env: VOLUMES_S3_SECRET}%s
    """
        .formatted(moreKeys, moreBucketKeys);
  }

  private static Optional<VolumeBackupSpec> read(Section volumes, Fields fields) {
    Optional<Value> mapping = volumes.get("backup");
    if (mapping.isEmpty()) {
      return Optional.empty();
    }
    Section backup = volumes.section("backup");
    Optional<Duration> every = every(backup);
    int keep = backup.number("keep").orElse(VolumeBackupSpec.DEFAULT_KEEP);
    int daily = backup.number("keepDaily").orElse(VolumeBackupSpec.DEFAULT_KEEP_DAILY);
    int weekly = backup.number("keepWeekly").orElse(VolumeBackupSpec.DEFAULT_KEEP_WEEKLY);
    Optional<SecretSource> password =
        backup
            .required(mapping.get(), "password", "{env: VOLUMES_PASSWORD}")
            .flatMap(fields::secret);
    return backup
        .required(mapping.get(), "s3", EtcdKeys.S3_EXAMPLE)
        .flatMap(_ -> new BackupReader(fields.yaml(), fields).bucket(backup))
        .flatMap(bucket ->
            password.map(
                secret -> new VolumeBackupSpec(every, keep, daily, weekly, bucket, secret)));
  }

  private static Duration keepDeleted(Section volumes) {
    return volumes
        .duration(
            "keepDeleted", _ -> true, GoDuration::whyInvalid, "Use a value such as 7d or 12h.")
        .orElse(VolumesSpec.DEFAULT.keepDeleted());
  }

  private static Optional<Duration> every(Section backup) {
    Optional<String> text = backup.text("every");
    if (text.equals(Optional.of("never"))) {
      return Optional.empty();
    }
    Optional<Duration> valid =
        text.flatMap(GoDuration::parse)
            .filter(time -> time.compareTo(EtcdBackupSpec.SHORTEST) >= 0);
    if (text.isPresent() && valid.isEmpty()) {
      backup.error(
          ClusterFileError.INVALID_DURATION,
          "every",
          "must be a duration of at least 5m, not " + text.get(),
          "Use a value such as 6h, or `never`.");
    }
    return valid.or(() -> Optional.of(VolumeBackupSpec.DEFAULT_EVERY));
  }
}
