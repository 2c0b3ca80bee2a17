package dev.mainstay.playground;

import dev.mainstay.model.Address;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/**
 * Generates a playground's cluster.yaml. The file is written once and then belongs to the user.
 * Later, it is changed only on request.
 */
final class ClusterFile {
  private ClusterFile() {}

  /** A new file that describes {@code hosts}, reached as root with the private {@code key}. */
  static String text(
      String name,
      KubernetesVersion kubernetes,
      IpFamilies families,
      Path key,
      List<PlaygroundRecord.Host> hosts) {
    StringBuilder text = new StringBuilder();
    text.append("# The hosts of the playground ").append(name).append(" on this machine.\n");
    text.append("apiVersion: mainstay.dev/v1\nkind: Cluster\n");
    text.append("name: ").append(name).append('\n');
    text.append("kubernetes: ").append(kubernetes).append('\n');
    text.append("ssh: {user: root, key: ").append(scalar(key.toString())).append("}\n");
    for (Role role : Role.values()) {
      List<PlaygroundRecord.Host> those =
          hosts.stream().filter(host -> host.role() == role).toList();
      if (!those.isEmpty()) {
        text.append(role.word()).append("s:\n");
        boolean ipv6 = families == IpFamilies.IPV6;
        those.forEach(host -> text.append("  ").append(line(host, ipv6)).append('\n'));
      }
    }
    if (families == IpFamilies.DUAL_STACK) {
      text.append("network: {pods: [10.244.0.0/16, 'fd00:10:244::/56']}\n");
    }
    return text.toString();
  }

  /** A host's entry: {@code m1: 10.77.0.11}, with what is special about its ssh. */
  static String line(PlaygroundRecord.Host host, boolean ipv6) {
    Address address = ipv6 ? Subnets.ipv6(host.address()) : host.address();
    List<String> ssh = new ArrayList<>();
    if (!host.options().rootLogin()) {
      host.options().accounts().stream()
          .filter(account -> account.sudo() != HostOptions.Sudo.NONE)
          .findFirst()
          .ifPresent(account -> ssh.add("user: " + account.name()));
    }
    if (host.options().sshPort() != HostOptions.DEFAULT.sshPort()) {
      ssh.add("port: " + host.options().sshPort());
    }
    return ssh.isEmpty()
        ? host.name() + ": " + address
        : "%s: {address: %s, ssh: {%s}}".formatted(host.name(), address, String.join(", ", ssh));
  }

  /** Plain where YAML takes it as it is, else in double quotes. */
  static String scalar(String text) {
    return text.matches("[A-Za-z0-9/._~+-]+")
        ? text
        : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  /**
   * The text with the addresses of these nodes changed and nothing else; unknown nodes stay out.
   */
  static String moved(String text, Map<NodeName, Address> to) {
    Map<String, Address> addresses = new HashMap<>();
    to.forEach((name, address) -> addresses.put(name.value(), address));
    List<NodeTuple> nodes = new ArrayList<>(nodes(YamlEdits.find(text)));
    nodes.sort(
        Comparator.comparingInt(node -> address(node).getStartMark().orElseThrow().getIndex()));
    String moved = text;
    // backwards, so that the positions of earlier addresses stay valid
    for (NodeTuple node : nodes.reversed()) {
      Address address =
          node.getKeyNode() instanceof ScalarNode key ? addresses.get(key.getValue()) : null;
      if (address != null && address(node) instanceof ScalarNode scalar) {
        Address written = isIpv6(scalar) ? Subnets.ipv6(address) : address;
        moved = YamlEdits.replace(moved, scalar, written.value());
      }
    }
    return moved;
  }

  /**
   * Those of {@code hosts} that are nodes by {@code file}: it has their address, or their name with
   * one that no host has, as after a move that the file does not say yet.
   *
   * @throws PlaygroundException if the file cannot be read as YAML
   */
  static List<PlaygroundHost> nodes(Path file, List<PlaygroundHost> hosts) {
    Map<String, Address> nodes;
    try {
      nodes = addresses(Files.readString(file));
      // a valid file may also name node files
      dev.mainstay.model.ClusterFile.validate(file, file.resolveSibling(""), (_, _) -> Map.of())
          .spec()
          .ifPresent(spec ->
              spec.nodes().stream()
                  .filter(NodeSpec::hasMachine)
                  .forEach(node -> nodes.putIfAbsent(node.name().value(), node.address())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (YamlEngineException e) {
      throw new PlaygroundException(
          PlaygroundError.PLAYGROUND_FILE_INVALID,
          "cannot determine which hosts are nodes, because "
              + file
              + " is not valid YAML: "
              + e.getMessage(),
          "Correct the file, then run the same command again.",
          e);
    }
    return hosts.stream()
        .filter(host -> {
          Address its = nodes.get(host.name().value());
          return nodes.values().stream().anyMatch(host::isAt)
              || (its != null && hosts.stream().noneMatch(other -> other.isAt(its)));
        })
        .toList();
  }

  /** The addresses of the nodes of {@code text} by their names. */
  static Map<String, Address> addresses(String text) {
    Map<String, Address> addresses = new HashMap<>();
    for (NodeTuple node : nodes(YamlEdits.find(text))) {
      if (node.getKeyNode() instanceof ScalarNode name
          && address(node) instanceof ScalarNode address) {
        Address.parse(address.getValue()).ifPresent(its -> addresses.put(name.getValue(), its));
      }
    }
    return addresses;
  }

  /** Names and what is said of them, masters first. */
  private static List<NodeTuple> nodes(Optional<Node> file) {
    return Arrays.stream(Role.values())
        .flatMap(role -> file.flatMap(root -> value(root, role.word() + "s")).stream())
        .filter(MappingNode.class::isInstance)
        .flatMap(nodes -> ((MappingNode) nodes).getValue().stream())
        .toList();
  }

  private static Node address(NodeTuple node) {
    return value(node.getValueNode(), "address").orElse(node.getValueNode());
  }

  private static boolean isIpv6(ScalarNode address) {
    return address.getValue().contains(":");
  }

  /** Whether the nodes of {@code text} are reached by IPv6. */
  static boolean isIpv6(String text) {
    Optional<Node> file = YamlEdits.find(text);
    return nodes(file).stream()
        .findFirst()
        .map(ClusterFile::address)
        .filter(address -> address instanceof ScalarNode scalar && isIpv6(scalar))
        .isPresent();
  }

  /** The value of {@code key}; empty if it is missing or {@code mapping} is not a mapping. */
  static Optional<Node> value(Node mapping, String key) {
    return mapping instanceof MappingNode node
        ? node.getValue().stream()
            .filter(tuple -> tuple.getKeyNode() instanceof ScalarNode k && k.getValue().equals(key))
            .map(NodeTuple::getValueNode)
            .findFirst()
        : Optional.empty();
  }
}
