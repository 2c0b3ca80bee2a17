package dev.mainstay.model;

import static dev.mainstay.model.YamlFile.optional;

import dev.mainstay.model.YamlFile.Value;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Reads the nodes of a cluster file, and how their hosts are reached. */
final class NodesReader {
  static final List<String> NODE_KEYS =
      Stream.concat(Stream.of("address", "ssh", "hostKey"), MarksReader.KEYS.stream()).toList();

  private static final int NODES_IN_ADVICE = 7;

  private final YamlFile yaml;
  private final SshReader sshReader;
  private final NamedAddresses named;
  private final Map<NodeName, Value> values;

  /**
   * Reads nothing yet.
   *
   * @param path what a path in the file leads to
   * @param values gets where each node stands in the file
   */
  NodesReader(
      YamlFile yaml,
      Function<String, Path> path,
      NamedAddresses named,
      Map<NodeName, Value> values) {
    this.yaml = yaml;
    this.sshReader = new SshReader(yaml, path);
    this.named = named;
    this.values = values;
  }

  /** The nodes of the file whose top level has {@code entries}. */
  List<NodeSpec> read(Map<String, Value> entries) {
    SshSpec ssh = sshReader.ofCluster(entries);
    boolean ipv6 = usesIpv6(entries);
    List<NodeSpec> nodes = new ArrayList<>();
    Map<Address, NodeName> addresses = new HashMap<>();
    for (Role role : Role.values()) {
      Optional<Value> group = optional(entries, role == Role.MASTER ? "masters" : "workers");
      if (group.isEmpty()) {
        continue;
      }
      if (group.get().node() instanceof SequenceNode) {
        refuseList(group.get(), role);
        continue;
      }
      Map<String, Value> members = yaml.entries(group.get());
      members.forEach((name, value) -> {
        if (!NodeName.isValid(name)) {
          notALabel(yaml, value, name);
          return;
        }
        if (name.equals("api")) {
          yaml.error(value, "\"api\" is the name of the cluster's endpoint", "choose another");
          return;
        }
        if (name.equals("localhost")) {
          yaml.error(value, "\"localhost\" is every machine's name for itself", "choose another");
          return;
        }
        NodeName node = new NodeName(name);
        if (values.putIfAbsent(node, value) != null) {
          yaml.error(value, "is a master already", "every node has a name of its own");
          return;
        }
        node(node, role, value, ssh, ipv6)
            .ifPresent(spec -> {
              NodeName other = addresses.putIfAbsent(spec.address(), node);
              if (other != null) {
                yaml.error(
                    value,
                    spec.address() + " is the address of " + other + " already",
                    "every node is a machine of its own");
              }
              if (!nodes.isEmpty()
                  && nodes.getFirst().address().isIpv6() != spec.address().isIpv6()) {
                yaml.error(
                    value,
                    "%s and %s, the address of %s, are not of one IP family"
                        .formatted(
                            spec.address(), nodes.getFirst().address(), nodes.getFirst().name()),
                    "write IPv4 addresses for all nodes, or IPv6 addresses for all");
              }
              nodes.add(spec);
            });
      });
      if (role == Role.MASTER && members.isEmpty() && yaml.problems().isEmpty()) {
        yaml.error(group.get(), "is empty", "a cluster needs at least one master");
      }
      if (role == Role.MASTER && members.size() > 1 && members.size() % 2 == 0) {
        yaml.warning(
            group.get(),
            "%d masters survive the loss of %d, as %d would"
                .formatted(members.size(), (members.size() - 1) / 2, members.size() - 1),
            "an odd number is better");
      }
    }
    return nodes;
  }

  /** Whether the nodes use IPv6: by their IP addresses, else by the pod network, else by DNS. */
  private boolean usesIpv6(Map<String, Value> entries) {
    Optional<Value> pods = optional(entries, "network").flatMap(its -> yaml.entry(its, "pods"));
    return Stream.concat(
            members(entries).map(node -> yaml.entry(node, "address").orElse(node)), pods.stream())
        .flatMap(value -> YamlFile.firstScalar(value).stream())
        .flatMap(text -> Address.parse(text.replaceFirst("/.*", "")).stream())
        .findFirst()
        .map(Address::isIpv6)
        .orElseGet(named::needIpv6);
  }

  /** The value of every node in the file; reports no problems. */
  static Stream<Value> members(Map<String, Value> entries) {
    return Stream.of("masters", "workers")
        .flatMap(key -> optional(entries, key).stream())
        .flatMap(group -> YamlFile.values(group).stream());
  }

  /** Other tools take a list of hosts. The advice shows the same hosts as a mapping. */
  private void refuseList(Value list, Role role) {
    List<Value> items = yaml.items(list);
    List<String> lines = new ArrayList<>();
    for (Value item : items.subList(0, Math.min(items.size(), NODES_IN_ADVICE))) {
      String name =
          yaml.entry(item, "name")
              .flatMap(YamlFile::firstScalar)
              .filter(NodeName::isValid)
              .orElse(role.word().substring(0, 1) + (lines.size() + 1));
      String address =
          Stream.of("address", "ip", "host")
              .flatMap(key -> yaml.entry(item, key).stream())
              .findFirst()
              .or(() -> Optional.of(item))
              .flatMap(YamlFile::firstScalar)
              .orElse("ADDRESS");
      lines.add(name + ": " + (address.contains(":") ? "\"" + address + "\"" : address));
    }
    if (items.size() > lines.size()) {
      lines.add("...");
    }
    yaml.error(
        list,
        "must be a mapping of node names to addresses, not a list",
        "write: %s: {%s}".formatted(list.path(), String.join(", ", lines)));
  }

  void refuseLongNames(List<NodeSpec> nodes, Domain domain) {
    for (NodeSpec node : nodes) {
      String full = node.name().in(domain);
      if (full.length() > NodeName.MAX_FULL_LENGTH) {
        yaml.error(
            Objects.requireNonNull(values.get(node.name())),
            "%s has %d characters, and a Kubernetes node's name has at most %d"
                .formatted(full, full.length(), NodeName.MAX_FULL_LENGTH),
            "shorten the name or the domain");
      }
    }
  }

  /** A host that others know as 127.0.0.1 is, to each of them, itself. */
  void refuseLoopback(List<NodeSpec> nodes) {
    for (NodeSpec node : nodes) {
      if (nodes.size() > 1 && node.address().isLoopback()) {
        yaml.error(
            Objects.requireNonNull(values.get(node.name())),
            node.address() + " is, on every node, that node itself",
            "write the address at which the other nodes reach " + node.name());
      }
    }
  }

  private Optional<NodeSpec> node(
      NodeName name, Role role, Value value, SshSpec defaults, boolean ipv6) {
    boolean isMapping = value.node() instanceof MappingNode;
    Map<String, Value> entries =
        isMapping ? yaml.entries(value, NODE_KEYS) : Map.of("address", value);
    SshSpec ssh =
        optional(entries, "ssh")
            .map(its -> sshReader.read(its, defaults))
            .orElse(defaults)
            .withHostKey(optional(entries, "hostKey").flatMap(this::hostKey));
    Value at = entries.get("address");
    if (at == null) {
      yaml.error(value, "has no address", "add: address: 192.0.2.11");
    }
    NodeMarks marks = new MarksReader(yaml).read(entries);
    Optional<String> host = at == null ? Optional.empty() : sshReader.host(at);
    if (at == null || host.isEmpty()) {
      return Optional.empty();
    }
    Optional<Address> literal = Address.parse(host.get());
    Address address =
        literal.orElseGet(() -> named.of(name, host.get(), ipv6, values.size(), yaml, at));
    return Optional.of(
        new NodeSpec(name, role, address, literal.isPresent() ? ssh : ssh.withName(host), marks));
  }

  private Optional<String> hostKey(Value value) {
    Optional<String> text = yaml.text(value);
    if (text.isPresent()
        && !text.get().matches("(ssh|ecdsa)-[a-z0-9-]+ [A-Za-z0-9+/=]{40,}( .*)?")) {
      yaml.error(
          value,
          "is not a public key",
          "write the host's /etc/ssh/ssh_host_ed25519_key.pub: ssh-ed25519 AAAA...");
      return Optional.empty();
    }
    return text;
  }

  static void notALabel(YamlFile yaml, Value value, String text) {
    yaml.error(
        value,
        "\"" + text + "\" is not a DNS label",
        "use lower-case letters, digits and inner hyphens, at most 63");
  }
}
