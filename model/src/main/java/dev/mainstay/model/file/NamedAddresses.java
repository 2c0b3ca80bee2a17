package dev.mainstay.model.file;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NameResolver;
import dev.mainstay.model.NameResolver.Answer;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Picks the address of each node that is specified by name.
 *
 * <p>A file is decoded twice. The first pass has no answers and gives such nodes placeholder
 * addresses, so a file with errors causes no network traffic. The second pass has the answers.
 *
 * @param answers by node; empty in the first pass
 * @param mustResolve whether a name without an address is an error or only a warning
 */
record NamedAddresses(Map<NodeName, Answer> answers, boolean mustResolve) {
  static final NamedAddresses UNRESOLVED = new NamedAddresses(Map.of(), false);

  // reserved ranges that no cluster network overlaps: 240.0.0.0/4 and 100::/64
  private static final int IPV4_PLACEHOLDERS = 0xf0000000;
  private static final long IPV6_PLACEHOLDERS = 0x0100L << 48;

  /** The nodes of {@code spec} that need an answer. */
  static List<NameResolver.Query> queries(ClusterSpec spec) {
    return spec.machines().stream()
        .flatMap(node ->
            node.ssh().name().stream()
                .map(name -> new NameResolver.Query(node.name(), name, node.ssh())))
        .toList();
  }

  /** Whether the names select IPv6: they do where one has no IPv4 address and all have IPv6. */
  boolean needIpv6() {
    List<List<Address>> resolved =
        answers.values().stream().map(Answer::addresses).filter(all -> !all.isEmpty()).toList();
    return resolved.stream().anyMatch(all -> all.stream().allMatch(Address::isIpv6))
        && resolved.stream().allMatch(all -> all.stream().anyMatch(Address::isIpv6));
  }

  /**
   * The address of {@code node}, or a placeholder after a problem was reported.
   *
   * @param index the node's position in the file, which makes its placeholder unique
   */
  Address of(NodeName node, String name, boolean ipv6, int index, YamlFile yaml, Value at) {
    Answer answer = answers.get(node);
    return Optional.ofNullable(answer)
        .flatMap(its -> pick(its, node, name, ipv6, yaml, at))
        .orElseGet(() -> placeholder(ipv6, index));
  }

  private Optional<Address> pick(
      Answer answer, NodeName node, String name, boolean ipv6, YamlFile yaml, Value at) {
    List<Address> usable =
        answer.addresses().stream().filter(address -> address.isIpv6() == ipv6).toList();
    String explicit =
        "specify the node's IP address: `%s: {address: IP, ssh: {address: %s}}`."
            .formatted(node, name);
    if (usable.isEmpty()) {
      String what =
          !answer.addresses().isEmpty()
              ? "%s has no %s address, but the cluster's nodes use that IP family"
                  .formatted(name, ipv6 ? "IPv6" : "IPv4")
              : answer.problem().isEmpty() ? name + " cannot be resolved" : answer.problem();
      String advice =
          answer.advice().isEmpty() ? "Check the name, or " + explicit : answer.advice();
      if (mustResolve) {
        yaml.error(ClusterFileError.NODE_NAME_UNRESOLVED, at, what, advice);
      } else {
        yaml.warning(ClusterFileError.NODE_NAME_UNRESOLVED, at, what, advice);
      }
      return Optional.empty();
    }
    if (!answer.problem().isEmpty()) {
      yaml.warning(ClusterFileError.NODE_NAME_UNRESOLVED, at, answer.problem(), answer.advice());
    }
    if (usable.size() > 1) {
      yaml.warning(
          ClusterFileError.NODE_NAME_AMBIGUOUS,
          at,
          "%s resolves to %s; Mainstay uses %s"
              .formatted(
                  name,
                  usable.stream().map(Address::value).collect(Collectors.joining(", ")),
                  usable.getFirst()),
          "To choose the address yourself, " + explicit);
    }
    return Optional.of(usable.getFirst());
  }

  private static Address placeholder(boolean ipv6, int index) {
    return Address.of(
        ipv6
            ? ByteBuffer.allocate(16).putLong(IPV6_PLACEHOLDERS).putLong(index + 1L).array()
            : ByteBuffer.allocate(4).putInt(IPV4_PLACEHOLDERS + index + 1).array());
  }
}
