package dev.mainstay.cluster.causes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.logs.Component;
import dev.mainstay.cluster.logs.LogLine;
import dev.mainstay.cluster.logs.SecretPatterns;
import dev.mainstay.cluster.remote.Excerpt;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.SuggestedCommand;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a node knows about one of its components that is down.
 *
 * @param since by the control machine's clock; for a crash loop, its start as far as the journal
 *     shows it
 * @param detail depends on the kind
 * @param logLine the decisive line, without recognizable secrets
 */
public record Outage(
    NodeName node,
    Component component,
    Kind kind,
    Optional<Instant> since,
    String detail,
    Optional<String> logLine) {
  private static final int LONGEST_LINE = 600;

  /** How a component is down. */
  public enum Kind {
    /** The detail is the exit code. */
    EXITED,
    /** The detail is the number of the signal. */
    KILLED,
    OUT_OF_MEMORY,
    STOPPED,
    FROZEN,
    NO_MANIFEST,
    NOT_STARTED,
    UNKNOWN,
    /** The detail lists the failed checks. */
    NOT_READY,
    /** The detail lists the masters that do not accept a connection on etcd's peer port. */
    NO_LEADER,
    PORT_BLOCKED
  }

  /**
   * Reads the output of {@code diagnose.sh}, which started at {@code now}. Each outage can be a
   * consequence of those before it.
   */
  static List<Outage> parse(NodeName node, String output, Instant now) {
    HostReport lines = HostReport.parse(output);
    Optional<Long> clock = lines.first("now").flatMap(Outage::seconds);
    List<Outage> outages = new ArrayList<>();
    for (String line : lines.all("outage")) {
      String[] fields = LogLine.printable(line).split("\\|", 5);
      if (fields.length < 5) {
        continue;
      }
      // A difference of a few seconds is latency, and would change the time in every status.
      long offset =
          clock
              .map(theirs -> now.getEpochSecond() - theirs)
              .filter(seconds -> Math.abs(seconds) > 10)
              .orElse(0L);
      String text = SecretPatterns.mask(fields[4]);
      Component.parse(fields[0])
          .ifPresent(component ->
              outages.add(
                  new Outage(
                      node,
                      component,
                      Kind.valueOf(fields[1].toUpperCase(Locale.ROOT).replace('-', '_')),
                      seconds(fields[2]).map(seconds -> Instant.ofEpochSecond(seconds + offset)),
                      fields[3],
                      Optional.of(Excerpt.of(text, LONGEST_LINE))
                          .filter(shown -> !shown.isBlank()))));
    }
    return outages.stream()
        .sorted(Comparator.comparing(Outage::isUnreadyKubelet).thenComparing(Outage::component))
        .toList();
  }

  private static Optional<Long> seconds(String text) {
    return Optional.of(text).filter(digits -> digits.matches("[0-9]{1,12}")).map(Long::parseLong);
  }

  /** A master's kubelet is not ready without its API server. */
  private boolean isUnreadyKubelet() {
    return component == Component.KUBELET && kind == Kind.NOT_READY;
  }

  boolean isController() {
    return component == Component.KUBE_CONTROLLER_MANAGER || component == Component.KUBE_SCHEDULER;
  }

  List<String> unreachedPeers() {
    return kind == Kind.NO_LEADER && !detail.isEmpty() ? List.of(detail.split(" ", -1)) : List.of();
  }

  boolean logs(String pattern) {
    return logLine.filter(Pattern.compile(pattern).asPredicate()).isPresent();
  }

  /**
   * Whether the component exits with an error other than the loss of its API server, after which it
   * only waits for its restart.
   */
  public boolean isOwnCrash() {
    return kind == Kind.EXITED
        && logs("address already in use|no such file|permission denied|panic:");
  }

  /** Whether this outage is the likely cause of a later one on the same node. */
  boolean explains(Outage other) {
    boolean waits =
        other.kind == Kind.NOT_READY
            || ((other.kind == Kind.EXITED || other.kind == Kind.KILLED)
                && !other.logs("unknown flag|invalid argument|no such file.*[.](ya?ml|conf)"));
    return switch (component) {
      case CONTAINERD ->
          other.kind == Kind.NOT_STARTED || (waits && other.component == Component.KUBELET);
      case KUBELET -> other.kind == Kind.NOT_STARTED;
      case PROXY -> other.isUnreadyKubelet();
      case ETCD, KUBE_APISERVER -> waits;
      default -> false;
    };
  }

  /** Why the component is down, as a phrase. */
  public String reason() {
    return switch (kind) {
      case EXITED -> "exited with code " + detail;
      case KILLED -> "was killed by signal " + detail;
      case OUT_OF_MEMORY -> "ran out of memory (OOMKilled)";
      case STOPPED -> "was stopped";
      case FROZEN -> "is suspended by a signal";
      case NO_MANIFEST -> "has no manifest in /etc/kubernetes/manifests";
      case NOT_STARTED -> "has not been started by the kubelet";
      case UNKNOWN -> "is not running, and containerd did not report why";
      case NOT_READY ->
          "is running but not ready" + (detail.isEmpty() ? "" : " (failed checks: " + detail + ")");
      case NO_LEADER ->
          "has no leader"
              + (detail.isEmpty()
                  ? ""
                  : ", and cannot connect to port 2380 on " + String.join(", ", unreachedPeers()));
      case PORT_BLOCKED -> "does not accept connections on 127.0.0.1:2379";
    };
  }

  /** The component whose log has the decisive line. */
  public Component reporter() {
    return kind == Kind.NOT_STARTED ? Component.KUBELET : component;
  }

  /** What the status reports for a systemd unit without knowing why it is not running. */
  Optional<Problem> symptom() {
    return Optional.of(
            ClusterHealth.notRunning(
                node.value(), component == Component.PROXY ? "the local proxy" : component.word()))
        .filter(_ -> !component.isOnlyOnMasters() && kind != Kind.NOT_READY && kind != Kind.FROZEN);
  }

  /** These are the errors of bbolt. */
  private boolean hasCorruptDatabase() {
    return component == Component.CONTAINERD
        && logs(
            "(?i)freelist|freepages|invalid (database|page)|checksum error|panic: .*\\bpage\\b");
  }

  Problem problem() {
    SuggestedCommand logs = mainstay("logs " + node + " " + reporter().word());
    Message advice =
        switch (kind) {
          case OUT_OF_MEMORY ->
              Message.from("Raise the component's memory limit, or free memory on the host.");
          case NO_LEADER ->
              Message.from(
                  "Check that the other masters are running, and allow TCP port 2380 between all"
                      + " masters.");
          case PORT_BLOCKED ->
              Message.from("Allow TCP port 2379 on this master's loopback interface.");
          case FROZEN -> Message.from("Send SIGCONT to the process, or reboot the host.");
          case STOPPED, NO_MANIFEST -> ClusterHealth.REPAIR;
          case NOT_READY ->
              Message.of("It may be restarting. If the problem persists, run %s.", logs);
          case EXITED, KILLED, NOT_STARTED, UNKNOWN ->
              hasCorruptDatabase()
                  ? Message.of(
                      "containerd's database is corrupt. The repair restarts the node's pods and"
                          + " discards its images, but keeps their volumes. Repair one node at a"
                          + " time, and a master only if etcd can lose a member. On the host, run"
                          + " `cd /var/lib/containerd && mv io.containerd.* $(mktemp -d"
                          + " corrupt.XXX) && reboot`. Then run %s to import the cluster's images,"
                          + " and delete the moved files.",
                      mainstay("apply"))
                  : Message.of(
                      "Fix the error in the log, or undo the edit that caused it. The component"
                          + " then recovers by itself. For more lines, run %s.",
                      logs);
        };
    Problem problem =
        symptom()
            .map(known ->
                new Problem(known.severity(), known.code(), known.where(), known.what(), advice))
            .orElse(
                Problem.error(
                    StatusError.COMPONENT_DOWN,
                    node.value(),
                    component.word() + (isUnreadyKubelet() ? " is not ready" : " is down"),
                    advice));
    // Another master takes over. If none does, the missing leader is the error.
    return isController() ? problem.asWarning() : problem;
  }
}
