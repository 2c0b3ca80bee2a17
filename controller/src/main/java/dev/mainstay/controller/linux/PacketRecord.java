package dev.mainstay.controller.linux;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Mutable: the nftables set in which the kernel records the last packet from each node. */
final class PacketRecord {
  private static final String TABLE = "inet mainstay-node-failover";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final long DAY_MILLIS = 86_400_000;

  /** The JSON output of nft has only whole seconds. */
  private static final Pattern ELEMENT =
      Pattern.compile("([0-9a-f]*[.:][0-9a-f.:]+)(?: timeout \\w+)? expires (\\w+)");

  private static final Pattern PART = Pattern.compile("(\\d+)(ms|[dhms])");
  private static final Map<String, Long> UNITS =
      Map.of("ms", 1L, "s", 1000L, "m", 60_000L, "h", 3_600_000L, "d", DAY_MILLIS);

  private Set<String> recorded = Set.of();

  /** The record outlasts the controller, but not a reload of the firewall. */
  void record(Set<String> addresses) {
    if (addresses.equals(recorded)
        && Programs.run(TIMEOUT, "", "nft", "-t", "list chain " + TABLE + " prerouting")
            .output()
            .contains("@heard")) {
      return;
    }
    boolean isIpv6 = addresses.iterator().next().contains(":");
    String rules =
        """
        table TABLE {
          set nodes { typeof FAMILY saddr; }
          set heard { typeof FAMILY saddr; flags dynamic, timeout; timeout 1d; size 65535; }
          chain prerouting { type filter hook prerouting priority -310; }
        }
        flush set TABLE nodes; add element TABLE nodes { ADDRESSES }
        flush chain TABLE prerouting; add rule TABLE prerouting FAMILY saddr @nodes update @heard { FAMILY saddr }
        """
            .replace("TABLE", TABLE)
            .replace("FAMILY", isIpv6 ? "ip6" : "ip")
            .replace("ADDRESSES", String.join(", ", addresses));
    Programs.output(TIMEOUT, hasOldSets() ? recreated(rules) : rules, "nft", "-f", "-");
    recorded = Set.copyOf(addresses);
  }

  /**
   * Earlier releases declared their sets with "type". If nft 1.1.2 or later does that, older
   * versions crash, such as kube-proxy's (kubernetes/kubernetes#136786).
   */
  private static boolean hasOldSets() {
    return Programs.run(TIMEOUT, "", "nft", "-t", "list table " + TABLE)
        .output()
        .contains("type ipv");
  }

  /** The ages stay, because a node that is already dead would never be recorded again. */
  private String recreated(String rules) {
    StringBuilder all = new StringBuilder("delete table " + TABLE + "\n" + rules);
    ages()
        .forEach((address, age) ->
            all.append(
                "add element %s heard { %s timeout 1d expires %sms }\n"
                    .formatted(TABLE, address, DAY_MILLIS - age)));
    return all.toString();
  }

  Map<String, Long> ages() {
    return parse(Programs.output(TIMEOUT, "", "nft", "list set " + TABLE + " heard"));
  }

  static Map<String, Long> parse(String set) {
    Map<String, Long> ages = new HashMap<>();
    ELEMENT
        .matcher(set)
        .results()
        .forEach(element ->
            ages.put(
                element.group(1),
                DAY_MILLIS
                    - PART.matcher(element.group(2))
                        .results()
                        .mapToLong(part ->
                            Long.parseLong(part.group(1)) * UNITS.getOrDefault(part.group(2), 0L))
                        .sum()));
    return ages;
  }
}
