package dev.mainstay.cluster.network.virtualip;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The observed state of the virtual IP.
 *
 * @param holders the reachable masters that have the address on an interface
 */
public record VirtualIpHealth(List<NodeSpec> holders, List<Problem> problems) {
  private static final String KEY = "virtualIP";

  public VirtualIpHealth {
    holders = List.copyOf(holders);
    problems = List.copyOf(problems);
  }

  /** Queries the masters. Has no holders and no problems if the cluster file has no virtual IP. */
  public static VirtualIpHealth of(Queries queries, ClusterSpec spec, ClusterFacts facts)
      throws InterruptedException {
    if (spec.endpoints().virtualIp().isEmpty()) {
      return new VirtualIpHealth(List.of(), List.of());
    }
    Address address = spec.endpoints().virtualIp().get();
    List<MasterView> views = MasterView.all(queries, spec, facts, address);
    List<NodeSpec> holders = holders(views);
    boolean isKnown = !views.isEmpty() && views.stream().allMatch(MasterView::isInspected);
    return new VirtualIpHealth(
        holders,
        holders.isEmpty() && isKnown
            ? List.of(notHeld(address, views))
            : splitBrain(address, views).stream().toList());
  }

  private static List<NodeSpec> holders(List<MasterView> views) {
    return views.stream().filter(MasterView::holds).map(MasterView::master).toList();
  }

  /** A warning for each master that could not take the address over. */
  public static List<Problem> stoppedServices(ClusterSpec spec, ClusterFacts facts) {
    return spec.masters().stream()
        .filter(_ -> spec.endpoints().virtualIp().isPresent())
        .filter(master ->
            facts.hostMatches(
                master, host -> host.isProvisioned() && !VirtualIpFiles.isRunning(host)))
        .map(master ->
            Problem.warning(
                VirtualIpError.VIRTUAL_IP_SERVICE_STOPPED,
                master.name().value(),
                "mainstay-virtual-ip.service is not running or not enabled, so this master cannot"
                    + " take over the virtual IP",
                Message.of("Run %s.", mainstay("apply"))))
        .toList();
  }

  static Optional<Problem> splitBrain(Address address, List<MasterView> views) {
    List<NodeSpec> holders = holders(views);
    if (holders.size() < 2) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.error(
            VirtualIpError.VIRTUAL_IP_SPLIT_BRAIN,
            KEY,
            "several masters hold %s at the same time: %s"
                .formatted(
                    address,
                    holders.stream()
                        .map(master -> master.name().value())
                        .collect(Collectors.joining(", "))),
            Message.of(
                "Allow VRRP (IP protocol 112) between the masters in all firewalls, then run %s.",
                mainstay("apply"))));
  }

  private static Problem notHeld(Address address, List<MasterView> views) {
    return Problem.error(
        VirtualIpError.VIRTUAL_IP_NOT_HELD,
        KEY,
        "no reachable master holds " + address,
        views.stream().allMatch(MasterView::isConfigured)
            ? Message.from(
                "Only a master with a ready API server takes the address. For details, run"
                    + " `journalctl -u mainstay-virtual-ip` on a master.")
            : Message.of("Run %s.", mainstay("apply")));
  }
}
