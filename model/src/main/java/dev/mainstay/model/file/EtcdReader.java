package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.EtcdBackupSpec;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.components.EtcdFlags;
import dev.mainstay.model.components.ManagedSettings;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the {@code etcd} key. */
record EtcdReader(YamlFile yaml, ManagedSettings.Values managed, BackupReader backups) {

  /** The backup schedule, and the etcd flags without dashes. */
  record Etcd(EtcdBackupSpec backup, Map<String, String> flags) {}

  /** What the file whose top level has {@code entries} says. */
  Etcd read(Section entries) {
    Section etcd = entries.section("etcd");
    return new Etcd(
        backup(etcd), etcd.get("flags").map(new EtcdFlags(yaml, managed)::read).orElse(Map.of()));
  }

  private EtcdBackupSpec backup(Section etcd) {
    Section its = etcd.section("backup");
    int keep = its.number("keep").orElse(EtcdBackupSpec.DEFAULT.keep());
    List<String> recipients = backups.recipients(its);
    return new EtcdBackupSpec(every(its), keep, recipients, backups.bucket(its, recipients));
  }

  private Optional<Duration> every(Section backup) {
    Optional<Value> value = backup.get("every");
    Optional<String> text = value.flatMap(yaml::text);
    if (value.isEmpty() || text.isEmpty()) {
      return EtcdBackupSpec.DEFAULT.every();
    }
    if (text.get().equals("never")) {
      return Optional.empty();
    }
    Optional<Duration> every = GoDuration.parse(text.get());
    if (every.isEmpty()) {
      yaml.error(
          ClusterFileError.INVALID_DURATION,
          value.get(),
          GoDuration.whyInvalid(text.get()),
          "Use a duration such as 6h or 1d, or \"never\".");
    } else if (every.get().compareTo(EtcdBackupSpec.SHORTEST) < 0) {
      yaml.error(
          ClusterFileError.INVALID_DURATION,
          value.get(),
          text.get() + " is too short an interval between backups",
          "Use at least " + GoDuration.text(EtcdBackupSpec.SHORTEST) + ", or \"never\".");
    }
    return every;
  }
}
