package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.network.dns.DnsQuery;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.Address;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** A request from the network namespace of the process {@code pid}. */
public record Probe(int pid, Kind kind, Address address, String data) {
  /** A process in the host's own network namespace. */
  public static final int HOST = 1;

  /** What is sent. */
  public enum Kind {
    /** Connects to a closed port. The refusal shows that packets pass in both directions. */
    REACH,
    /** Connects to the port in the data. */
    CONNECT,
    /** Sends the query in the data. */
    DNS,
    /** Sends as many bytes as the data says to a test pod, which returns them. */
    ECHO,
    /** Requests the URL in the data with the pod's token. */
    API
  }

  /** {@code failure} is empty if the probe passed. */
  public record Reply(String failure) {
    public boolean passed() {
      return failure.isEmpty();
    }

    /**
     * Whether the target responded, if only with an error. No network policy causes these errors.
     */
    public boolean arrived() {
      return passed() || failure.matches(".*(SERVFAIL|NXDOMAIN)");
    }
  }

  public static Probe lookUp(int pid, Address nameserver, String name) {
    return new Probe(pid, Kind.DNS, nameserver, DnsQuery.forward(name));
  }

  /**
   * Sends {@code probes} from {@code node} in parallel. A probe that could not be sent has no
   * reply. One that is listed several times passes if any attempt does.
   */
  public static Map<Probe, Reply> send(
      Queries queries, NodeSpec node, List<Probe> probes, Duration timeout) {
    Map<Integer, String> bySource = new TreeMap<>();
    for (int i = 0; i < probes.size(); i++) {
      Probe probe = probes.get(i);
      bySource.merge(
          probe.pid(),
          " %s,%s,%s,%s"
              .formatted(
                  i, probe.kind().name().toLowerCase(Locale.ROOT), probe.address(), probe.data()),
          String::concat);
    }
    List<String> arguments = new ArrayList<>(List.of(String.valueOf(timeout.toSeconds())));
    bySource.forEach((pid, its) -> arguments.add(pid + its));
    Map<String, List<String>> lines =
        KeyedLines.parse(
            queries.run(node, "checks/pods/probe", arguments, timeout.plusSeconds(5)).orElse(""));
    Map<Probe, Reply> replies = new HashMap<>();
    for (int i = 0; i < probes.size(); i++) {
      List<String> its = lines.get(String.valueOf(i));
      if (its != null) {
        String failure =
            switch (its.getLast()) {
              case "passed" -> "";
              case "sent", "failed" -> "no response";
              default -> ClusterMessages.quote(its.getLast().replaceFirst("failed ", ""));
            };
        replies.merge(
            probes.get(i), new Reply(failure), (one, other) -> one.passed() ? one : other);
      }
    }
    return replies;
  }
}
