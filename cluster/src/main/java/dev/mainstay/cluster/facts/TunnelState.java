package dev.mainstay.cluster.facts;

import dev.mainstay.model.Worded;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The WireGuard tunnel under flannel's VXLAN on one host.
 *
 * @param key its public key; empty if it has none yet
 * @param flannelAddresses the addresses that flannel's interfaces send from
 * @param generation that of its list of peers; 0 without a list
 * @param entry its own line in that list; may be empty
 * @param isDown whether the kernel's interface, rules and filter differ from what the service wants
 * @param silent the names of the peers without a recent handshake
 */
public record TunnelState(
    Mode mode,
    String key,
    List<String> flannelAddresses,
    long generation,
    String entry,
    boolean isDown,
    Set<String> silent) {

  /** The UDP port. WireGuard's usual one may belong to the user's own VPN. */
  public static final int PORT = 7447;

  /** The UDP port of Cilium's own tunnel. */
  public static final int CILIUM_PORT = 51871;

  public static final String INTERFACE = "flannel.wg";

  /**
   * Nodes in neighboring modes reach each other, so a cluster can change its mode without a gap.
   */
  public enum Mode implements Worded {
    ABSENT,
    /** Receives through the tunnel, and sends in clear text. */
    STANDBY,
    /** Sends through the tunnel, and still accepts clear text. */
    SEND,
    /** Drops clear text. */
    REQUIRE
  }

  public TunnelState {
    flannelAddresses = List.copyOf(flannelAddresses);
    silent = Set.copyOf(silent);
  }

  /**
   * Reads the output of {@code report_wireguard}. A host treats an unknown mode as the strictest.
   */
  public static TunnelState parse(HostReport report) {
    return new TunnelState(
        report
            .first("wireguard-mode")
            .map(word ->
                Stream.of(Mode.STANDBY, Mode.SEND)
                    .filter(mode -> mode.word().equals(word))
                    .findFirst()
                    .orElse(Mode.REQUIRE))
            .orElse(Mode.ABSENT),
        report.one("wireguard-key"),
        report.all("flannel-address"),
        report
            .first("wireguard-generation")
            .filter(text -> text.matches("[0-9]{1,18}"))
            .map(Long::valueOf)
            .orElse(0L),
        report.one("wireguard-entry"),
        report.has("wireguard-down"),
        Set.copyOf(report.all("wireguard-silent")));
  }

  public boolean isInstalled() {
    return mode != Mode.ABSENT;
  }

  /** Whether flannel's packets leave the host only through the tunnel. */
  public boolean carriesTraffic() {
    return mode.compareTo(Mode.SEND) >= 0;
  }
}
