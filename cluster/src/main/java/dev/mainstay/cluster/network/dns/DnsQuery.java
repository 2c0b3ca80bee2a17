package dev.mainstay.cluster.network.dns;

import dev.mainstay.model.Address;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Builds DNS queries for bash. They set the CD flag, which servers copy to the byte with the
 * response code, because bash cannot read a zero byte.
 */
public final class DnsQuery {
  private static final String ROOT_A_IN = "0000010001";
  private static final String HEADER = "4d5301100001000000000000";
  private static final String ROOT_PTR_IN = "00000c0001";

  private DnsQuery() {}

  /**
   * The query for the IPv4 addresses of {@code name}, as escapes for printf. It also succeeds if
   * the name has only others.
   */
  public static String forward(String name) {
    return HexFormat.of()
        .withPrefix("\\x")
        .formatHex(query(List.of(name.split("\\.", -1)), ROOT_A_IN));
  }

  /**
   * The query for the name of {@code address}, as escapes for printf. It has no ten-letter label,
   * at whose length byte printf would split the datagram.
   */
  public static String reverse(Address address) {
    HexFormat hex = HexFormat.of();
    List<String> labels = new ArrayList<>(List.of("arpa", address.isIpv6() ? "ip6" : "in-addr"));
    labels.addAll(
        address.isIpv6()
            ? hex.formatHex(address.bytes()).chars().mapToObj(Character::toString).toList()
            : List.of(address.value().split("\\.", -1)));
    return hex.withPrefix("\\x").formatHex(query(labels.reversed(), ROOT_PTR_IN));
  }

  private static byte[] query(List<String> labels, String end) {
    HexFormat hex = HexFormat.of();
    String name =
        labels.stream()
            .map(label ->
                hex.toHexDigits((byte) label.length())
                    + hex.formatHex(label.getBytes(StandardCharsets.US_ASCII)))
            .collect(Collectors.joining());
    return hex.parseHex(HEADER + name + end);
  }
}
