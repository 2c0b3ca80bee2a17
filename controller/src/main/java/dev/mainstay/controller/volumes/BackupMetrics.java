package dev.mainstay.controller.volumes;

import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The Prometheus metrics of the backups on one node. The script adds the labels of the node. */
public final class BackupMetrics {
  private BackupMetrics() {}

  /**
   * {@code firstSeen} stands in for the last backup of a claim that has none. {@code everySeconds}
   * is 0 without a schedule.
   */
  public static String text(
      Map<String, BackupState> states, Function<String, Instant> firstSeen, long everySeconds) {
    Map<String, Long> ok = new TreeMap<>();
    Map<String, Long> good = new TreeMap<>();
    Map<String, Long> overdue = new TreeMap<>();
    states.forEach((claim, state) -> {
      if (state.wasOff()) {
        return;
      }
      ok.put(claim, state.error().isEmpty() ? 1L : 0L);
      state.lastGood().ifPresent(time -> good.put(claim, time.getEpochSecond()));
      if (everySeconds > 0) {
        overdue.put(
            claim,
            state
                    .lastGood()
                    .or(() -> state.since().map(Instant::ofEpochSecond))
                    .orElseGet(() -> firstSeen.apply(claim))
                    .getEpochSecond()
                + 2 * everySeconds);
      }
    });
    return gauge("last_try_ok", "0 if the last backup of the volume failed.", ok)
        + gauge("last_success_seconds", "When its last good backup started.", good)
        + gauge("overdue_seconds", "When it has had no good backup for two intervals.", overdue);
  }

  private static String gauge(String suffix, String help, Map<String, Long> values) {
    String name = "mainstay_volume_backup_" + suffix;
    return "# HELP %1$s %2$s\n# TYPE %1$s gauge\n".formatted(name, help)
        + values.entrySet().stream()
            .map(one -> name + "{claim=\"" + one.getKey() + "\"} " + one.getValue() + "\n")
            .collect(Collectors.joining());
  }
}
