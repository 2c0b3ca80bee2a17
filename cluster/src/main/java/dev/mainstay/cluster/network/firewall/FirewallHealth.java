package dev.mainstay.cluster.network.firewall;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds exposed hosts, and nodes whose rules are not as they should be. */
record FirewallHealth(ClusterSpec spec, ClusterFacts facts) {
  private static final List<Cidr> NOT_PUBLIC =
      Stream.of(
              "10.0.0.0/8",
              "100.64.0.0/10",
              "127.0.0.0/8",
              "169.254.0.0/16",
              "172.16.0.0/12",
              "192.0.0.0/24",
              "192.168.0.0/16",
              "198.18.0.0/15",
              "224.0.0.0/3",
              "::/3",
              "8000::/1")
          .map(text -> Cidr.parse(text).orElseThrow())
          .toList();

  /**
   * One warning for all hosts of a cluster without a firewall. A private node address does not
   * close a host's public interface.
   */
  List<Problem> exposure() {
    List<String> exposed =
        facts
            .hostsOf(spec.nodes())
            .flatMap(host ->
                publicAddress(host).map(address -> host.node() + " (" + address + ")").stream())
            .toList();
    if (exposed.isEmpty()) {
      return List.of();
    }
    String hosts =
        exposed.size() <= 3
            ? String.join(", ", exposed)
            : "%s and %s more".formatted(exposed.getFirst(), exposed.size() - 1);
    return List.of(
        Problem.warning(
            FirewallError.FIREWALL_OFF_ON_PUBLIC_ADDRESS,
            "network.firewall",
            "the firewall is off, but these hosts have a public address: " + hosts,
            "Unless another firewall protects them, anyone can reach etcd, the kubelets and the pod"
                + " network. Set `network.firewall` to true."));
  }

  private Optional<Address> publicAddress(HostFacts host) {
    return host.bindings().local().stream()
        .flatMap(text -> Address.parse(text).stream())
        .filter(address -> NOT_PUBLIC.stream().noneMatch(network -> network.contains(address)))
        .filter(address ->
            !spec.network().pods().contains(address)
                && !spec.network().services().contains(address))
        .min(Comparator.naturalOrder());
  }

  /** Missing files and a stopped service are reported as drift of the host. */
  List<Problem> problems() {
    HostsBlock wanted = facts.hostsBlock(spec);
    return facts
        .hostsOf(spec.nodes())
        .filter(HostFacts::isNode)
        .filter(HostService.FIREWALL::isInstalled)
        .flatMap(host -> problem(host, wanted).stream())
        .toList();
  }

  private static Optional<Problem> problem(HostFacts host, HostsBlock wanted) {
    String difference = host.settings().hazards().get("firewall-rules");
    if (difference != null) {
      String state =
          switch (difference) {
            case "missing" -> "are not loaded";
            case "changed" -> "differ from Mainstay's";
            default -> "could not be read";
          };
      return Optional.of(
          Problem.warning(
              FirewallError.FIREWALL_RULES_MISSING,
              host.node().value(),
              "the firewall rules " + state,
              Message.of(
                  "The node normally restores them within seconds. If it does not, run %s, and"
                      + " check `journalctl -u mainstay-firewall` on the node.",
                  mainstay("apply"))));
    }
    HostsFile known = host.network().hostsFile();
    // Without a block in /etc/hosts, the firewall still has the saved copy.
    if (host.installed().hasFile(PlanPeers.FILE)
        || (!known.hasAddressesOf(wanted) && !known.addresses().isEmpty())) {
      return Optional.of(
          Problem.warning(
              FirewallError.FIREWALL_RULES_STALE,
              host.node().value(),
              "the firewall has an outdated list of the nodes' addresses",
              ClusterHealth.REPAIR));
    }
    return Optional.empty();
  }
}
