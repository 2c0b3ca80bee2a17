package dev.mainstay.model.components;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Reads and validates the etcd flags that a cluster file may set. */
public record EtcdFlags(YamlFile yaml, ManagedSettings.Values managed) {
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

  /** The flags under {@code value}, without dashes. */
  public Map<String, String> read(Value value) {
    Map<String, String> flags = new HashMap<>();
    List<String> settable = new ArrayList<>(FLAGS.keySet());
    settable.add(EtcdMetricsUrls.FLAG);
    List<String> known = new ArrayList<>(settable);
    known.addAll(new TreeSet<>(managed.byKey().keySet()));
    yaml.entries(
            value,
            known,
            "the supported flags are " + String.join(", ", settable),
            _ -> Optional.empty())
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
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          entry,
          "\"" + text + "\" is not a valid value for " + flag,
          advice(pattern));
    }
    return text;
  }

  private static String advice(Pattern pattern) {
    if (pattern == NUMBER) {
      return "Use a whole number.";
    }
    return pattern == DURATION
        ? "Use a duration such as 100ms or 5m."
        : "Use a value that matches " + pattern + ".";
  }

  private void refuseSmallQuota(Value value, Map<String, String> flags) {
    number(flags, "quota-backend-bytes")
        .filter(quota -> quota < LEAST_QUOTA)
        .ifPresent(quota ->
            yaml.error(
                ClusterFileError.ETCD_QUOTA_TOO_SMALL,
                value,
                "quota-backend-bytes is " + quota + ", which is less than 1 GiB",
                "Specify the quota in bytes. For example, 8 GiB is 8589934592."));
  }

  /** etcd does not start with them. */
  private void refuseHastyElections(Value value, Map<String, String> flags) {
    long heartbeat = number(flags, "heartbeat-interval").orElse(HEARTBEAT_MILLIS);
    long election = number(flags, "election-timeout").orElse(ELECTION_MILLIS);
    if (election < 5 * heartbeat || election > LONGEST_ELECTION_MILLIS) {
      yaml.error(
          ClusterFileError.ETCD_TIMEOUTS_INVALID,
          value,
          "an election-timeout of "
              + election
              + " ms is not valid with a heartbeat-interval of "
              + heartbeat
              + " ms",
          "Set election-timeout to at least five times heartbeat-interval, and to at most 50000"
              + " ms.");
    }
  }

  private static Optional<Long> number(Map<String, String> flags, String flag) {
    return Optional.ofNullable(flags.get(flag))
        .filter(NUMBER.asMatchPredicate())
        .map(Long::parseLong);
  }
}
