package dev.mainstay.cluster.drill.nodedown;

import dev.mainstay.model.Address;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Builds a DNS query that bash can send without starting a process.
 *
 * <p>It is a reverse lookup, because bash would split the datagram at the length byte of a
 * ten-letter label, which is a newline. It sets the CD flag, which servers copy to the byte with
 * the response code, because bash cannot read a zero byte.
 */
final class DnsQuery {
  private static final String HEADER = "4d5301100001000000000000";
  private static final String ROOT_PTR_IN = "00000c0001";

  private DnsQuery() {}

  /** The query for the name of {@code address}, as escapes for printf. */
  static String reverse(Address address) {
    HexFormat hex = HexFormat.of();
    List<String> labels = new ArrayList<>(List.of("arpa", address.isIpv6() ? "ip6" : "in-addr"));
    labels.addAll(
        address.isIpv6()
            ? hex.formatHex(address.bytes()).chars().mapToObj(Character::toString).toList()
            : List.of(address.value().split("\\.", -1)));
    String name =
        labels.reversed().stream()
            .map(label ->
                hex.toHexDigits((byte) label.length())
                    + hex.formatHex(label.getBytes(StandardCharsets.US_ASCII)))
            .collect(Collectors.joining());
    return hex.withPrefix("\\x").formatHex(hex.parseHex(HEADER + name + ROOT_PTR_IN));
  }
}
