package dev.mainstay.model;

import java.util.Arrays;
import java.util.Optional;

/** The IP addresses from {@code first} to {@code last}, including both. */
public record AddressRange(Address first, Address last) {
  public AddressRange {
    if (!isOrdered(first, last)) {
      throw new IllegalArgumentException("not a range: " + first + "-" + last);
    }
  }

  /** Reads {@code FIRST-LAST}, a network in CIDR notation, or one address. */
  public static Optional<AddressRange> parse(String text) {
    if (text.contains("/")) {
      return Cidr.parse(text).map(AddressRange::of);
    }
    String[] ends = text.split("-", 2);
    return Address.parse(ends[0].strip())
        .flatMap(first ->
            Address.parse(ends[ends.length - 1].strip())
                .filter(last -> isOrdered(first, last))
                .map(last -> new AddressRange(first, last)));
  }

  /** All addresses of {@code network}. */
  public static AddressRange of(Cidr network) {
    byte[] last = network.network().bytes();
    for (int bit = network.prefix(); bit < last.length * Byte.SIZE; bit++) {
      last[bit / Byte.SIZE] |= (byte) (0x80 >> (bit % Byte.SIZE));
    }
    return new AddressRange(network.network(), Address.of(last));
  }

  public boolean overlaps(AddressRange other) {
    return isOrdered(first, other.last) && isOrdered(other.first, last);
  }

  public boolean contains(Address address) {
    return isOrdered(first, address) && isOrdered(address, last);
  }

  private static boolean isOrdered(Address low, Address high) {
    return low.isIpv6() == high.isIpv6() && Arrays.compareUnsigned(low.bytes(), high.bytes()) <= 0;
  }

  @Override
  public String toString() {
    return first + "-" + last;
  }
}
