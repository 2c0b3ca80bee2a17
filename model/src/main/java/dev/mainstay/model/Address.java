package dev.mainstay.model;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The IP address of a host in canonical form: IPv4 in dotted decimal without leading zeros, or IPv6
 * as RFC 5952 specifies.
 */
public record Address(String value) implements Comparable<Address> {
  private static final Pattern DOTTED =
      Pattern.compile(
          "(0|[1-9]\\d{0,2})\\.(0|[1-9]\\d{0,2})\\.(0|[1-9]\\d{0,2})\\.(0|[1-9]\\d{0,2})");

  /** Without the name of an interface behind a percent sign, which each host has of its own. */
  private static final Pattern COLONS = Pattern.compile("[0-9a-fA-F:]*:[0-9a-fA-F:.]*");

  private static final int IPV4_BYTES = 4;

  public Address {
    value = canonical(value);
  }

  /** The address that {@code text} spells, or empty where it is none. */
  public static Optional<Address> parse(String text) {
    return bytes(text).map(Address::of);
  }

  /** The address with these 4 or 16 bytes. */
  public static Address of(byte[] bytes) {
    return new Address(text(bytes));
  }

  public boolean isIpv6() {
    return value.indexOf(':') >= 0;
  }

  /** As a URL has it: IPv6 in brackets. */
  public String inUrl() {
    return isIpv6() ? "[" + value + "]" : value;
  }

  /** {@code 10.0.0.11:6443} or {@code [fd00::11]:6443}. */
  public String withPort(int port) {
    return inUrl() + ":" + port;
  }

  /**
   * Whether one host can have it, and others can send to it: not "this network", multicast,
   * reserved or broadcast (RFC 6890, RFC 5771, RFC 4291), nor one that counts on a single link.
   */
  public boolean isOfAHost() {
    byte[] bytes = bytes();
    int first = bytes[0] & 0xff;
    return isIpv6()
        ? first != 0xff
            && !(first == 0xfe && (bytes[1] & 0xc0) == 0x80)
            && !Arrays.equals(bytes, new byte[bytes.length])
        : first != 0 && first < 224;
  }

  /** Whether it is one at which every machine finds itself. */
  public boolean isLoopback() {
    return isIpv6() ? value.equals("::1") : (bytes()[0] & 0xff) == 127;
  }

  /** The 4 or 16 bytes, most significant first. */
  public byte[] bytes() {
    return bytes(value).orElseThrow();
  }

  private static String canonical(String text) {
    return text(
        bytes(text).orElseThrow(() -> new IllegalArgumentException("not an IP address: " + text)));
  }

  private static Optional<byte[]> bytes(String text) {
    if (text.contains(":") && COLONS.matcher(text).matches()) {
      try {
        // an IPv4 address in IPv6's clothes is none of both
        return Optional.of(Inet6Address.ofLiteral(text))
            .map(InetAddress::getAddress)
            .filter(bytes -> bytes.length > IPV4_BYTES);
      } catch (IllegalArgumentException none) {
        return Optional.empty();
      }
    }
    Matcher matcher = DOTTED.matcher(text);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    byte[] bytes = new byte[IPV4_BYTES];
    for (int group = 1; group <= IPV4_BYTES; group++) {
      int octet = Integer.parseInt(matcher.group(group));
      if (octet > 255) {
        return Optional.empty();
      }
      bytes[group - 1] = (byte) octet;
    }
    return Optional.of(bytes);
  }

  private static String text(byte[] bytes) {
    if (bytes.length == IPV4_BYTES) {
      return (bytes[0] & 0xff)
          + "."
          + (bytes[1] & 0xff)
          + "."
          + (bytes[2] & 0xff)
          + "."
          + (bytes[3] & 0xff);
    }
    String[] groups = new String[8];
    for (int n = 0; n < groups.length; n++) {
      groups[n] = Integer.toHexString(((bytes[2 * n] & 0xff) << 8) | (bytes[2 * n + 1] & 0xff));
    }
    // the longest row of zeros, and the first of those that are as long; a single one stays
    int from = 0;
    int most = 1;
    for (int start = 0; start < groups.length; start++) {
      int end = start;
      while (end < groups.length && groups[end].equals("0")) {
        end++;
      }
      if (end - start > most) {
        from = start;
        most = end - start;
      }
    }
    if (most == 1) {
      return String.join(":", groups);
    }
    return String.join(":", Arrays.copyOfRange(groups, 0, from))
        + "::"
        + String.join(":", Arrays.copyOfRange(groups, from + most, groups.length));
  }

  /** IPv4 comes first. */
  @Override
  public int compareTo(Address other) {
    byte[] here = bytes();
    byte[] there = other.bytes();
    return here.length == there.length
        ? Arrays.compareUnsigned(here, there)
        : Integer.compare(here.length, there.length);
  }

  /** As a record's own; the JDK writes the code of that when a run first asks for it. */
  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public String toString() {
    return value;
  }
}
