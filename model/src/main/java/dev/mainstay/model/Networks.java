package dev.mainstay.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The address ranges of pods or of Services: one network, or one IPv4 and one IPv6 network. The
 * first has the IP family of the nodes. The text form is comma-separated, as in kubeadm.
 */
public record Networks(List<Cidr> all) {
  public Networks {
    all = List.copyOf(all);
    if (all.isEmpty() || all.size() > 2 || (all.size() == 2 && !areOfBothFamilies(all))) {
      throw new IllegalArgumentException("not one network, or one of each IP family: " + all);
    }
  }

  public Networks(Cidr... all) {
    this(List.of(all));
  }

  /** The networks that {@code text} spells, or empty where it spells no such. */
  public static Optional<Networks> parse(String text) {
    List<Cidr> all = new ArrayList<>();
    for (String one : text.split(",", -1)) {
      Optional<Cidr> cidr = Cidr.parse(one.strip());
      if (cidr.isEmpty()) {
        return Optional.empty();
      }
      all.add(cidr.get());
    }
    return all.size() == 1 || (all.size() == 2 && areOfBothFamilies(all))
        ? Optional.of(new Networks(all))
        : Optional.empty();
  }

  private static boolean areOfBothFamilies(List<Cidr> all) {
    return all.getFirst().isIpv6() != all.getLast().isIpv6();
  }

  public Cidr first() {
    return all.getFirst();
  }

  public boolean isDualStack() {
    return all.size() == 2;
  }

  /** The one of IPv6 or of IPv4, where there is one. */
  public Optional<Cidr> of(boolean ipv6) {
    return all.stream().filter(cidr -> cidr.isIpv6() == ipv6).findFirst();
  }

  /** Whether {@code other} has the same families in the same order. */
  public boolean hasFamiliesOf(Networks other) {
    return isDualStack() == other.isDualStack() && first().isIpv6() == other.first().isIpv6();
  }

  public boolean overlaps(Networks other) {
    return all.stream().anyMatch(cidr -> other.all.stream().anyMatch(cidr::overlaps));
  }

  public boolean contains(Address address) {
    return all.stream().anyMatch(cidr -> cidr.contains(address));
  }

  @Override
  public String toString() {
    return all.stream().map(Cidr::toString).collect(Collectors.joining(","));
  }
}
