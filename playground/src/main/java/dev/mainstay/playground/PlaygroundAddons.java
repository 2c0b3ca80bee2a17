package dev.mainstay.playground;

import dev.mainstay.model.Address;
import dev.mainstay.model.AddressRange;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.NetworkSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Writes the built-in add-ons into a playground's cluster file. */
final class PlaygroundAddons {
  private static final String LOAD_BALANCER = "load-balancer";
  private static final List<String> BUILT_IN =
      List.of("metrics-server", "local-storage", LOAD_BALANCER, "ingress");
  private static final int RANGE_SIZE = 10;
  // Hosts get their addresses from the bottom of the subnet.
  private static final int HIGHEST_RANGE = 240;

  private PlaygroundAddons() {}

  /**
   * {@code text} with NetworkPolicies and the built-in add-ons that it does not have yet.
   *
   * @param text a valid cluster file that describes {@code network}
   * @param subnet the IPv4 subnet of the nodes
   * @param taken the IPv4 addresses of all hosts
   */
  static String withAll(String text, NetworkSpec network, Cidr subnet, Set<Address> taken) {
    String edited = network.plugin() == NetworkSpec.Plugin.FLANNEL ? withPolicies(text) : text;
    AddressRange range = freeRange(subnet, taken);
    String addresses =
        network.pods().all().stream()
            .map(pods -> pods.isIpv6() ? "\"" + ipv6(range) + "\"" : range.toString())
            .collect(Collectors.joining(", ", "{addresses: [", "]}"));
    // The user's add-ons may need the built-in ones, unless one of them is the pod network.
    int next = network.plugin() == NetworkSpec.Plugin.NONE ? addonNames(edited).size() : 0;
    for (String name : BUILT_IN) {
      int present = addonNames(edited).indexOf(name);
      if (present < 0) {
        edited =
            put(
                edited,
                "addons",
                next++,
                name + ": " + (name.equals(LOAD_BALANCER) ? addresses : "{}"));
      } else {
        next = Math.max(next, present + 1);
      }
    }
    return edited;
  }

  private static String withPolicies(String text) {
    return YamlEdits.find(text, "network", "policies")
        .map(value -> YamlEdits.replace(text, value, "true"))
        .orElseGet(() -> put(text, "network", 0, "policies: true"));
  }

  private static List<String> addonNames(String text) {
    return YamlEdits.find(text, "addons").orElse(null) instanceof MappingNode addons
        ? YamlEdits.keys(addons)
        : List.of();
  }

  /**
   * Inserts {@code entry} into the top-level mapping {@code section}, which is created if
   * necessary.
   */
  private static String put(String text, String section, int index, String entry) {
    Optional<Node> present = YamlEdits.find(text, section);
    if (present.isPresent()) {
      return present.get() instanceof MappingNode mapping
          ? YamlEdits.insert(text, mapping, index, entry)
          : YamlEdits.replace(text, present.get(), " {" + entry + "}");
    }
    MappingNode top = (MappingNode) YamlEdits.find(text).orElseThrow();
    boolean isBlock = section.equals("addons") && top.getFlowStyle() != FlowStyle.FLOW;
    int column = top.getStartMark().orElseThrow().getColumn();
    return YamlEdits.insert(
        text,
        top,
        top.getValue().size(),
        section + (isBlock ? ":\n" + " ".repeat(column + 2) + entry : ": {" + entry + "}"));
  }

  /**
   * {@code text} with the load balancer's ranges usable after a move. A range in one of the
   * playground's subnets is replaced if the nodes have left that subnet, or if a host is in it now.
   *
   * @param subnets the playground's subnets before the move
   * @param nodes the new IPv4 addresses of the nodes
   * @param taken those of all hosts
   */
  static String afterMove(String text, Set<Cidr> subnets, List<Address> nodes, Set<Address> taken) {
    if (nodes.isEmpty()
        || !(YamlEdits.find(text, "addons", LOAD_BALANCER, "addresses").orElse(null)
            instanceof SequenceNode ranges)) {
      return text;
    }
    String edited = text;
    // backwards, so that the positions of earlier items stay valid
    for (Node item : ranges.getValue().reversed()) {
      Optional<AddressRange> moved =
          (item instanceof ScalarNode scalar
                  ? AddressRange.parse(scalar.getValue())
                  : Optional.<AddressRange>empty())
              .flatMap(range -> moved(range, subnets, nodes, taken));
      if (moved.isPresent()) {
        AddressRange range = moved.get();
        edited =
            YamlEdits.replace(
                edited, item, range.first().isIpv6() ? "\"" + range + "\"" : range.toString());
      }
    }
    return edited;
  }

  /** Empty if {@code range} stays as it is. */
  private static Optional<AddressRange> moved(
      AddressRange range, Set<Cidr> subnets, List<Address> nodes, Set<Address> taken) {
    boolean isIpv6 = range.first().isIpv6();
    UnaryOperator<Address> inFamily = address -> isIpv6 ? Subnets.ipv6(address) : address;
    // the host numbers of the range's ends, if it lies in one of the subnets
    for (Cidr subnet : subnets) {
      int[] numbers =
          IntStream.range(0, 256)
              .filter(number -> range.contains(inFamily.apply(subnet.address(number))))
              .toArray();
      if (numbers.length == 0) {
        continue;
      }
      Cidr target =
          nodes.stream().anyMatch(subnet::contains) ? subnet : Subnets.of(nodes.getFirst());
      AddressRange same =
          new AddressRange(target.address(numbers[0]), target.address(numbers[numbers.length - 1]));
      boolean isFree = taken.stream().noneMatch(same::contains);
      AddressRange usable = isFree ? same : freeRange(target, taken);
      return isFree && target.equals(subnet)
          ? Optional.empty()
          : Optional.of(isIpv6 ? ipv6(usable) : usable);
    }
    return Optional.empty();
  }

  private static AddressRange freeRange(Cidr subnet, Set<Address> taken) {
    return IntStream.iterate(HIGHEST_RANGE, first -> first > 1, first -> first - RANGE_SIZE)
        .mapToObj(first ->
            new AddressRange(subnet.address(first), subnet.address(first + RANGE_SIZE - 1)))
        .filter(range -> taken.stream().noneMatch(range::contains))
        .findFirst()
        .orElseThrow(() ->
            new PlaygroundException(
                PlaygroundError.PLAYGROUND_ADDRESS_UNAVAILABLE,
                "no range of %d addresses in %s is left for the load balancer"
                    .formatted(RANGE_SIZE, subnet),
                "Remove a host that you no longer need."));
  }

  private static AddressRange ipv6(AddressRange range) {
    return new AddressRange(Subnets.ipv6(range.first()), Subnets.ipv6(range.last()));
  }
}
