package dev.mainstay.ssh.names;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NameResolver.Answer;
import dev.mainstay.model.NameResolver.Query;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.RemoteCommand;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Queries a host for its own address if the control machine cannot resolve it. That happens if the
 * name exists only behind a jump host, or if the login goes through a tunnel on loopback.
 */
final class AskHost {
  /** Prints "own ADDRESS" for its addresses, and "named ADDRESS" for those of the name $1. */
  private static final String SCRIPT =
      """
      ip -o address show scope global | while read -r _ device _ address _; do
        [ "${address%/*}" != "$(cat /run/mainstay-virtual-ip/address 2> /dev/null)" ] || continue
        case $device in cni0 | flannel* | docker* | cilium_* | kube-* | lo) ;; *) echo "own ${address%/*}" ;; esac
      done
      timeout 10 getent ahosts "$1" | while read -r address _; do echo "named $address"; done
      """;

  private AskHost() {}

  /**
   * Its only address, or the one that it resolves {@code hostName} to; else a list to pick from.
   */
  static Answer forAddress(Hosts hosts, Query query, String hostName) throws InterruptedException {
    NodeSpec node = NodeSpec.withUnknownAddress(query.node(), Role.WORKER, query.ssh());
    String printed;
    try {
      printed = hosts.login(node).run(RemoteCommand.of(SCRIPT, hostName)).stdout();
    } catch (Failure failure) {
      return new Answer(
          List.of(),
          "cannot resolve %s, and cannot query the host for its address: %s"
              .formatted(query.name(), failure.what()),
          failure.isOtherMachine()
              ? "To replace the node, specify the address of the new host: `"
                  + node.lineWith("IP")
                  + "`."
              : failure.advice());
    }
    List<Address> own = addresses(printed, "own ");
    List<Address> named = addresses(printed, "named ").stream().filter(own::contains).toList();
    if (!named.isEmpty()) {
      return Answer.of(named);
    }
    if (!own.isEmpty() && own.stream().map(Address::isIpv6).distinct().count() == own.size()) {
      return Answer.of(own);
    }
    return new Answer(
        List.of(),
        "%s does not resolve to any of the host's addresses (%s)"
            .formatted(
                query.name(),
                own.isEmpty()
                    ? "none"
                    : own.stream().map(Address::value).collect(Collectors.joining(", "))),
        "Specify the address at which the other nodes reach this node: `"
            + node.lineWith(own.stream().findFirst().map(Address::value).orElse("IP"))
            + "`.");
  }

  private static List<Address> addresses(String printed, String key) {
    return printed
        .lines()
        .filter(line -> line.startsWith(key))
        .flatMap(line -> Address.parse(line.substring(key.length())).stream())
        .distinct()
        .sorted()
        .toList();
  }
}
