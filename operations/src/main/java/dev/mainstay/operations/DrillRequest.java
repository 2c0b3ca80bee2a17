package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.features.drill.Drill;
import dev.mainstay.features.drill.Fault;
import dev.mainstay.features.drill.nodedown.NodeDownPlan;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Spelling;
import dev.mainstay.model.Worded;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.operations.apply.NodeOptions;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A drill as a user asks for it.
 *
 * @param target empty for the target that the fault implies, or for every master in turn
 */
public record DrillRequest(Fault fault, Optional<NodeName> target, Duration duration) {
  /** The names of the faults. */
  public static final List<String> FAULTS =
      Stream.concat(
              Stream.of(Fault.values()).map(Fault::word), Stream.of(Drill.ALL_MASTERS_IN_TURN))
          .toList();

  private static final Duration DEFAULT_TOLERATION = Duration.ofMinutes(5);
  private static final Duration SHORTEST = Duration.ofSeconds(3);
  private static final Duration LONGEST = Duration.ofMinutes(10);
  // until kubelet's probes would replace a frozen apiserver
  private static final Duration LONGEST_FROZEN = Duration.ofSeconds(60);

  /**
   * Validates the words of a request.
   *
   * @throws Failure.Usage if they do not describe a drill
   */
  public static DrillRequest parse(String fault, Optional<String> node, String duration) {
    Fault wanted = fault(fault);
    return new DrillRequest(
        wanted,
        target(fault, wanted, node),
        duration(wanted == Fault.MASTER_FROZEN ? LONGEST_FROZEN : LONGEST, duration));
  }

  /** The sentence that a person must confirm. */
  public static String danger(Drill drill) {
    return "This injects a fault on %s%s in cluster %s: %s. The fault is reverted automatically.%s"
        .formatted(
            drill.targets().stream()
                .map(node -> node.name().value())
                .collect(Collectors.joining(", then ")),
            drill.fault() == Fault.ETCD_LEADER
                ? " (or whichever master is the etcd leader by then)"
                : "",
            drill.spec().name(),
            drill.fault().meaning(),
            eviction(drill));
  }

  private static String eviction(Drill drill) {
    FailoverSpec failover = drill.spec().get(FailoverKeys.FAILOVER);
    // If the file does not set `fast`, the cluster's default may be true.
    Duration after = failover.fast().orElse(true) ? failover.evictAfter() : DEFAULT_TOLERATION;
    return drill.fault() != Fault.MASTER_FROZEN && drill.lasts().compareTo(after) > 0
        ? " Pods on a master that is unavailable for more than %d s may be evicted. It is not fenced."
            .formatted(after.toSeconds())
        : "";
  }

  /**
   * Validates the options of a node-down drill.
   *
   * @throws Failure.Usage if one is invalid, or the node is missing
   */
  public static NodeDownPlan.Choices parseNodeDown(
      Optional<String> node, Optional<String> limit, Optional<String> url, boolean fence) {
    NodeName target =
        NodeOptions.parse(NodeDownPlan.FAULT, node.stream().toList()).stream()
            .findFirst()
            .orElseThrow(() ->
                usage(
                    "node-down requires the name of a node",
                    Message.of("For example, run %s.", mainstay("drill node-down w1"))));
    return new NodeDownPlan.Choices(
        target, limit.map(text -> duration(LONGEST, text)), url.map(DrillRequest::url), fence);
  }

  private static URI url(String text) {
    String advice = "Use a value such as https://shop.example.com/healthz.";
    try {
      URI url = new URI(text);
      if (!text.matches("https?://.*")
          || url.getHost() == null
          || url.getUserInfo() != null
          || url.getPort() > 65_535) {
        throw usage("--url must be an HTTP or HTTPS URL without credentials", advice);
      }
      return url;
    } catch (URISyntaxException invalid) {
      throw usage("--url is not a valid URL: " + invalid.getReason(), advice);
    }
  }

  private static Fault fault(String word) {
    if (word.equals(Drill.ALL_MASTERS_IN_TURN)) {
      return Fault.MASTER_DOWN;
    }
    return Worded.find(Fault.values(), word)
        .orElseThrow(() ->
            usage(
                "there is no fault \"" + word + "\"",
                Spelling.nearest(word, FAULTS)
                    .map(nearest -> Message.of("Did you mean %s?", nearest))
                    .orElse(Message.of("Run %s to list the faults.", mainstay("drill --help")))));
  }

  private static Optional<NodeName> target(String word, Fault fault, Optional<String> node) {
    boolean takesNone = word.equals(Drill.ALL_MASTERS_IN_TURN) || fault == Fault.ETCD_LEADER;
    if (node.isEmpty()) {
      if (!takesNone && fault != Fault.PROXY_RESTART) {
        throw usage(
            word + " requires the name of a master",
            Message.of("For example, run %s.", mainstay("drill " + word + " m2")));
      }
      return Optional.empty();
    }
    if (takesNone) {
      throw usage(word + " does not take a node name", "Remove \"" + node.get() + "\".");
    }
    return NodeOptions.parse(word, List.of(node.get())).stream().findFirst();
  }

  private static Duration duration(Duration longest, String text) {
    return GoDuration.parse(text)
        .filter(time -> time.compareTo(SHORTEST) >= 0 && time.compareTo(longest) <= 0)
        .orElseThrow(() ->
            usage(
                "--for: \"%s\" is not a duration from %d s to %d s"
                    .formatted(text, SHORTEST.toSeconds(), longest.toSeconds()),
                "Use a value such as 20s."));
  }

  private static Failure usage(String what, CharSequence advice) {
    return new Failure.Usage(GeneralError.USAGE, what, advice);
  }
}
