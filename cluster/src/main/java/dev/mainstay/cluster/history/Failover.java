package dev.mainstay.cluster.history;

import dev.mainstay.model.NodeName;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A step of a failover, as one node has seen it.
 *
 * @param at by the clock of the node that saw it
 * @param node the short name of the node that it is about
 * @param what Mainstay's own words, never other text from a log
 */
public record Failover(Instant at, String node, String what, boolean isRecovery) {
  // The server recognizes stored events by these texts, so they must not change.
  public static final String API_SERVER_UP = "Local proxies marked the API server as up.";
  public static final String API_SERVER_DOWN = "Local proxies marked the API server as down.";
  public static final String VIRTUAL_IP_MOVED = "The virtual IP moved to this master.";

  private static final Pattern LINE = Pattern.compile("(\\d{1,12})\\.(\\d{3})\\d* (.*)");
  private static final Pattern API_SERVER =
      Pattern.compile(
          "Server (?:ready/self|(?:masters|apiservers)/(?!last-|self )([a-z0-9-]+)) is"
              + " (UP|DOWN)\\b.*");

  /** The messages of {@code record_event} in the failover scripts. */
  private static final Pattern VERDICT =
      Pattern.compile(
          "([a-z0-9-]+)[a-z0-9.-]*: ((?:A majority of the masters|The node has (renewed)?|The fence"
              + " script).*)");

  /** Empty if the journal line of {@code observer} is about something else. */
  static Optional<Failover> parse(NodeName observer, String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      return Optional.empty();
    }
    Instant at = Instant.ofEpochMilli(Long.parseLong(parts.group(1) + parts.group(2)));
    Matcher server = API_SERVER.matcher(parts.group(3));
    if (server.matches()) {
      boolean isUp = server.group(2).equals("UP");
      return Optional.of(
          new Failover(
              at,
              Objects.requireNonNullElse(server.group(1), observer.value()),
              isUp ? API_SERVER_UP : API_SERVER_DOWN,
              isUp));
    }
    Matcher verdict = VERDICT.matcher(parts.group(3));
    if (verdict.matches()) {
      return Optional.of(
          new Failover(at, verdict.group(1), verdict.group(2), verdict.group(3) != null));
    }
    return Optional.of(new Failover(at, observer.value(), VIRTUAL_IP_MOVED, true))
        .filter(_ -> line.endsWith("Entering MASTER STATE"));
  }
}
