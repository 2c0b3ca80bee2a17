package dev.mainstay.features.autopilot.run;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Each watching instance of autopilot sends a heartbeat to the masters, so that any machine can
 * tell whether one is running. No decision of autopilot depends on it.
 */
public record Heartbeat(Hosts hosts) {
  public static final Duration INTERVAL = Duration.ofSeconds(30);
  public static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final Pattern LINE = Pattern.compile("(\\d{1,12}) (\\P{Cntrl}+)");

  /** Whether an instance is running. */
  public sealed interface Instance {}

  /** The instance that sent the newest heartbeat. Others may also be running. */
  public record Running(String name, Duration age) implements Instance {}

  /** A majority of the masters has received no heartbeat within {@link #TIMEOUT}. */
  public record None() implements Instance {}

  /** {@code reason} is a lower-case clause. */
  public record Unknown(String reason) implements Instance {}

  /** Ignores failures, which must not prevent a repair. */
  public void send(List<NodeSpec> masters, String instance) throws InterruptedException {
    run(masters, "autopilot/run/send-heartbeat", List.of(instance));
  }

  /** Queries the masters that responded in {@code reading}. */
  public Instance read(ClusterSpec spec, LogbookStore.Reading reading) throws InterruptedException {
    return assess(
        run(reading.masters(), "autopilot/run/read-heartbeat", List.of()),
        spec.masters().size(),
        reading.isLocked());
  }

  static Instance assess(List<String> responses, int masters, boolean isLocked) {
    List<Running> heartbeats =
        responses.stream()
            .map(LINE::matcher)
            .filter(Matcher::matches)
            .map(line ->
                new Running(line.group(2), Duration.ofSeconds(Long.parseLong(line.group(1)))))
            .sorted(Comparator.comparing(Running::age))
            .toList();
    if (!heartbeats.isEmpty() && heartbeats.getFirst().age().compareTo(TIMEOUT) <= 0) {
      return heartbeats.getFirst();
    }
    if (heartbeats.size() + Collections.frequency(responses, "none") < Quorum.of(masters)) {
      return new Unknown("too few masters could be queried");
    }
    return isLocked ? new Unknown("an instance sends no heartbeat during its runs") : new None();
  }

  private List<String> run(List<NodeSpec> masters, String script, List<String> arguments)
      throws InterruptedException {
    return FanOut.present(
        masters,
        master -> new Queries(hosts).run(master, script, arguments, DEADLINE).map(String::strip));
  }
}
