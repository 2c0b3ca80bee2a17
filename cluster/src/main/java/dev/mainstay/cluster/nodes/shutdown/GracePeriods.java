package dev.mainstay.cluster.nodes.shutdown;

import dev.mainstay.cluster.facts.KubeletDefaults;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The groups in which a kubelet terminates its pods during a shutdown.
 *
 * @param seconds the grace period of each group, by its lowest priority
 */
record GracePeriods(NavigableMap<Long, Long> seconds) {
  // Unlike GoDuration, the kubelet accepts fractions and units below a second.
  private static final Pattern PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)([^\\d.]+)");
  private static final Map<String, Double> UNITS =
      Map.of("h", 3600.0, "m", 60.0, "s", 1.0, "ms", 1e-3, "ns", 1e-9);
  private static final double MICROSECOND = 1e-6;

  static GracePeriods of(Map<String, Object> kubelet) {
    NavigableMap<Long, Long> seconds = new TreeMap<>();
    if (kubelet.get(KubeletDefaults.BY_PRIORITY) instanceof List<?> groups) {
      for (Object group : groups) {
        if (group instanceof Map<?, ?> fields) {
          seconds.merge(
              number(fields, "priority"), number(fields, "shutdownGracePeriodSeconds"), Long::sum);
        }
      }
    }
    if (seconds.isEmpty()) {
      long critical = duration(kubelet, KubeletDefaults.CRITICAL_PERIOD);
      seconds.put(0L, duration(kubelet, KubeletDefaults.PERIOD) - critical);
      seconds.put((long) KubeletDefaults.CLUSTER_CRITICAL, critical);
    }
    return new GracePeriods(seconds);
  }

  long totalSeconds() {
    return seconds.values().stream().mapToLong(Long::longValue).sum();
  }

  boolean isEnabled() {
    return totalSeconds() > 0;
  }

  /**
   * {@code LIMIT:SECONDS} for each group of pods below the priority LIMIT, without node-critical
   * pods.
   */
  String forScript() {
    long last = KubeletDefaults.NODE_CRITICAL;
    return seconds.entrySet().stream()
        // The first group also has all pods of a lower priority.
        .filter(group -> group.getKey() < last || group.getKey().equals(seconds.firstKey()))
        .map(group ->
            Math.min(last, Objects.requireNonNullElse(seconds.higherKey(group.getKey()), last))
                + ":"
                + group.getValue())
        .collect(Collectors.joining(" "));
  }

  private static long number(Map<?, ?> fields, String key) {
    return fields.get(key) instanceof Number number ? number.longValue() : 0;
  }

  private static long duration(Map<String, Object> kubelet, String key) {
    return (long)
        Math.ceil(
            PART.matcher(kubelet.getOrDefault(key, "").toString())
                .results()
                .mapToDouble(part ->
                    Double.parseDouble(part.group(1))
                        * UNITS.getOrDefault(part.group(2), MICROSECOND))
                .sum());
  }
}
