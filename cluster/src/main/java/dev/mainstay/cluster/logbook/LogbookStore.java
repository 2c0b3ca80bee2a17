package dev.mainstay.cluster.logbook;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.ScriptError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads and writes the masters' copies of the logbook and the pause. Any majority includes a master
 * with the current copy.
 */
public record LogbookStore(RemoteScripts remote) {
  public static final String PATH = "/var/lib/mainstay/autopilot/logbook.json";
  private static final Duration DEADLINE = Duration.ofSeconds(15);

  public LogbookStore(Hosts hosts) {
    this(new RemoteScripts(hosts));
  }

  /**
   * The newest copies.
   *
   * @param masters the masters that responded
   * @param isLocked whether a run holds the cluster lock
   */
  public record Reading(
      Logbook logbook,
      Pause pause,
      List<NodeSpec> masters,
      boolean isLocked,
      List<Failure> failures) {
    public static final Reading NONE =
        new Reading(Logbook.NONE, Pause.NONE, List.of(), false, List.of());

    public boolean hasMajorityOf(ClusterSpec spec) {
      return masters.size() >= Quorum.of(spec.masters().size());
    }

    /** Throws unless {@link #hasMajorityOf} holds. */
    public Reading requireMajorityOf(ClusterSpec spec) {
      if (!hasMajorityOf(spec)) {
        throw unavailable(failures);
      }
      return this;
    }
  }

  private record Copy(Logbook logbook, Pause pause, boolean isLocked) {}

  /** Reads from those of {@code masters} that respond. */
  public Reading read(List<NodeSpec> masters) throws InterruptedException {
    Map<NodeName, Failure> failed = new TreeMap<>();
    Map<NodeName, Copy> copies = Logins.onEach(masters, failed, this::copyOf);
    return new Reading(
        copies.values().stream()
            .map(Copy::logbook)
            .max(Comparator.comparingLong(Logbook::sequence))
            .orElse(Logbook.NONE),
        copies.values().stream()
            .map(Copy::pause)
            .max(Comparator.comparingLong(Pause::sequence))
            .orElse(Pause.NONE),
        masters.stream().filter(master -> copies.containsKey(master.name())).toList(),
        copies.values().stream().anyMatch(Copy::isLocked),
        List.copyOf(failed.values()));
  }

  /** Reads from the inspected hosts that have a copy, and throws if none of them provides it. */
  public Reading read(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    List<NodeSpec> holders =
        spec.masters().stream()
            .filter(master ->
                facts.hostMatches(master, host -> host.isNode() && host.installed().hasFile(PATH)))
            .toList();
    Reading reading = read(holders);
    if (reading.masters().isEmpty() && !holders.isEmpty()) {
      throw unavailable(reading.failures());
    }
    return reading;
  }

  private Copy copyOf(NodeSpec master) throws InterruptedException {
    HostReport lines =
        HostReport.parse(
            remote.read(
                master, "reading autopilot's logbook", "logbook/read", List.of(), DEADLINE));
    return new Copy(
        decode(master, lines.first("logbook"), Logbook.class, Logbook.NONE),
        decode(master, lines.first("pause"), Pause.class, Pause.NONE),
        lines.has("locked"));
  }

  private static <T> T decode(NodeSpec master, Optional<String> line, Class<T> type, T absent) {
    return line.isEmpty()
        ? absent
        : parse(KeyedLines.decodeOrEmpty(line.get()), type)
            .orElseThrow(() ->
                new Failure.Failed(
                    LogbookError.AUTOPILOT_LOGBOOK_DAMAGED,
                    master.label(),
                    "autopilot's logbook is damaged, or a newer Mainstay has written it",
                    Message.of(
                        "Upgrade Mainstay. Or delete /var/lib/mainstay/autopilot on that host, then"
                            + " run %s.",
                        mainstay("apply"))));
  }

  /** Reads one of autopilot's documents; empty if it is damaged. */
  public static <T> Optional<T> parse(String json, Class<T> type) {
    try {
      return Optional.ofNullable(
          JsonMapper.shared()
              .readerFor(type)
              .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
              .<T>readValue(json));
    } catch (JacksonException damaged) {
      return Optional.empty();
    }
  }

  /** Changes the logbook on a majority of the masters. The caller holds the cluster lock. */
  public Logbook update(ClusterSpec spec, UnaryOperator<Logbook> change, Instant now)
      throws InterruptedException {
    Reading reading = read(spec.masters()).requireMajorityOf(spec);
    return write(reading, change.apply(reading.logbook()), Quorum.of(spec.masters().size()), now);
  }

  /**
   * Writes to the masters of {@code reading}, and throws if fewer than {@code needed} succeed. New
   * masters also get the pause.
   */
  public Logbook write(Reading reading, Logbook logbook, int needed, Instant now)
      throws InterruptedException {
    Logbook next = logbook.numbered(after(reading.logbook().sequence(), now));
    if (!reading.pause().equals(Pause.NONE)) {
      send(reading, "pause", reading.pause(), needed);
    }
    send(reading, "logbook", next, needed);
    return next;
  }

  /** Sets the pause on a majority of the masters. */
  public void setPause(ClusterSpec spec, Reading reading, boolean paused, String by, Instant now)
      throws InterruptedException {
    send(
        reading,
        "pause",
        new Pause(after(reading.pause().sequence(), now), paused, by),
        Quorum.of(spec.masters().size()));
  }

  /** The time orders a write after an earlier one that reached only a minority. */
  private static long after(long sequence, Instant now) {
    return Math.max(sequence + 1, now.toEpochMilli());
  }

  private void send(Reading reading, String name, Object document, int needed)
      throws InterruptedException {
    Secret json = Secret.of(JsonMapper.shared().writeValueAsString(document));
    Map<NodeName, Failure> failed = new TreeMap<>();
    if (Logins.onEach(
                reading.masters(),
                failed,
                master ->
                    remote.feed(
                        master,
                        "writing autopilot's " + name,
                        "logbook/write",
                        json,
                        List.of(name),
                        DEADLINE))
            .size()
        < needed) {
      throw unavailable(
          Stream.concat(reading.failures().stream(), failed.values().stream()).toList());
    }
  }

  private static Failure unavailable(List<Failure> causes) {
    return new Failure.Unreachable(
        LogbookError.AUTOPILOT_LOGBOOK_UNAVAILABLE,
        "autopilot's logbook is available on too few masters"
            + causes.stream()
                .map(cause ->
                    "\n"
                        + (cause.code() instanceof ScriptError ? cause.getMessage() : cause.text()))
                .collect(Collectors.joining()),
        Message.of(
            "If the cluster does not exist yet, run %s. Otherwise, restore access to a majority of"
                + " the masters. If they have new addresses, run %s.",
            mainstay("apply"), mainstay("apply --search CIDR")),
        true);
  }
}
