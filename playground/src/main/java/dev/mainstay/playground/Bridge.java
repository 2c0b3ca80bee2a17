package dev.mainstay.playground;

import dev.mainstay.model.Cidr;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The network bridge that connects a playground's hosts to this machine. The hosts have no outside
 * access, because this machine neither translates addresses nor forwards packets for them.
 *
 * @param owner the folder of the playground that it is for
 */
record Bridge(String name, Path owner) {
  private static final List<String> FILTERS = List.of("iptables", "ip6tables");

  /** Makes the bridge where it is not there yet and gives this machine an address per subnet. */
  void make(Set<Cidr> subnets) {
    if (!Cable.exists(name)) {
      // A fixed address of its own: else the bridge takes that of its lowest port, which changes.
      Command.must(
          "ip",
          "link",
          "add",
          name,
          "address",
          hardwareAddress(),
          "type",
          "bridge",
          "stp_state",
          "0",
          "forward_delay",
          "0");
    }
    requireOwn();
    Command.must("ip", "link", "set", name, "alias", alias(), "up");
    addresses(subnets);
    letThrough();
  }

  /** Gives this machine exactly one address in each subnet, and where it has IPv6 one of that. */
  void addresses(Set<Cidr> subnets) {
    Set<String> wanted = new HashSet<>();
    for (Cidr subnet : subnets) {
      wanted.add(Subnets.gateway(subnet) + "/" + subnet.prefix());
      if (machineHasIpv6()) {
        wanted.add(Subnets.ipv6(Subnets.gateway(subnet)) + "/64");
      }
    }
    Set<String> present =
        Command.must("ip", "-o", "address", "show", "dev", name, "scope", "global")
            .lines()
            .map(line -> line.replaceFirst(".* inet6? (\\S+).*", "$1"))
            .collect(Collectors.toSet());
    for (String address : wanted) {
      if (!present.contains(address)) {
        // nobody else has it: it counts at once
        Command.must(
            address.contains(":")
                ? List.of("ip", "address", "add", address, "dev", name, "nodad")
                : List.of("ip", "address", "add", address, "dev", name));
      }
    }
    for (String address : present) {
      if (!wanted.contains(address)) {
        Command.must("ip", "address", "delete", address, "dev", name);
      }
    }
  }

  /** Forgets which hardware address had which address. */
  void forgetNeighbours() {
    Command.run("ip", "neigh", "flush", "dev", name);
  }

  /** The hosts that are plugged in, by systemd-nspawn's names for them. */
  List<String> machines() {
    if (!Cable.exists(name)) {
      return List.of();
    }
    requireOwn();
    String prefix = MachineNames.cable("");
    return LocalFiles.list(Path.of("/sys/class/net", name, "brif")).stream()
        .map(port -> String.valueOf(port.getFileName()))
        .filter(port -> port.startsWith(prefix))
        .map(port -> port.substring(prefix.length()))
        .toList();
  }

  /** Takes it away, if it is there and this playground's. */
  void delete() {
    if (Cable.exists(name)) {
      requireOwn();
      Cable.delete(name);
    }
    for (String filter : FILTERS) {
      while (filtering(filter) && Command.run(rule(filter, "-C")).exit() == 0) {
        Command.must(rule(filter, "-D"));
      }
    }
  }

  /**
   * Where bridged traffic passes through this machine's own packet filter, which may drop what it
   * does not know, hosts must still reach each other.
   */
  private void letThrough() {
    for (String filter : FILTERS) {
      if (filtering(filter) && Command.run(rule(filter, "-C")).exit() != 0) {
        Command.must(rule(filter, "-I"));
      }
    }
  }

  static boolean machineHasIpv6() {
    Path isOff = Path.of("/proc/sys/net/ipv6/conf/default/disable_ipv6");
    return Files.exists(isOff) && LocalFiles.read(isOff).strip().equals("0");
  }

  private static boolean filtering(String filter) {
    Path filtered = Path.of("/proc/sys/net/bridge/bridge-nf-call-" + filter);
    return (filter.equals("iptables") || machineHasIpv6())
        && Files.exists(filtered)
        && LocalFiles.read(filtered).strip().equals("1")
        && Command.isInstalled(filter);
  }

  private List<String> rule(String filter, String verb) {
    return List.of(
        filter,
        "-w",
        verb,
        "FORWARD",
        "-i",
        name,
        "-o",
        name,
        "-j",
        "ACCEPT",
        "-m",
        "comment",
        "--comment",
        "mainstay playground");
  }

  /**
   * Fails where the bridge is there and another playground's: then so are the hosts and cables of
   * that name, be it in another user's folder.
   */
  void requireOwn() {
    if (!Cable.exists(name)) {
      return;
    }
    String present = LocalFiles.read(Path.of("/sys/class/net", name, "ifalias")).strip();
    if (!present.isEmpty() && !present.equals(alias())) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_BRIDGE_IN_USE,
          "the bridge " + name + " is already used by " + present,
          "Remove that playground, or choose another name with `--name`.");
    }
  }

  /** The kernel keeps at most 255 bytes. */
  private String alias() {
    String alias = "mainstay playground " + owner;
    return alias.length() < 256 ? alias : alias.substring(0, 255);
  }

  private String hardwareAddress() {
    byte[] bytes = HexFormat.of().parseHex(MachineNames.digest(name, 10));
    return "02:" + HexFormat.ofDelimiter(":").formatHex(bytes);
  }

  /** The IPv4 networks of this machine's interfaces, without those of {@code besides}. */
  static List<Cidr> networksOfThisMachine(String besides) {
    try {
      return NetworkInterface.networkInterfaces()
          .filter(each -> !each.getName().equals(besides))
          .flatMap(each -> each.getInterfaceAddresses().stream())
          .filter(each -> each.getAddress() instanceof Inet4Address)
          .map(each ->
              Subnets.network(each.getAddress().getHostAddress(), each.getNetworkPrefixLength()))
          .flatMap(Optional::stream)
          .toList();
    } catch (SocketException e) {
      throw new UncheckedIOException(e);
    }
  }
}
