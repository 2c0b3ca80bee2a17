package dev.mainstay.model;

import static dev.mainstay.model.YamlFile.optional;

import dev.mainstay.model.YamlFile.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Reads what a cluster file says about etcd. */
final class EtcdReader {
  static final List<String> KEYS = List.of("backup", "flags");
  static final List<String> BACKUP_KEYS = List.of("every", "keep");

  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,17}");
  private static final Pattern DURATION = Pattern.compile("([0-9]+(ms|s|m|h))+");

  /**
   * The flags that may be set, with what their values are like: those that change how etcd works,
   * and not who its members are or where they are found.
   */
  private static final Map<String, Pattern> FLAGS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("auto-compaction-mode", Pattern.compile("periodic|revision")),
              Map.entry("auto-compaction-retention", Pattern.compile("[0-9]+|" + DURATION)),
              Map.entry("backend-batch-interval", DURATION),
              Map.entry("backend-batch-limit", NUMBER),
              Map.entry("election-timeout", NUMBER),
              Map.entry("heartbeat-interval", NUMBER),
              Map.entry("log-level", Pattern.compile("debug|info|warn|error|panic|fatal")),
              Map.entry("max-request-bytes", NUMBER),
              Map.entry("max-snapshots", NUMBER),
              Map.entry("max-txn-ops", NUMBER),
              Map.entry("max-wals", NUMBER),
              Map.entry("metrics", Pattern.compile("basic|extensive")),
              Map.entry("quota-backend-bytes", NUMBER),
              Map.entry("snapshot-count", NUMBER)));

  /** With less, a cluster of some size stops taking changes at once. */
  private static final long LEAST_QUOTA = 1L << 30;

  // etcd's own
  private static final long HEARTBEAT_MILLIS = 100;
  private static final long ELECTION_MILLIS = 1000;
  private static final long LONGEST_ELECTION_MILLIS = 50_000;

  private final YamlFile yaml;

  private final ManagedSettings.Values managed;

  /** Reads nothing yet. */
  EtcdReader(YamlFile yaml, ManagedSettings.Values managed) {
    this.managed = managed;
    this.yaml = yaml;
  }

  /** What the file says: the masters' own backups, and flags without dashes. */
  record Etcd(EtcdBackupSpec backup, Map<String, String> flags) {}

  /** What the file whose top level has {@code entries} says. */
  Etcd read(Map<String, Value> entries) {
    Map<String, Value> etcd =
        optional(entries, "etcd").map(value -> yaml.entries(value, KEYS)).orElse(Map.of());
    return new Etcd(backup(etcd), optional(etcd, "flags").map(this::flags).orElse(Map.of()));
  }

  private Map<String, String> flags(Value value) {
    Map<String, String> flags = new HashMap<>();
    List<String> settable = new ArrayList<>(FLAGS.keySet());
    settable.add(EtcdMetricsUrls.FLAG);
    List<String> known = new ArrayList<>(settable);
    known.addAll(new TreeSet<>(managed.keys()));
    yaml.entries(value, known, "known are " + String.join(", ", settable))
        .forEach((flag, entry) -> {
          if (!managed.handle(flag, entry, yaml)) {
            yaml.text(entry).ifPresent(text -> flags.put(flag, checked(flag, entry, text)));
          }
        });
    refuseSmallQuota(value, flags);
    refuseHastyElections(value, flags);
    return flags;
  }

  private String checked(String flag, Value entry, String text) {
    if (flag.equals(EtcdMetricsUrls.FLAG)) {
      return EtcdMetricsUrls.read(text, entry, yaml);
    }
    Pattern pattern = FLAGS.get(flag);
    if (pattern != null && !pattern.matcher(text).matches()) {
      yaml.error(entry, "\"" + text + "\" is no value for " + flag, advice(pattern));
    }
    return text;
  }

  private static String advice(Pattern pattern) {
    if (pattern == NUMBER) {
      return "write a whole number";
    }
    return pattern == DURATION ? "write 100ms or 5m" : "one of " + pattern;
  }

  private void refuseSmallQuota(Value value, Map<String, String> flags) {
    number(flags, "quota-backend-bytes")
        .filter(quota -> quota < LEAST_QUOTA)
        .ifPresent(quota ->
            yaml.error(
                value,
                "a quota-backend-bytes of " + quota + " is less than 1 GiB",
                "it counts bytes: 8 GiB are 8589934592"));
  }

  /** etcd does not start with them. */
  private void refuseHastyElections(Value value, Map<String, String> flags) {
    long heartbeat = number(flags, "heartbeat-interval").orElse(HEARTBEAT_MILLIS);
    long election = number(flags, "election-timeout").orElse(ELECTION_MILLIS);
    if (election < 5 * heartbeat || election > LONGEST_ELECTION_MILLIS) {
      yaml.error(
          value,
          "an election-timeout of %d ms does not go with a heartbeat-interval of %d ms"
              .formatted(election, heartbeat),
          "etcd wants at least five heartbeats, and at most 50000 ms");
    }
  }

  private static Optional<Long> number(Map<String, String> flags, String flag) {
    return Optional.ofNullable(flags.get(flag))
        .filter(NUMBER.asMatchPredicate())
        .map(Long::parseLong);
  }

  private EtcdBackupSpec backup(Map<String, Value> etcd) {
    Map<String, Value> its =
        optional(etcd, "backup").map(value -> yaml.entries(value, BACKUP_KEYS)).orElse(Map.of());
    int keep =
        optional(its, "keep")
            .flatMap(value -> yaml.number(value, 1, EtcdBackupSpec.MOST))
            .orElse(EtcdBackupSpec.DEFAULT.keep());
    Optional<Value> value = optional(its, "every");
    Optional<String> text = value.flatMap(yaml::text);
    if (value.isEmpty() || text.isEmpty()) {
      return new EtcdBackupSpec(EtcdBackupSpec.DEFAULT.every(), keep);
    }
    if (text.get().equals("never")) {
      return new EtcdBackupSpec(Optional.empty(), keep);
    }
    Optional<Duration> every = GoDuration.parse(text.get());
    if (every.isEmpty()) {
      yaml.error(value.get(), GoDuration.whyInvalid(text.get()), "write 6h or 1d, or never");
    } else if (every.get().compareTo(EtcdBackupSpec.SHORTEST) < 0) {
      yaml.error(
          value.get(),
          text.get() + " is too short between two backups",
          "at least " + GoDuration.text(EtcdBackupSpec.SHORTEST) + ", or never");
    }
    return new EtcdBackupSpec(every, keep);
  }
}
